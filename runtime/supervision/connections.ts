import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { DeclaredPeers, PortBinding } from '../actor/control.ts';
import { BIND_DEADLINE_MS } from '../actor/host.ts';
import { hasCode } from '../errors.ts';
import { areLinked, type Party, protocolsBetween } from '../messaging/topology.ts';
import type { Child } from './child.ts';
import type { Incarnation } from './incarnation.ts';

/** Longer than the host's own deadline, so that the host's BIND_TIMEOUT is the error that gets reported. */
const BIND_CALL_MS = BIND_DEADLINE_MS + 1_000;

/** One side of a connection. */
export interface ConnectionEnd extends Party {
  /** Absent for the main thread. */
  readonly instance?: Incarnation;
  readonly incarnation: number;
  bind(binding: PortBinding): Promise<void>;
}

/** A connection that is being made. */
export interface Binding {
  /** The one of the two actors that is later in the start order. */
  readonly later: Child;
  /** Can reject with BindFailure. */
  readonly made: Promise<void>;
}

/** A connection failed because of this incarnation of an actor. */
export class BindFailure extends Error {
  readonly culprit: Incarnation;

  constructor(culprit: Incarnation, cause: unknown) {
    super('a connection could not be made', { cause });
    this.culprit = culprit;
  }
}

/** Creates a channel between every two actors that communicate, and a new one when either restarts. */
export class ConnectionManager {
  readonly #main: ConnectionEnd;
  readonly #children: readonly Child[];
  /** How often each pair has been connected. This distinguishes a broken connection from one that was replaced. */
  readonly #connections = new Map<string, number>();

  constructor(main: ConnectionEnd, children: readonly Child[]) {
    this.#main = main;
    this.#children = children;
  }

  /** Connects the given actors to all their peers that have started. */
  connect(fresh: ReadonlySet<string>): Binding[] {
    const ends = this.#ends();
    const bindings: Binding[] = [];
    ends.forEach((a, position) => {
      for (const b of ends.slice(position + 1)) {
        if (!(fresh.has(a.name) || fresh.has(b.name)) || !areLinked(a, b)) continue;
        bindings.push({ later: b.instance!.child, made: this.#bindPair(a, b) });
      }
    });
    return bindings;
  }

  /** How often the two have been connected. */
  generation(a: string, b: string): number {
    return this.#connections.get(pairName(a, b)) ?? 0;
  }

  /** Reconnects two running actors. @throws BindFailure */
  async reconnect(a: string, b: string): Promise<void> {
    const ends = this.#ends().filter(({ name }) => name === a || name === b);
    if (ends.length === 2) await this.#bindPair(ends[0]!, ends[1]!);
  }

  #ends(): ConnectionEnd[] {
    return [this.#main, ...this.#children.flatMap(childEnd)];
  }

  async #bindPair(a: ConnectionEnd, b: ConnectionEnd): Promise<void> {
    this.#connections.set(pairName(a.name, b.name), this.generation(a.name, b.name) + 1);
    const { port1, port2 } = new MessageChannel();
    const protocolNames = protocolsBetween(a, b);
    const bind = (own: ConnectionEnd, other: ConnectionEnd, port: MessagePort): Promise<void> =>
      own
        .bind({
          peer: other.name,
          incarnation: other.incarnation,
          port,
          protocolNames,
          listener: other.peers.listens.includes(own.name),
        })
        .catch((error: unknown) => {
          // On a timeout, blame the side that did not respond. The main thread is never blamed: it is only busy, and
          // the actor retries in its next incarnation.
          const [first, second] = hasCode(error, 'BIND_TIMEOUT') ? [other, own] : [own, other];
          throw new BindFailure((first.instance ?? second.instance)!, error);
        });
    await Promise.all([bind(a, b, port1), bind(b, a, port2)]);
  }
}

function childEnd(child: Child): ConnectionEnd[] {
  const { spec, incarnation, declared, thread } = child;
  if (!thread || !child.isStarted) return [];
  const bind = (binding: PortBinding): Promise<void> => thread.bind(binding, BIND_CALL_MS);
  return [{ name: spec.name, instance: { child, thread }, incarnation, peers: declared satisfies DeclaredPeers, bind }];
}

function pairName(a: string, b: string): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}
