import { blockHash, decodeHeader } from '#chain/blocks/block.ts';
import { changesValidators, decodeNextValidators } from '#chain/blocks/validator-changes.ts';
import { decodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import type { Transaction } from '../database.ts';

/** Rows per query. A row of a large network has tens of kilobytes. */
const BATCH = 64;

interface ChangeRow {
  readonly height: bigint;
  readonly header: Uint8Array;
  readonly commit_qc: Uint8Array;
  readonly validators: Uint8Array;
  /** The hash of the stored block of that height, if there is one. */
  readonly hash: Uint8Array | null;
}

/**
 * Compares table `validator_change` with the chain. A gap below the first stored block is no fault: the node fills it
 * from its peers.
 * @param expected the heights of the stored blocks that change the validator set
 */
export async function* findChangeFaults(
  tx: Transaction,
  stateFrom: bigint,
  expected: readonly bigint[],
): AsyncGenerator<{ height: bigint; message: string }> {
  const missing = new Set(expected);
  for (let after = -1n; ;) {
    const rows = await tx()<ChangeRow[]>`
      select c.*, (select hash from block b where b.height = c.height) as hash from validator_change c
      where height > ${after} order by height limit ${BATCH}`;
    if (rows.length === 0) break;
    for (const row of rows) {
      after = row.height;
      missing.delete(row.height);
      if (nullIfInvalid(() => isSound(row, stateFrom)) === true) continue;
      yield { height: row.height, message: 'the recorded validator set change does not match the block' };
    }
  }
  for (const height of missing) yield { height, message: 'the validator set change is not recorded' };
}

/** @throws if a column cannot be decoded, or the set is not the one that the header names */
function isSound(row: ChangeRow, stateFrom: bigint): boolean {
  const header = decodeHeader(row.header);
  const hash = blockHash(header);
  const qc = decodeQc(row.commit_qc);
  decodeNextValidators(header, row.validators);
  const isOfChain = row.hash === null ? row.height < stateFrom : equalBytes(row.hash, hash);
  const isCertified = qc.step === STEP_COMMIT && equalBytes(qc.blockHash, hash);
  return isOfChain && isCertified && header.height === row.height && changesValidators(header);
}
