import { decodeHeader, type Header } from '#chain/blocks/block.ts';
import { trustHeader, verifyHeader } from '#chain/blocks/light-client.ts';
import { changesValidators, decodeNextValidators } from '#chain/blocks/validator-changes.ts';
import { decodeValidatorSet, type ValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { type Genesis, genesisValidators } from '#chain/genesis/genesis.ts';
import { certificateOf, type HeaderRow, hasNextValidators } from '../../core/served-header.ts';
import type { ChangeGap, StoredHeader } from '../../protocol.ts';
import type { Transaction } from '../database.ts';
import type { Sql } from '../pool.ts';
import { insertChanges } from './write.ts';

/** Changes per query while searching for a gap. */
const BATCH = 64;

/**
 * The first gap in the recorded changes, or null. There can be one only below the first stored block: a snapshot file,
 * and snapshot sync up to release 0.5.0, may skip changes.
 *
 * A gap shows as a header that is not signed by the set that the previous row names. So a set that was replaced by its
 * predecessor again may be missing without a gap.
 * @param linkedTo 0, or the height of a change up to which there is no gap
 */
export async function findGap(sql: Sql, linkedTo = 0n): Promise<ChangeGap | null> {
  const [base] = await sql<{ header: Uint8Array }[]>`select header from beginning join v_blocks using (height)`;
  if (base === undefined) return null;
  const first = decodeHeader(base.header);
  let last = await readLink(sql, linkedTo);
  for (;;) {
    const rows = await sql<(HeaderRow & StoredHeader)[]>`
      select height, header, commit_qc as "commitQc", validators, null as child from validator_change
      where height > ${last.height} and height < ${first.height}
      order by height limit ${BATCH}`;
    const gapBefore = (before: bigint): ChangeGap => ({ after: last.height, before });
    if (rows.length === 0) return equalBytes(first.valSetHash, last.nextValSetHash) ? null : gapBefore(first.height);
    for (const row of rows) {
      // A damaged row is fetched like a missing one.
      if (certificateOf(row) === null || !hasNextValidators(row)) return gapBefore(row.height + 1n);
      const header = decodeHeader(row.header);
      if (!equalBytes(header.valSetHash, last.nextValSetHash)) return gapBefore(header.height);
      last = header;
    }
  }
}

/**
 * Verifies changes from an untrusted source, and stores those that continue the record from `after`, and lie below
 * `before`.
 * @returns the height of the last one, or `after`
 * @throws LIGHT_*, QC_*, HEADER_*, VALIDATORS_* if a change is provably false
 */
export async function extendChanges(
  tx: Transaction,
  genesis: Genesis,
  { after, before }: ChangeGap,
  changes: readonly StoredHeader[],
): Promise<bigint> {
  let trusted = trustHeader(await readLink(tx(), after));
  let validators = await readSetAfter(tx(), genesis, after);
  for (const change of changes) {
    const header = decodeHeader(change.header);
    if (header.height <= trusted.header.height) continue;
    // An honest source may have a gap of its own.
    const isNext = changesValidators(header) && equalBytes(header.valSetHash, trusted.header.nextValSetHash);
    if (!isNext || header.height >= before) break;
    trusted = verifyHeader(trusted, header, change.commitQc, validators);
    validators = decodeNextValidators(header, change.validators);
    await insertChanges(tx, [change]);
  }
  return trusted.header.height;
}

/** The header of genesis, or of the recorded change at this height. */
async function readLink(sql: Sql, height: bigint): Promise<Header> {
  const table = height === 0n ? 'block' : 'validator_change';
  const [row] = await sql<{ header: Uint8Array }[]>`select header from ${sql(table)} where height = ${height}`;
  return decodeHeader(row!.header);
}

async function readSetAfter(sql: Sql, genesis: Genesis, height: bigint): Promise<ValidatorSet> {
  const [row] = await sql<
    { validators: Uint8Array }[]
  >`select validators from validator_change where height = ${height}`;
  return row === undefined ? genesisValidators(genesis) : decodeValidatorSet(row.validators);
}
