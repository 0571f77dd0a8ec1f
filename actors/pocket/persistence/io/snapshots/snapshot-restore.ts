import { setImmediate } from 'node:timers/promises';
import { blockHash, encodeHeader } from '#chain/blocks/block.ts';
import { changesValidators } from '#chain/blocks/validator-changes.ts';
import { encodeValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { packBalances } from '#chain/state/balance-list.ts';
import type { SnapshotManifest } from '#chain/sync/snapshot.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { runSteps } from '#runtime/util/steps.ts';
import { TrieKernel } from '#wasm/trie/trie.ts';
import { withHeight } from '../../core/history/balance-pages.ts';
import { emptyTables, type HashedTables, hashTables } from '../../core/leaves/hashed-tables.ts';
import { packLeafRows } from '../../core/leaves/leaf-rows.ts';
import { SnapshotReader } from '../../core/snapshots/snapshot-rows.ts';
import type { Validators } from '../../core/validators.ts';
import type { Transaction } from '../database.ts';
import { HOLDER_TABLES } from '../delegation/holder-rows.ts';
import { recordTotal } from '../history/account-totals.ts';
import { HISTORY_TABLES } from '../history/trim.ts';
import { loadState } from '../load-state.ts';
import type { Progress } from '../progress-log.ts';
import { lockSchema } from '../schema-lock.ts';
import { dropRowsUpTo } from '../sql-rows/rows.ts';
import { STATE_TABLES } from '../state-tables.ts';
import { insertChanges } from '../validator-changes/write.ts';
import { recordStateSize, writeRows, writeSnapshotBase } from '../write-block.ts';
import { writeTables } from '../write-tables.ts';
import type { SnapshotSource } from './snapshot-files.ts';

/** The tables of blocks and state. Genesis (block 0 and its file), validator set changes and the journal are kept. */
const EMPTIED = [
  ...STATE_TABLES.map(({ name }) => name),
  ...HISTORY_TABLES,
  ...HOLDER_TABLES,
  'ibc_key',
  'proposal',
  'remembered',
  'remembered_page',
  'beginning',
  'joining',
  'incoming_validator_change',
];

interface RestoreOptions {
  readonly genesis: Genesis;
  readonly relays: RelayRules | null;
  readonly progress?: Progress;
  /** Runs before anything is deleted, with the height of the tip. It may refuse the restore. */
  beforeReplace?(tip: bigint): Promise<void>;
}

/**
 * Replaces the chain in the database with a snapshot, in the caller's transaction, and loads its state as at startup,
 * but without reading the accounts and delegators back. Concurrent readers see the old chain.
 * @throws SNAPSHOT_INVALID, SNAPSHOT_INCOMPLETE, SNAPSHOT_NOT_NEEDED, STATE_HASH_MISMATCH
 */
export async function restoreSnapshot(
  tx: Transaction,
  incoming: SnapshotSource,
  options: RestoreOptions,
): ReturnType<typeof loadState> {
  const { manifest } = incoming;
  await tx()`set local statement_timeout = 0`;
  // If this actor restarts, its migration waits on this lock until this transaction has ended.
  await lockSchema(tx);
  const [tip] = await tx()<{ height: bigint; hash: Uint8Array }[]>`
    select height, hash from block order by height desc limit 1`;
  let hashed: HashedTables | undefined;
  // An earlier attempt may have succeeded, and only its reply was lost.
  if (!equalBytes(tip!.hash, blockHash(manifest.header))) {
    requireBelow(tip!.height, manifest.header.height);
    await options.beforeReplace?.(tip!.height);
    hashed = await replaceChain(tx, incoming, options);
  }
  try {
    const state = await loadState(tx, options.genesis, { hashed, progress: options.progress });
    await adoptValidators(tx, manifest, state.tip.validators).catch((error: unknown) => {
      state.tip.tries.release();
      throw error;
    });
    await recordStateSize(tx, state.tip);
    await recordTotal(tx, { height: state.tip.header.height, amount: state.index.accounts.total });
    return state;
  } catch (error) {
    if (!hasCode(error, 'STATE_CORRUPT')) throw error;
    const { height } = manifest.header;
    const message = `The snapshot does not match the state hash of block ${height}. Fetch it from another peer.`;
    throw new CodedError('STATE_HASH_MISMATCH', message, { ...(error as CodedError).data }, { cause: error });
  }
}

/**
 * A snapshot must skip at least one block. The block right after the tip is fetched normally.
 * @throws SNAPSHOT_NOT_NEEDED
 */
export function requireBelow(tip: bigint, height: bigint): void {
  if (tip + 1n < height) return;
  throw new CodedError(
    'SNAPSHOT_NOT_NEEDED',
    `The snapshot is at height ${height} and this node is at ${tip}. Fetch blocks instead.`,
    { height, tip },
  );
}

async function replaceChain(
  tx: Transaction,
  incoming: SnapshotSource,
  { relays, progress }: RestoreOptions,
): Promise<HashedTables> {
  const { header, commitQc, voters, chunks } = incoming.manifest;
  await dropRowsUpTo(tx(), header.height);
  // Truncate would block readers for the whole restore.
  for (const table of EMPTIED) await tx()`delete from ${tx()(table)}`;
  await tx()`delete from block where height > 0`;
  const reader = new SnapshotReader(header.height, relays);
  const tables = emptyTables();
  let done = 0;
  for await (const { info, bytes } of incoming.chunks()) {
    progress?.({ step: 'reading', chunks: done++, total: chunks.length });
    for (const part of reader.read(info, bytes)) {
      if (part.table === 'account') tables.account.load(withHeight(packBalances(part.rows), header.height));
      else if (part.table === 'state_value' && info.tree === 'delegator')
        tables.delegator.load(packLeafRows(part.rows));
      else await writeRows(tx, header.height, part);
      await setImmediate();
    }
  }
  // A restore holds two states, and one memory has room for only one of the largest size.
  const hash = (): Promise<HashedTables> => runSteps(hashTables(tables, new TrieKernel()));
  const hashed = await writeTables(tx, tables, { height: header.height, isExclusive: false, progress }, hash);
  await writeSnapshotBase(tx, { header, hash: blockHash(header), commitQc, voters: encodeValidatorSet(voters) });
  await tx()`delete from journal using remembered where journal.hash = remembered.hash`;
  return hashed;
}

/** Checks the validators of the restored state, and records them if the snapshot's own block changes the set. */
async function adoptValidators(
  tx: Transaction,
  manifest: SnapshotManifest,
  { hash, active }: Validators,
): Promise<void> {
  const { header, commitQc } = manifest;
  if (!equalBytes(hash, header.nextValSetHash)) throw otherValidators(hash, manifest);
  if (!changesValidators(header)) return;
  await insertChanges(tx, [{ header: encodeHeader(header), commitQc, validators: encodeValidatorSet(active) }]);
}

/** The state hash commits to the validators, so only another network's rules can give a different set. */
function otherValidators(hash: Uint8Array, { header }: SnapshotManifest): CodedError {
  return new CodedError('SNAPSHOT_INVALID', 'The validator set in the snapshot does not match its header.', {
    expected: toHex(header.nextValSetHash),
    found: toHex(hash),
  });
}
