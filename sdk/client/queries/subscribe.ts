import { type Abortable, abortedError, sleep } from '../../../actors/pocket/api/client/abort.ts';
import type { Connection } from '../../../actors/pocket/api/client/connection.ts';
import { checkTimeout, isOutage } from '../../../actors/pocket/api/client/errors.ts';
import { readEventStream } from '../../../actors/pocket/api/client/event-stream.ts';
import { parseNodeError } from '../../../actors/pocket/api/client/node-error.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { addressToHex } from '../address.ts';
import { type Hex, toJsonHeight } from '../arguments.ts';
import * as schemas from './schemas.ts';
import type { ChainEvent } from './types.ts';

/** A node sends a heartbeat every 15 s. */
const SILENCE_MS = 45_000;
const RECONNECT_MS = 1_000;
/** Long enough for a node to restart. */
const MAX_OUTAGE_MS = 120_000;
/** The reasons for an `end` event that reconnecting does not cure. */
const PERMANENT_ENDS: readonly string[] = ['BLOCK_NOT_FOUND', 'HEIGHT_PRUNED'];

export interface SubscribeOptions<Name extends ChainEvent['event']> extends Abortable {
  readonly events: readonly Name[];
  /** The first height, in the past or the future. Default: the next one. */
  readonly from?: bigint | number | undefined;
  /** Only transactions from this signer. */
  readonly sender?: Hex | undefined;
  /** Only transactions to this address. */
  readonly recipient?: Hex | undefined;
  /** Only transactions of this message type, such as `MessageSend`. */
  readonly type?: string | undefined;
  /** How long to keep reconnecting to a node that has gone away. Default: two minutes. */
  readonly maxOutageMs?: number | undefined;
}

/** Where a subscription resumes. A node sends an interrupted height again from its first event. */
class Position {
  height: bigint | undefined;
  /** The events of that height that the caller has received. */
  #delivered = 0;
  /** The events of that height that the current connection has sent. */
  #seen = 0;

  constructor(height: bigint | undefined) {
    this.height = height;
  }

  onConnect(): void {
    this.#seen = 0;
  }

  /** Counts an event, and returns false if the caller already has it. */
  admit({ event }: ChainEvent): boolean {
    if (event === 'consensus') return true;
    if (++this.#seen <= this.#delivered) return false;
    this.#delivered = this.#seen;
    return true;
  }

  onComplete(height: bigint): void {
    this.height = height + 1n;
    this.#delivered = 0;
    this.#seen = 0;
  }
}

/** Yields each event once and in order, also across reconnections. The first connection is not retried. */
export async function* subscribe(
  node: Connection,
  options: SubscribeOptions<ChainEvent['event']>,
): AsyncGenerator<ChainEvent, void> {
  const { signal, from } = options;
  const maxOutageMs = checkTimeout('maxOutageMs', options.maxOutageMs ?? MAX_OUTAGE_MS);
  const position = new Position(from === undefined ? undefined : BigInt(toJsonHeight('from', from)));
  let giveUpAtMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    let isConnected = false;
    let failure: unknown = new CodedError('NODE_UNREACHABLE', `${node.url} closed the subscription`);
    position.onConnect();
    try {
      for await (const { id, data } of readEventStream(node, queryOf(options, position.height), {
        silenceMs: SILENCE_MS,
        signal,
      })) {
        // Events that have already arrived are not delivered after an abort.
        if (signal?.aborted) throw abortedError(signal);
        isConnected = true;
        const event = data === undefined ? null : parseEvent(node, data);
        if (event !== null && position.admit(event)) yield event;
        if (id !== undefined) position.onComplete(id);
      }
    } catch (error) {
      if (!isOutage(error)) throw error;
      failure = error;
    }
    if (isConnected) giveUpAtMs = performance.now() + maxOutageMs;
    if (performance.now() >= giveUpAtMs) throw failure;
    await sleep(RECONNECT_MS, signal);
  }
}

function queryOf({ events, sender, recipient, type }: SubscribeOptions<ChainEvent['event']>, from?: bigint): string {
  const query = new URLSearchParams({ events: String(events) });
  if (from !== undefined) query.set('from', String(from));
  if (sender !== undefined) query.set('sender', addressToHex(sender));
  if (recipient !== undefined) query.set('recipient', addressToHex(recipient));
  if (type !== undefined) query.set('type', type);
  return query.toString();
}

/** Null for an `end` event after which the subscription can resume. @throws NODE_ANSWER, BLOCK_NOT_FOUND, HEIGHT_PRUNED */
function parseEvent(node: Connection, data: unknown): ChainEvent | null {
  const event = schemas.event.safeParse(data);
  if (event.success) return event.data;
  const end = parseNodeError(data, { url: node.url });
  if (end === null) throw new CodedError('NODE_ANSWER', `${node.url} sent an unexpected event`);
  if (PERMANENT_ENDS.includes(end.code)) throw end;
  return null;
}
