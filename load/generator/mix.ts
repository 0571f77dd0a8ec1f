import { seededRandom } from '#runtime/random.ts';
import { shuffled } from '#runtime/util/shuffle.ts';
import { KINDS, type Kind, type Mix } from '../record/run.ts';

/** The transfers in one batch. */
export const BATCH_TRANSFERS = 4;
/** Shares are rounded to this many parts. A kind with any weight gets at least one. */
const CYCLE = 1_000;

/**
 * The kind of each request: a shuffled cycle that repeats. Unlike independent draws, it fixes in advance how much each
 * account sends, and any thread can look up any request.
 */
export class RequestMix {
  readonly #cycle: { kind: Kind; rank: number }[];
  readonly #perCycle = zeroByKind();

  constructor(mix: Mix = { transfer: 1 }, seed = 0) {
    const total = KINDS.reduce((sum, kind) => sum + (mix[kind] ?? 0), 0);
    const partsOf = (weight = 0): number => (weight > 0 ? Math.max(1, Math.round((CYCLE * weight) / total)) : 0);
    const kinds = KINDS.flatMap((kind) => Array<Kind>(partsOf(mix[kind])).fill(kind));
    const { fraction } = seededRandom(BigInt(seed));
    this.#cycle = shuffled(kinds, fraction).map((kind) => ({ kind, rank: this.#perCycle[kind]++ }));
  }

  kindOf(index: number): Kind {
    return this.#cycle[index % this.#cycle.length]!.kind;
  }

  /** The number of earlier requests of the same kind. */
  turnOf(index: number): number {
    const { kind, rank } = this.#cycle[index % this.#cycle.length]!;
    return Math.floor(index / this.#cycle.length) * this.#perCycle[kind] + rank;
  }

  count(requests: number): Record<Kind, number> {
    const counts = zeroByKind();
    for (let index = Math.max(0, requests - this.#cycle.length); index < requests; index++) {
      counts[this.kindOf(index)] = this.turnOf(index) + 1;
    }
    return counts;
  }
}

/** The number of each kind among the first requests of a load. The accounts take turns to send those of one kind. */
export function countRequests(mix: Mix, mixSeed: number, requests: number): Record<Kind, number> {
  return new RequestMix(mix, mixSeed).count(requests);
}

function zeroByKind(): Record<Kind, number> {
  return { transfer: 0, batch: 0, delegation: 0, vote: 0, read: 0 };
}
