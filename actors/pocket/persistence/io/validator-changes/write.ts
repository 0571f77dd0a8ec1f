import { decodeHeader } from '#chain/blocks/block.ts';
import type { StoredHeader } from '../../protocol.ts';
import type { Transaction } from '../database.ts';
import type { CopyTarget } from '../sql/copy.ts';

export const VALIDATOR_CHANGES: CopyTarget = {
  table: 'validator_change',
  columns: { height: 'int8', header: 'bytea', commit_qc: 'bytea', validators: 'bytea' },
};

/** Adds verified changes. They replace stored ones, which may be damaged. */
export async function insertChanges(
  tx: Transaction,
  changes: readonly StoredHeader[],
  table = VALIDATOR_CHANGES.table,
): Promise<void> {
  for (const { header, commitQc, validators } of changes) {
    await tx()`
      insert into ${tx()(table)} values (${decodeHeader(header).height}, ${header}, ${commitQc}, ${validators})
      on conflict (height) do update
      set header = excluded.header, commit_qc = excluded.commit_qc, validators = excluded.validators`;
  }
}

/**
 * Keeps changes that snapshot sync has verified until the snapshot is restored. They replace those above `after`, which
 * an abandoned attempt left: its path may end at a set that this attempt skips.
 */
export async function stageChanges(tx: Transaction, after: bigint, changes: readonly StoredHeader[]): Promise<void> {
  await tx()`delete from incoming_validator_change where height > ${after}`;
  await insertChanges(tx, changes, 'incoming_validator_change');
}

/** Records the staged changes between the old tip and the snapshot that replaces it. */
export async function adoptStagedChanges(tx: Transaction, tip: bigint, snapshot: bigint): Promise<void> {
  await tx()`
    insert into validator_change select * from incoming_validator_change where height > ${tip} and height <= ${snapshot}
    on conflict do nothing`;
}
