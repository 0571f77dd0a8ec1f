import { WINDOW } from '../../messaging/link.ts';
import { LANES, type Lane } from '../../messaging/protocol.ts';
import { Queue } from '../../util/queue.ts';
import type { Call } from './call.ts';
import type { Connection } from './connection.ts';
import { KIND } from './tally.ts';

/** The way to one incarnation of a receiver. */
export interface Route {
  readonly connection: Connection;
  /** The calls that it has taken, and that have not finished. */
  loadOf(lane: Lane): { readonly messages: number; readonly bytes: number };
  /** False while a sender should wait for room. */
  readonly isReady: boolean;
  /** Returns false if the receiver takes no more calls. @param isNew false for one that has waited for this receiver */
  post(call: Call, isNew: boolean): boolean;
  /** Lets go of the calls that have begun. */
  trim(): void;
  /** Returns the calls that have not begun, in the order of each lane. None of them begins afterwards. */
  recall(): Call[];
}

/** Posts calls on a link, and keeps each until its receiver has begun it. */
export class LinkRoute implements Route {
  readonly connection: Connection;
  readonly #kept = LANES.map(() => new Queue<Call>());
  /** How many calls of each lane are known to have begun. */
  readonly #begun = LANES.map(() => 0);

  constructor(connection: Connection) {
    this.connection = connection;
  }

  loadOf(lane: Lane): { readonly messages: number; readonly bytes: number } {
    return this.connection.link.loadOf(lane);
  }

  /** One message may be larger than the window. */
  get isReady(): boolean {
    return LANES.every((lane) => {
      const { messages, bytes } = this.loadOf(lane);
      return messages <= WINDOW[lane].messages && bytes <= WINDOW[lane].bytes;
    });
  }

  post(call: Call, isNew: boolean): boolean {
    const { connection } = this;
    const isIdle = isNew && call.hasBuffers && connection.sent.hasFinished();
    const { isRequest } = call;
    if (!connection.accept(isRequest ? KIND.request : KIND.oneWay)) return false;
    this.#kept[LANES.indexOf(call.lane)]!.push(call);
    connection.post(call, call.lendBody(isIdle), isRequest ? call : undefined);
    return true;
  }

  trim(): void {
    for (let lane = 0; lane < LANES.length; lane++) {
      const kept = this.#kept[lane]!;
      if (kept.size === 0) continue;
      const count = this.connection.sent.begunSince(lane, this.#begun[lane]!);
      this.#begun[lane] = (this.#begun[lane]! + count) | 0;
      for (let left = count; left > 0; left--) kept.shift();
    }
  }

  recall(): Call[] {
    this.connection.sent.closeGates();
    this.trim();
    return this.#kept.flatMap((kept) => kept.takeAll());
  }
}
