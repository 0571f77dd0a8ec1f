import { RandomSource } from '../kit/random-source.ts';
import { Timeline } from '../kit/timeline.ts';

/** Nodes lie in a unit square, so one-way latencies range from 5 to 146 ms. */
const MIN_LATENCY_MS = 5;
const LATENCY_MS_PER_UNIT = 100;
const FRAGMENT_BYTES = 64 * 1024;
/** Longer than direct sending to the largest network takes on the slowest link. */
const END_MS = 10_000_000_000;

/** The author is node 0, and always honest. */
export const AUTHOR = 0;

/** A dead node answers nothing, and nobody knows. A silent one claims to have the message, and never sends it. */
export type Behaviour = 'honest' | 'dead' | 'silent';

export interface Conditions {
  readonly nodes: number;
  /** Fractions of the nodes other than the author, rounded down. */
  readonly dead: number;
  readonly silent: number;
  readonly sizeBytes: number;
  readonly uplinkMbit: number;
}

/** What one broadcast achieved. Only honest nodes other than the author count as receivers. */
export interface Outcome {
  /** The fraction of the receivers that got the message. */
  readonly coverage: number;
  readonly copiesPerNode: number;
  readonly authorCopies: number;
  readonly authorBytes: number;
  /** Bytes that all nodes sent, small frames included. */
  readonly totalBytes: number;
  readonly maxHops: number;
  /** Time until the last receiver that was reached had the message. */
  readonly seconds: number;
}

interface ModelNode {
  readonly x: number;
  readonly y: number;
  behaviour: Behaviour;
  /** When the uplink has sent all bodies, and all small frames, that it has been given. */
  bodiesDoneMs: number;
  framesDoneMs: number;
  bytesSent: number;
  copiesSent: number;
  copiesReceived: number;
  first: { atMs: number; hops: number } | undefined;
}

/**
 * The links of one broadcast, in virtual time. An uplink sends one body after the other, and small frames overtake
 * bodies. Downlinks, TCP, stream windows and CPU time are not modelled. A seed gives every method the same nodes and
 * faults.
 */
export class World {
  readonly conditions: Conditions;
  readonly random: RandomSource;
  readonly #timeline = new Timeline();
  readonly #startMs = this.#timeline.nowMs;
  readonly #nodes: ModelNode[];

  constructor(conditions: Conditions, seed: number) {
    const { nodes, dead, silent } = conditions;
    this.conditions = conditions;
    this.random = RandomSource.of(seed, 'broadcast');
    this.#nodes = Array.from({ length: nodes }, (_, index) => ({
      x: this.fraction(),
      y: this.fraction(),
      behaviour: 'honest',
      bodiesDoneMs: 0,
      framesDoneMs: 0,
      bytesSent: 0,
      copiesSent: 0,
      copiesReceived: 0,
      first: index === AUTHOR ? { atMs: 0, hops: 0 } : undefined,
    }));
    const [deadCount, silentCount] = [Math.floor(dead * (nodes - 1)), Math.floor(silent * (nodes - 1))];
    this.random.sample(this.#nodes.slice(1), deadCount + silentCount).forEach((node, at) => {
      node.behaviour = at < deadCount ? 'dead' : 'silent';
    });
  }

  get nowMs(): number {
    return this.#timeline.nowMs - this.#startMs;
  }

  fraction(): number {
    return this.random.between(0, 2 ** 32) / 2 ** 32;
  }

  behaviourOf(node: number): Behaviour {
    return this.#nodes[node]!.behaviour;
  }

  /** @returns a function that cancels the timer */
  after(delayMs: number, run: () => void): () => void {
    let isCancelled = false;
    this.#timeline.after(delayMs, () => isCancelled || run());
    return () => {
      isCancelled = true;
    };
  }

  sendFrame(from: number, to: number, bytes: number, onArrival: () => void): void {
    const sender = this.#nodes[from]!;
    sender.bytesSent += bytes;
    sender.framesDoneMs = Math.max(sender.framesDoneMs, this.nowMs) + this.#uploadMs(bytes);
    sender.bodiesDoneMs = Math.max(sender.bodiesDoneMs, this.nowMs) + this.#uploadMs(bytes);
    this.#arrive(from, to, sender.framesDoneMs, onArrival);
  }

  /** Sends one copy of the message. `onProgress` is called whenever a fragment has left. */
  sendBody(from: number, to: number, onArrival: () => void, onProgress?: (isDone: boolean) => void): void {
    const { sizeBytes } = this.conditions;
    const [sender, receiver] = [this.#nodes[from]!, this.#nodes[to]!];
    const startMs = Math.max(sender.bodiesDoneMs, this.nowMs);
    sender.bodiesDoneMs = startMs + this.#uploadMs(sizeBytes);
    sender.bytesSent += sizeBytes;
    sender.copiesSent++;
    for (let sent = FRAGMENT_BYTES; onProgress && sent < sizeBytes + FRAGMENT_BYTES; sent += FRAGMENT_BYTES) {
      const leftMs = startMs + this.#uploadMs(Math.min(sent, sizeBytes));
      this.#timeline.after(leftMs - this.nowMs, () => onProgress(sent >= sizeBytes));
    }
    this.#arrive(from, to, sender.bodiesDoneMs, () => {
      receiver.copiesReceived++;
      onArrival();
    });
  }

  /** Records that a node has accepted the message from this sender. Only the first time counts. */
  reach(node: number, from: number): void {
    this.#nodes[node]!.first ??= { atMs: this.nowMs, hops: this.#nodes[from]!.first!.hops + 1 };
  }

  /** Runs until nothing is left to happen. */
  finish(): Outcome {
    this.#timeline.run(END_MS);
    const author = this.#nodes[AUTHOR]!;
    const receivers = this.#nodes.filter((node) => node !== author && node.behaviour === 'honest');
    const firsts = receivers.flatMap(({ first }) => first ?? []);
    return {
      coverage: firsts.length / receivers.length,
      copiesPerNode: receivers.reduce((sum, node) => sum + node.copiesReceived, 0) / receivers.length,
      authorCopies: author.copiesSent,
      authorBytes: author.bytesSent,
      totalBytes: this.#nodes.reduce((sum, node) => sum + node.bytesSent, 0),
      maxHops: Math.max(0, ...firsts.map(({ hops }) => hops)),
      seconds: Math.max(0, ...firsts.map(({ atMs }) => atMs)) / 1_000,
    };
  }

  #arrive(from: number, to: number, leftMs: number, onArrival: () => void): void {
    const [a, b] = [this.#nodes[from]!, this.#nodes[to]!];
    if (b.behaviour === 'dead') return;
    const latencyMs = MIN_LATENCY_MS + LATENCY_MS_PER_UNIT * Math.hypot(a.x - b.x, a.y - b.y);
    this.#timeline.after(leftMs - this.nowMs + latencyMs, onArrival);
  }

  #uploadMs(bytes: number): number {
    return (bytes * 8) / (this.conditions.uplinkMbit * 1_000);
  }
}
