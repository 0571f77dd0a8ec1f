import { decodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { ExportedState } from '#chain/genesis/export-genesis.ts';
import { isOwnerParam } from '#chain/state/params.ts';
import { RECORD_KINDS, type RecordTree, type RecordTypes } from '#chain/state/records.ts';
import { completeCards } from '#chain/state/relays/report-cards.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Transaction } from '../database.ts';
import { decodeActorRow, readActorRowsAt } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { readExtent, requireUnpruned } from '../read-chain.ts';
import { encodedRecordsAt } from '../snapshots/snapshot-records.ts';
import { paramsAt, poolsAt } from '../snapshots/snapshot-write.ts';

/**
 * Begins to read the state at a height. Rows are versioned by height, so the node may keep running.
 * @param wanted 0 for the latest height
 * @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED
 */
export async function beginExport(
  tx: Transaction,
  wanted: bigint,
): Promise<{ height: bigint; blockHash: Uint8Array; timestamp_ms: bigint }> {
  await tx()`set transaction isolation level repeatable read, read only`;
  await tx()`set local statement_timeout = 0`;
  const { stateFrom, latest } = await readExtent(tx());
  const height = wanted === 0n ? latest : wanted;
  requireUnpruned(height, stateFrom);
  if (height > latest) {
    const text = `This node has the state of heights ${stateFrom} to ${latest}, but not of ${height}.`;
    throw new CodedError('BLOCK_NOT_FOUND', text, { height });
  }
  const [block] = await tx()<
    { hash: Uint8Array; header: Uint8Array }[]
  >`select decode(hash, 'hex') as hash, header from v_blocks where height = ${height}`;
  return { height, blockHash: block!.hash, timestamp_ms: decodeHeader(block!.header).timestamp_ms };
}

/**
 * Reads the parts of a state whose number the ledger limits. It has no accounts, delegators or services, and only the groups
 * that own a parameter.
 * @param owner the hex address of a new owner
 */
export async function readBoundedState(
  tx: Transaction,
  { height, timestamp_ms }: { height: bigint; timestamp_ms: bigint },
  owner: string | undefined,
): Promise<ExportedState> {
  const params = new Map((await paramsAt(tx(), height)).map(({ name, value }) => [name, value]));
  const owners = new Set([owner, ...[...params].flatMap(([name, value]) => (isOwnerParam(name) ? value : []))]);
  return {
    timestamp_ms,
    params,
    accounts: [],
    services: [],
    pools: await poolsAt(tx(), height),
    actors: (await readActorRowsAt(tx(), height, null)).map(decodeActorRow),
    claims: await collect(recordsAt(tx(), 'claim', height)),
    reportCards: completeCards(await collect(recordsAt(tx(), 'card', height))),
    groups: await collect(recordsAt(tx(), 'group', height), ({ address }) => owners.has(toHex(address))),
    holders: {
      height,
      profiles: await collect(recordsAt(tx(), 'profile', height)),
      bonds: await collect(recordsAt(tx(), 'bond', height)),
      referenda: (await collect(recordsAt(tx(), 'referendum', height))).filter((one) => one.kind === 'referendum'),
    },
  };
}

/** The records of one trie at a height, ordered by key, in slices. */
export async function* recordsAt<T extends RecordTree>(
  sql: Sql,
  tree: T,
  height: bigint,
): AsyncGenerator<RecordTypes[T][]> {
  const { decode } = RECORD_KINDS[tree];
  for await (const values of encodedRecordsAt(sql, tree, height)) yield values.map((value) => decode(value));
}

/** The last height above this one at which a packet or a channel changed; null if there is none. */
export async function findLaterIbcChange(sql: Sql, height: bigint): Promise<bigint | null> {
  const [row] = await sql<{ height: bigint | null }[]>`
    select max(height) as height from ibc_value
    where height > ${height} and tree = 'ibc' and key not like 'clients/%' and key not like 'checkpoints/%'`;
  return row!.height;
}

async function collect<T>(slices: AsyncIterable<T[]>, isKept: (item: T) => boolean = () => true): Promise<T[]> {
  const items: T[] = [];
  for await (const slice of slices) items.push(...slice.filter(isKept));
  return items;
}
