import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';

/** The client is the initiator of a mini-protocol, and the server is the responder. */
export type Role = 'client' | 'server';

export interface Message {
  readonly type: string;
}

/** A mini-protocol state: which side has agency, and the state that each allowed message leads to. */
export interface State<M extends Message> {
  readonly agency: Role;
  readonly next: { readonly [type in M['type']]?: string };
  /** Size limit of a message in this state. */
  readonly maxBytes: number;
  /** How long the other side waits for the message. */
  readonly timeoutMs: number;
}

/** The definition of a mini-protocol: its state machine and its codec. */
export interface MiniProtocol<M extends Message> {
  readonly name: string;
  readonly number: number;
  readonly first: string;
  readonly states: Readonly<Record<string, State<M>>>;
  /** Ingress queue limit. Exceeding it is a protocol violation. */
  readonly queueBytes: number;
  encode(message: M): Uint8Array;
  /** Reads the fields after the tag of a message, an array of `length` elements. Returns undefined if it is unknown. */
  decode(reader: CborReader, tag: number, length: number): M | undefined;
}

/** @throws BYRON_MALFORMED */
export function decodeMessage<M extends Message>(protocol: MiniProtocol<M>, bytes: Uint8Array): M {
  const reader = new CborReader(bytes);
  const length = reader.array();
  const message = protocol.decode(reader, reader.small(), length);
  if (message === undefined) throw reader.fault(`a ${protocol.name} message`, 0);
  reader.end();
  return message;
}

/** The terminal state. The mini-protocol may then restart on the same connection. */
export const DONE = 'done';
export const FOREVER = Number.POSITIVE_INFINITY;

/** Tracks agency. A client may pipeline messages, which take effect once it has agency again. */
export class ProtocolStateMachine<M extends Message> {
  readonly #protocol: MiniProtocol<M>;
  readonly #role: Role;
  #state: string;
  readonly #ahead: M['type'][] = [];

  constructor(protocol: MiniProtocol<M>, role: Role) {
    this.#protocol = protocol;
    this.#role = role;
    this.#state = protocol.first;
  }

  get state(): string {
    return this.#state;
  }

  /** The state in which the peer sends next, or `undefined` while it has no agency. */
  get awaited(): State<M> | undefined {
    const state = this.#protocol.states[this.#state];
    return state && state.agency !== this.#role ? state : undefined;
  }

  /** Number of outstanding requests. */
  get unanswered(): number {
    return this.#ahead.length + (this.awaited ? 1 : 0);
  }

  sent(type: M['type']): void {
    if (this.awaited) this.#ahead.push(type);
    else this.#advance(type);
  }

  /** @throws PEER_PROTOCOL if the message is not allowed in the current state */
  received(type: M['type']): void {
    if (!this.awaited) throw protocolViolation(`${this.#protocol.name} message ${type} without having agency`);
    this.#advance(type);
    while (this.#ahead.length > 0 && !this.awaited) this.#advance(this.#ahead.shift() as M['type']);
  }

  #advance(type: M['type']): void {
    const next = this.#protocol.states[this.#state]?.next[type];
    if (next === undefined)
      throw protocolViolation(`${this.#protocol.name} message ${type}, which is not allowed in state ${this.#state}`);
    this.#state = next === DONE ? this.#protocol.first : next;
  }
}
