import type { Header } from '#chain/blocks/block.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { CodedError, invariant } from '#runtime/errors.ts';
import type { StateTries } from './tries.ts';

/** The parts of a committed state that a proof needs. */
export interface CommittedState {
  readonly header: Header;
  /** Null for genesis. */
  readonly commitQc: Uint8Array | null;
  readonly tries: StateTries;
  /** The validators that decided this block. */
  readonly voters: ValidatorSet;
}

/** Limits on the states kept for proofs. */
export interface ProofLimits {
  /** Includes the tip. 0 disables proofs. */
  readonly heights: number;
  /** The memory limit for trie nodes that the tip does not use. The oldest states are evicted first. */
  readonly memoryBytes: number;
}

/**
 * The most recent states below the tip, kept for proofs. Consecutive states share unchanged nodes, so each costs only
 * what the next block replaced. They are held in memory and are lost on restart.
 *
 * With 100,000 accounts, a height of 200 transfers costs 0.3 MB, and one of 2,000 costs 2.2 MB.
 */
export class RecentStates {
  readonly #limits: ProofLimits;
  /** By ascending height, without gaps. */
  #states: CommittedState[] = [];

  constructor(limits: ProofLimits) {
    this.#limits = limits;
  }

  /** The number of heights that can be proven, including the tip. */
  get heights(): number {
    return this.#limits.heights === 0 ? 0 : this.#states.length + 1;
  }

  /** Takes ownership of the state before `tip`, and releases states that exceed the age or memory limit. */
  add(state: CommittedState, tip: CommittedState): void {
    invariant(state.header.height + 1n === tip.header.height, 'the states for proofs have no gaps');
    this.#states.push(state);
    while (this.#isOver(tip.tries)) this.#states.shift()?.tries.release();
  }

  #isOver(tip: StateTries): boolean {
    const { heights, memoryBytes } = this.#limits;
    if (this.#states.length === 0) return false;
    return this.#states.length + 1 > heights || tip.othersBytes > memoryBytes;
  }

  /**
   * @param height 0 means the tip
   * @param tip the last committed state
   * @throws PROOF_PRUNED for a height whose state is gone, BLOCK_NOT_FOUND for one that is not committed yet
   */
  find(height: bigint, tip: CommittedState): CommittedState {
    const last = tip.header.height;
    if (height > last) {
      throw new CodedError('BLOCK_NOT_FOUND', `no block is committed at height ${height}: the latest is ${last}`, {
        height,
        latest: last,
      });
    }
    const all = this.#limits.heights === 0 ? [] : [...this.#states, tip];
    const found = height === 0n ? all.at(-1) : all.find(({ header }) => header.height === height);
    if (found !== undefined) return found;
    const oldest = all[0]?.header.height ?? null;
    const advice =
      oldest === null
        ? 'this node keeps no states for proofs (database.proof_heights is 0). Use another node'
        : `the oldest height that this node can prove is ${oldest}`;
    throw new CodedError('PROOF_PRUNED', `the state of height ${height} has been pruned: ${advice}`, {
      height,
      oldest,
    });
  }

  /** Releases every state except the tip. Returns true if that freed anything. */
  release(): boolean {
    const states = this.#states;
    this.#states = [];
    for (const { tries } of states) tries.release();
    return states.length > 0;
  }
}
