import { RandomSource } from './random-source.ts';
import type { Timeline } from './timeline.ts';

/** An inclusive range. */
export type Range = readonly [number, number];

/** Each pair of nodes draws its own link from these ranges. */
export interface WideAreaProfile {
  readonly rttMs: Range;
  /** For each direction of a link. Null: unlimited. */
  readonly kbitPerSecond: Range | null;
}

/** One direction of a link. It sends one message at a time, in order. */
export class WideAreaLink {
  /** One way. */
  readonly delayMs: number;
  readonly #timeline: Timeline;
  readonly #kbitPerSecond: number;
  #idleAtMs = 0;

  constructor(timeline: Timeline, delayMs: number, kbitPerSecond: number) {
    this.#timeline = timeline;
    this.delayMs = delayMs;
    this.#kbitPerSecond = kbitPerSecond;
  }

  /** How long a message would wait for those before it. */
  get backlogMs(): number {
    return Math.max(0, this.#idleAtMs - this.#timeline.nowMs);
  }

  /** Queues a message, and returns the time until its last byte has arrived. */
  transmit(bytes: number): number {
    const sendingMs = this.backlogMs + (8 * bytes) / this.#kbitPerSecond;
    this.#idleAtMs = this.#timeline.nowMs + sendingMs;
    return Math.ceil(sendingMs) + this.delayMs;
  }
}

/** The links between distant nodes. Consensus messages and sync responses share them. */
export class WideArea {
  readonly profile: WideAreaProfile;
  readonly #timeline: Timeline;
  readonly #seed: number;
  readonly #links = new Map<number, WideAreaLink>();

  constructor(timeline: Timeline, seed: number, profile: WideAreaProfile) {
    this.#timeline = timeline;
    this.#seed = seed;
    this.profile = profile;
  }

  /** Both directions have the same delay and bandwidth. @param from the index of a node */
  link(from: number, to: number): WideAreaLink {
    return this.#links.getOrInsertComputed(keyOf(from, to), () => this.#draw(Math.min(from, to), Math.max(from, to)));
  }

  /** Puts two nodes into one data centre. */
  colocate(one: number, other: number) {
    for (const key of [keyOf(one, other), keyOf(other, one)])
      this.#links.set(key, new WideAreaLink(this.#timeline, 1, Number.POSITIVE_INFINITY));
  }

  #draw(one: number, other: number): WideAreaLink {
    const random = RandomSource.of(this.#seed, `link ${one} ${other}`);
    const within = ([least, most]: Range): number => random.between(least, most + 1);
    const { rttMs, kbitPerSecond } = this.profile;
    const delayMs = Math.ceil(within(rttMs) / 2);
    return new WideAreaLink(this.#timeline, delayMs, kbitPerSecond ? within(kbitPerSecond) : Number.POSITIVE_INFINITY);
  }
}

function keyOf(from: number, to: number): number {
  return (from << 16) | to;
}
