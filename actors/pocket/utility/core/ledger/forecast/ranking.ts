import type { VoteWeight } from '#chain/consensus/validators.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';

/** An active validator. */
interface Candidate {
  /** Hex. */
  readonly address: string;
  readonly stake: bigint;
  readonly isAbsent: boolean;
}

/** The voting power of a validator set. */
export interface Votes {
  readonly signing: bigint;
  readonly total: bigint;
}

/**
 * The set that `activeValidators` would choose, kept up to date one validator at a time. A proposal can have thousands
 * of delegations, and sorting a large set again for each would take seconds.
 */
export class Ranking {
  readonly #weight: VoteWeight;
  readonly #limit: number;
  /** The first `limit` are the set. */
  readonly #ranked: Candidate[] = [];
  readonly #byAddress = new Map<string, Candidate>();
  readonly #votes = { stake: { signing: 0n, total: 0n }, validator: { signing: 0n, total: 0n } };
  /** Also of those outside the set. */
  #absentStake = 0n;

  constructor(weight: VoteWeight, limit: number) {
    this.#weight = weight;
    this.#limit = limit;
  }

  get votes(): Votes {
    return { ...this.#votes[this.#votes.stake.total > 0n ? this.#weight : 'validator'] };
  }

  /** Moving fewer uPOKT than this, in any direction, cannot take the quorum. */
  get spareStake(): bigint {
    if (this.#weight === 'validator') return this.#ranked.length > this.#limit ? 0n : MAX_AMOUNT;
    // At worst, each leaves the total and is added to the absent stake, which must stay below a third.
    return (this.#votes.stake.total - 3n * this.#absentStake) / 4n;
  }

  /** Its address must not be ranked. */
  add(candidate: Candidate): void {
    const rank = this.#rankOf(candidate);
    this.#ranked.splice(rank, 0, candidate);
    this.#byAddress.set(candidate.address, candidate);
    if (candidate.isAbsent) this.#absentStake += candidate.stake;
    if (rank >= this.#limit) return;
    this.#count(candidate, 1n);
    this.#count(this.#ranked[this.#limit], -1n);
  }

  remove(address: string): void {
    const candidate = this.#byAddress.get(address);
    if (candidate === undefined) return;
    const rank = this.#rankOf(candidate);
    this.#ranked.splice(rank, 1);
    this.#byAddress.delete(address);
    if (candidate.isAbsent) this.#absentStake -= candidate.stake;
    if (rank >= this.#limit) return;
    this.#count(candidate, -1n);
    this.#count(this.#ranked[this.#limit - 1], 1n);
  }

  #count(member: Candidate | undefined, sign: bigint): void {
    if (member === undefined) return;
    const { stake, validator } = this.#votes;
    stake.total += sign * member.stake;
    validator.total += sign;
    if (member.isAbsent) return;
    stake.signing += sign * member.stake;
    validator.signing += sign;
  }

  #rankOf({ stake, address }: Candidate): number {
    let [low, high] = [0, this.#ranked.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = this.#ranked[middle]!;
      if (other.stake > stake || (other.stake === stake && other.address < address)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
