import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { Timeline } from '../../kit/timeline.ts';
import { WideArea, type WideAreaProfile } from '../../kit/wide-area.ts';
import { type NetworkConditions, NO_FAULTS } from './settings.ts';

/** One end of a link: a node's index in the world. */
interface End {
  readonly index: number;
}

/** An upper bound on node indexes, for encoding a pair as one number. */
const NODES_MAX = 1_024;
/** A message between nearby nodes takes less than this, unless a fault delays it. */
const NEARBY_MS = 30;

/** The links between nodes. Each direction can be cut, and delivers in order unless a fault reorders it. */
export class Network {
  conditions: NetworkConditions = { ...NO_FAULTS };
  /** What happened to messages so far. */
  readonly counts = { lost: 0, delayed: 0, duplicated: 0, reordered: 0 };
  /** Returns false to drop a message before it is sent. */
  filter: (from: End, to: End, message: ConsensusMessage) => boolean = () => true;
  readonly #timeline: Timeline;
  readonly #random: RandomSource;
  /** When the last message on each link arrives. */
  readonly #busyMs = new Map<number, number>();
  readonly #cut = new Set<number>();
  /** The links, in both directions. Null means a full mesh. */
  #links: ReadonlySet<number> | null = null;
  #wideArea: WideArea | null = null;

  constructor(timeline: Timeline, random: RandomSource) {
    this.#timeline = timeline;
    this.#random = random;
  }

  /** Null if all nodes are near each other. */
  get wideArea(): WideArea | null {
    return this.#wideArea;
  }

  /** The longest one-way delay of an idle link. */
  get longestDelayMs(): number {
    return this.#wideArea ? Math.ceil(this.#wideArea.profile.rttMs[1] / 2) : NEARBY_MS;
  }

  /** Gives every link a delay and a bandwidth of its own. */
  spread(seed: number, profile: WideAreaProfile) {
    this.#wideArea = new WideArea(this.#timeline, seed, profile);
  }

  /** From now on only these are connected. */
  connect(links: readonly (readonly [End, End])[]) {
    this.#links = new Set(links.flatMap(([one, other]) => [linkKey(one, other), linkKey(other, one)]));
  }

  areConnected(one: End, other: End): boolean {
    return this.#links === null || this.#links.has(linkKey(one, other));
  }

  /** One way only. */
  cut(from: End, to: End) {
    this.#cut.add(linkKey(from, to));
  }

  heal() {
    this.#cut.clear();
  }

  /** Partitions the nodes into groups. A node without a group is isolated. */
  split(nodes: readonly End[], groupOf: (node: End) => number) {
    this.heal();
    for (const from of nodes) {
      for (const to of nodes) if (groupOf(from) !== groupOf(to)) this.cut(from, to);
    }
  }

  reaches(from: End, to: End): boolean {
    return this.#cut.size === 0 || !this.#cut.has(linkKey(from, to));
  }

  /** True if a request and its answer get through. */
  serves(from: End, to: End): boolean {
    return this.reaches(from, to) && this.reaches(to, from) && !this.#random.happens(this.conditions.loss);
  }

  carry(from: End, to: End, message: ConsensusMessage | null, deliver: () => void, bytes: number) {
    if (message && !this.filter(from, to, message)) return;
    if (this.#random.happens(this.conditions.duplication)) {
      this.counts.duplicated++;
      this.#carryOnce(from, to, deliver, bytes);
    }
    this.#carryOnce(from, to, deliver, bytes);
  }

  #carryOnce(from: End, to: End, deliver: () => void, bytes: number) {
    const { conditions, counts } = this;
    if (!this.reaches(from, to)) return;
    if (this.#random.happens(conditions.loss)) {
      counts.lost++;
      return;
    }
    const flightMs = this.#wideArea?.link(from.index, to.index).transmit(bytes) ?? this.#random.between(1, NEARBY_MS);
    const arrivalMs = this.#arrivalMs(linkKey(from, to), flightMs);
    this.#timeline.after(arrivalMs - this.#timeline.nowMs, () => {
      if (this.reaches(from, to)) deliver();
    });
  }

  #arrivalMs(link: number, flightMs: number): number {
    const { conditions, counts } = this;
    const { nowMs } = this.#timeline;
    if (this.#random.happens(conditions.reordering)) {
      counts.reordered++;
      return nowMs + flightMs + this.#random.between(0, 200);
    }
    const late = this.#random.happens(conditions.lateness);
    if (late) counts.delayed++;
    const ownMs = nowMs + flightMs + (late ? this.#random.between(50, 1_000) : 0);
    const arrivalMs = Math.max(ownMs, this.#busyMs.get(link) ?? 0);
    this.#busyMs.set(link, arrivalMs);
    return arrivalMs;
  }
}

function linkKey(from: End, to: End): number {
  return from.index * NODES_MAX + to.index;
}
