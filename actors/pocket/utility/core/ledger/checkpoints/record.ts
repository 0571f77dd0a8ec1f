import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import {
  CHECKPOINT_DIGEST_BYTES,
  type CheckpointVote,
  checkpointDigest,
  checkpointSignBytes,
} from '#chain/ibc/checkpoint-vote.ts';
import type { IbcChange, IbcEntry, IbcKey } from '#chain/ibc/entries.ts';
import { CHECKPOINTS_PREFIX } from '#chain/ibc/paths.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { concatBytes } from '#wasm/slices.ts';
import { type LedgerRules, stakingRules } from '../rules.ts';

/** Heights per value. Larger groups would save trie leaves, but each block rewrites its group. */
const GROUP_HEIGHTS = 64n;
/** The number of the oldest group that is not deleted, in decimal. */
const OLDEST_KEY = `${CHECKPOINTS_PREFIX}oldest`;
/** With more offences, a validator can be slashed again for the earliest. By then nearly all its stake is gone. */
const MAX_OFFENCES = 64;
/** Stands for a height at which the feature was off. */
const NO_DIGEST = new Uint8Array(CHECKPOINT_DIGEST_BYTES);

const groupKey = (group: bigint): string => `${CHECKPOINTS_PREFIX}digests/${group}`;
const offencesKey = (address: Uint8Array): string => `${CHECKPOINTS_PREFIX}offences/${toHex(address)}`;
const offsetOf = (height: bigint): number => Number(height % GROUP_HEIGHTS) * CHECKPOINT_DIGEST_BYTES;

/** What a block reads of the record. */
export interface CheckpointView {
  /** The height of the block's parent, and the digest of the parent's checkpoint. */
  readonly parent: { readonly height: bigint; readonly digest: Uint8Array };
  /** Those of `checkpointKeys` that exist. */
  readonly entries: readonly IbcEntry[];
}

/** The keys that a block with this evidence reads. */
export function checkpointKeys(parentHeight: bigint, votes: readonly CheckpointVote[]): IbcKey[] {
  const accused = votes.flatMap(({ height, address }) => [groupKey(height / GROUP_HEIGHTS), offencesKey(address)]);
  const keys = new Set([OLDEST_KEY, groupKey(parentHeight / GROUP_HEIGHTS), ...accused]);
  return [...keys].map((key) => ({ tree: 'ibc', key }));
}

/**
 * The state's record of the true checkpoints of one unstaking period, and of the offences that were slashed, during one
 * block. With it, a node needs no history to tell a false vote from a true one.
 */
export class CheckpointRecord {
  /** The height of the block. */
  readonly height: bigint;
  readonly #networkId: string;
  /** The lowest height for which evidence is accepted. */
  readonly #firstHeight: bigint;
  readonly #read: ReadonlyMap<string, Uint8Array>;
  readonly #written = new Map<string, Uint8Array | null>();

  /** Begins the block: records its parent's checkpoint, and deletes at most one expired group. */
  constructor({ parent, entries }: CheckpointView, rules: LedgerRules) {
    this.height = parent.height + 1n;
    this.#networkId = rules.networkId;
    this.#firstHeight = this.height - stakingRules(rules, ACTOR_VALIDATOR).unstakingBlocks;
    this.#read = new Map(entries.map(({ key, value }) => [key, value]));
    if (parent.height === 0n) return;
    const group = parent.height / GROUP_HEIGHTS;
    const earlier = new Uint8Array(offsetOf(parent.height));
    earlier.set(this.#get(groupKey(group)).subarray(0, earlier.length));
    this.#written.set(groupKey(group), concatBytes([earlier, parent.digest]));
    const [oldest] = this.#getNumbers(OLDEST_KEY);
    if (oldest === undefined) this.#setNumbers(OLDEST_KEY, [group]);
    else if ((oldest + 1n) * GROUP_HEIGHTS <= this.#firstHeight) {
      this.#written.set(groupKey(oldest), null);
      this.#setNumbers(OLDEST_KEY, [oldest + 1n]);
    }
  }

  /**
   * Checks that no honest validator signs this vote, and that it has not been slashed. The caller verifies the
   * signature.
   * @throws EVIDENCE_NOT_FALSE, EVIDENCE_EXPIRED, EVIDENCE_PUNISHED
   */
  requireFalse(vote: CheckpointVote): void {
    const { height, address } = vote;
    const data = { validator: toHex(address), height };
    if (this.#getNumbers(offencesKey(address)).includes(height)) {
      const message = `The validator was already slashed for a false checkpoint of height ${height}.`;
      throw new CodedError('EVIDENCE_PUNISHED', message, data);
    }
    // Honest validators sign only decided heights. If this block is decided too, no such signature preceded it.
    if (height >= this.height) return;
    const at = offsetOf(height);
    const digest = this.#get(groupKey(height / GROUP_HEIGHTS)).subarray(at, at + CHECKPOINT_DIGEST_BYTES);
    if (height < this.#firstHeight || digest.length === 0 || equalBytes(digest, NO_DIGEST)) {
      const message = `Height ${height} is older than the unstaking period, or the feature ibc was off at that height.`;
      throw new CodedError('EVIDENCE_EXPIRED', message, data);
    }
    if (!equalBytes(digest, checkpointDigest(checkpointSignBytes(this.#networkId, vote)))) return;
    throw new CodedError('EVIDENCE_NOT_FALSE', `The vote is for the true checkpoint of height ${height}.`, data);
  }

  markSlashed({ address, height }: CheckpointVote): void {
    const key = offencesKey(address);
    this.#setNumbers(key, [...this.#getNumbers(key), height].slice(-MAX_OFFENCES));
  }

  changes(): IbcChange[] {
    return [...this.#written].map(([key, value]) => ({ tree: 'ibc', key, value }));
  }

  /** Empty if the key is absent. */
  #get(key: string): Uint8Array {
    return (this.#written.has(key) ? this.#written.get(key) : this.#read.get(key)) ?? new Uint8Array();
  }

  /** Numbers are stored in decimal, with commas between them. */
  #getNumbers(key: string): bigint[] {
    const text = new TextDecoder().decode(this.#get(key));
    return text === '' ? [] : text.split(',').map(BigInt);
  }

  #setNumbers(key: string, numbers: readonly bigint[]): void {
    this.#written.set(key, new TextEncoder().encode(numbers.join(',')));
  }
}
