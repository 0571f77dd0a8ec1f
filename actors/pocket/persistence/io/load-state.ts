import { setImmediate } from 'node:timers/promises';
import { storedRelaysStart } from '#chain/activation/activation.ts';
import { decodeHeader, type Header } from '#chain/blocks/block.ts';
import { decodeValidatorSet, type ValidatorSet } from '#chain/consensus/validators.ts';
import { VOTE_WEIGHT_IN_FORCE } from '#chain/consensus/voting-rules.ts';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { ACTOR_VALIDATOR, type Actor } from '#chain/state/actor.ts';
import { parseActorOptionsJson } from '#chain/state/actor-options.ts';
import { packBalances } from '#chain/state/balance-list.ts';
import { isRecordTree, RECORD_KINDS, RECORD_TREES, type RecordTree } from '#chain/state/records.ts';
import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import { CodedError } from '#runtime/errors.ts';
import { runSteps } from '#runtime/util/steps.ts';
import { BalanceEntries } from '../core/balance-entries.ts';
import type { TipState } from '../core/chain-state.ts';
import { actorEntries, ibcEntries, type ParamRow, paramEntries, valueEntries } from '../core/entries.ts';
import { findDifferingTrees } from '../core/header.ts';
import type { HashedTables } from '../core/leaves/hashed-tables.ts';
import { TABLE_TREES } from '../core/leaves/leaf-table.ts';
import { buildRelayLayer } from '../core/relays/layer.ts';
import { RelayState } from '../core/relays/relay-state.ts';
import { groupOfRow, packWindowEntries, transactionChanges } from '../core/replay-changes.ts';
import { StateIndex } from '../core/state-index.ts';
import { sizeOfActors, sizeOfIbc, sizeOfRecords } from '../core/state-size.ts';
import { StateTries } from '../core/tries.ts';
import { type ValidatorRules, Validators, validatorRules } from '../core/validators.ts';
import type { AccountRow, ValueChange } from '../protocol.ts';
import type { Transaction } from './database.ts';
import { committedInWindow } from './history/read-pages.ts';
import { readLatestIbcEntries } from './ibc/ibc-rows.ts';
import type { Sql } from './pool.ts';
import type { Progress } from './progress-log.ts';
import { firstCompactHeight, readReplayGroups } from './replay-rows.ts';
import { decodeTermsJson } from './terms.ts';
import { type CacheUse, NOT_CACHED, openTables } from './trie-cache/open-tables.ts';
import type { CacheOptions } from './trie-cache/read-cache.ts';

/** The thread can send a heartbeat after this many values. */
const SLICE_VALUES = 5_000;

interface BlockRow {
  hash: Uint8Array;
  header: Uint8Array;
  commit_qc: Uint8Array | null;
}
/** A row of the `actor` table. Lists are JSON text. */
export interface ActorRow {
  actor_type: number;
  address: Uint8Array;
  public_key: Uint8Array;
  chains: string;
  service_url: string;
  staked_amount: bigint;
  paused_height: bigint;
  unstaking_height: bigint;
  output_address: Uint8Array;
  missed_blocks: bigint;
  punished_height: bigint;
  terms: string;
  gateways: string;
  geo_zone: string;
  revenue_shares: string;
  removed: boolean;
}

/** The select list of an `ActorRow`. */
export const ACTOR_COLUMNS = `actor_type, address, public_key, to_json(chains)::text as chains, service_url, staked_amount,
  paused_height, unstaking_height, output_address, missed_blocks, punished_height, terms,
  to_json(gateways)::text as gateways, geo_zone, revenue_shares, removed`;

/** The state from which a chain resumes. */
export interface LoadedState {
  readonly tip: TipState;
  readonly index: StateIndex;
  readonly relays: RelayState;
  /** The first height with relays, or null if they are not enabled yet. */
  readonly relaysBegan: bigint | null;
  readonly cached: CacheUse;
}

export interface LoadOptions {
  /** The accounts and delegators, if they were just built. They are not read back, and the state takes their tries. */
  readonly hashed?: HashedTables | undefined;
  /** Without it, every leaf is hashed. */
  readonly cache?: CacheOptions | undefined;
  readonly progress?: Progress | undefined;
}

/** The SHA-256 of the genesis file that this schema was created from, or null if the schema is empty. */
export async function readGenesisHash(tx: Transaction): Promise<Uint8Array | null> {
  const [row] = await tx()<{ hash: Uint8Array }[]>`select hash from genesis`;
  return row?.hash ?? null;
}

/**
 * Reads the last block and rebuilds its state from the latest rows.
 * @throws STATE_CORRUPT
 */
export async function loadState(tx: Transaction, genesis: Genesis, options: LoadOptions = {}): Promise<LoadedState> {
  const rules = validatorRules(genesis);
  const [block] = await tx()<BlockRow[]>`
    select decode(hash, 'hex') as hash, header, commit_qc from v_blocks order by height desc limit 1`;
  if (block === undefined) throw new CodedError('STATE_CORRUPT', 'the database has a genesis but no block');
  const header = decodeHeader(block.header);
  const actors = await actorsAt(tx(), header.height);
  let values: ValueChange[] = [];
  for (const tree of ['session', ...RECORD_TREES] as const) {
    if (tree !== 'delegator') values = values.concat(await readValuesAt(tx(), tree, header.height));
  }
  const params = await tx()<ParamRow[]>`
    select distinct on (name) name, value, height from param order by name desc, height desc`;
  const rows = { actors, values, params };
  const { tries, index, relays, bytes, cached } = await rebuild(tx, header, genesis.txWindowBlocks, rows, options);
  try {
    requireEqual(header, tries);
    const voters = await readVoters(tx(), header, rules);
    const recordBytes = await fillRelayState(relays, actors, values);
    const byName = new Map(params.map(({ name, value }) => [name, value]));
    const validators = Validators.of(rules, actors, byName, values);
    const stateBytes = bytes + sizeOfActors(actors) + recordBytes + (await runSteps(relays.delegators.measuring()));
    const tip = {
      header,
      hash: block.hash,
      commitQc: block.commit_qc,
      tries,
      validators,
      voters,
      params: byName,
      stateBytes,
    };
    return { tip, index, relays, cached, relaysBegan: storedRelaysStart(params) };
  } catch (error) {
    tries.release();
    throw error;
  }
}

/** @returns the size of the records */
async function fillRelayState(relays: RelayState, actors: Actor[], values: ValueChange[]): Promise<number> {
  relays.apply(buildRelayLayer({ actors, removedActors: [], values: [] }));
  let recordBytes = 0;
  for await (const slice of slicesOf(values)) {
    const layer = buildRelayLayer({ actors: [], removedActors: [], values: slice });
    relays.apply(layer);
    recordBytes += sizeOfRecords(layer.records);
  }
  return recordBytes;
}

async function* slicesOf(values: readonly ValueChange[]): AsyncGenerator<ValueChange[]> {
  for (let at = 0; at < values.length; at += SLICE_VALUES) {
    yield values.slice(at, at + SLICE_VALUES);
    await setImmediate();
  }
}

/** @returns `bytes`: the size of the accounts, the IBC state and the replay keys */
async function rebuild(
  tx: Transaction,
  header: Header,
  windowBlocks: number,
  { actors, values, params }: { actors: Actor[]; values: ValueChange[]; params: ParamRow[] },
  { cache, hashed, progress }: LoadOptions,
): Promise<{ tries: StateTries; index: StateIndex; relays: RelayState; bytes: number; cached: CacheUse }> {
  const { height } = header;
  await tx()`set local idle_in_transaction_session_timeout = 0`;
  await tx()`set local statement_timeout = 0`;
  const opened = hashed ? { ...hashed, cached: NOT_CACHED } : await openTables(tx, header, { cache, progress });
  const { tables, memory, cached } = opened;
  const index = new StateIndex(undefined, tables.account);
  const relays = new RelayState(tables.delegator);
  let bytes = 0;
  let tries = StateTries.empty(memory);
  try {
    for (const tree of TABLE_TREES) tries = tries.adopt(tree, opened.tries[tree]);
    const pools = packBalances(await tx()<AccountRow[]>`select address, amount from pool_latest`);
    index.pools.apply(pools, height);
    tries = tries.advance({
      pool: new BalanceEntries(pools),
      ...actorEntries({ actors, removedActors: [] }),
      params: paramEntries(params),
    });
    for await (const slice of slicesOf(values)) tries = tries.advance(valueEntries(slice));
    for await (const entries of readLatestIbcEntries(tx())) {
      tries = tries.advance(ibcEntries(entries));
      index.ibc.apply(entries);
      bytes += sizeOfIbc(entries);
    }
    for await (const rows of readReplayGroups(tx(), height)) {
      tries = tries.advance({ replay: rows });
      for (const row of rows) index.window.add(groupOfRow(row));
      progress?.({ step: 'reading', tree: 'replay', rows: tries.size('replay') });
    }
    const below = await firstCompactHeight(tx());
    for await (const entries of committedInWindow(tx(), { height, windowBlocks, below })) {
      const changes = transactionChanges(packWindowEntries(entries), null);
      tries = tries.advance(changes.tries);
      for (const group of changes.groups) index.window.add(group);
    }
    return { tries, index, relays, cached, bytes: bytes + ENTRY_BYTES * (index.accounts.size + index.window.unbound) };
  } catch (error) {
    tries.release();
    throw error;
  }
}

/** The validator set that decided a block. For genesis, it is the set in the genesis file. */
export async function readVoters(sql: Sql, { height }: Header, rules: ValidatorRules): Promise<ValidatorSet> {
  const [beginning] = await sql<{ voters: Uint8Array }[]>`select voters from beginning where height = ${height}`;
  if (beginning !== undefined) return decodeValidatorSet(beginning.voters);
  return (await readValidators(sql, height > 0n ? height - 1n : height, rules)).active;
}

/** The validators in the state at a height. */
export async function readValidators(sql: Sql, height: bigint, rules: ValidatorRules): Promise<Validators> {
  const weight = await sql<{ name: string; value: string }[]>`
    select name, value from param where name = ${VOTE_WEIGHT_IN_FORCE} and height <= ${height} order by height desc limit 1`;
  const params = new Map(weight.map(({ name, value }) => [name, value]));
  const values = await readValuesAt(sql, 'epoch', height);
  return Validators.of(rules, await actorsAt(sql, height, ACTOR_VALIDATOR), params, values);
}

function requireEqual(header: TipState['header'], tries: StateTries): void {
  if (equalBytes(header.stateHash, tries.stateHash)) return;
  const trees = findDifferingTrees(tries.treeHashes, header.stateTreeHashes);
  throw new CodedError(
    'STATE_CORRUPT',
    `The stored state does not match the state hash of block ${header.height} (${trees.join(', ')} differ): ` +
      '`potoroo db check` finds the last intact block and prints the rollback command.',
    { height: header.height, trees, stored: toHex(header.stateHash), computed: toHex(tries.stateHash) },
  );
}

async function actorsAt(sql: Sql, height: bigint, type: number | null = null): Promise<Actor[]> {
  return (await readActorRowsAt(sql, height, type)).map(decodeActorRow);
}

/** The actors staked at a height, optionally of one type, ordered by type and address. Await it or use a cursor. */
export function readActorRowsAt(sql: Sql, height: bigint, type: number | null) {
  const keys =
    type === null
      ? sql`actor_key`
      : sql`(select ${type}::smallint as actor_type, address from actor_addresses(${type}::smallint, false))`;
  return sql<ActorRow[]>`
    select l.* from ${keys} k cross join lateral (
      select ${sql.unsafe(ACTOR_COLUMNS)} from actor a
      where a.actor_type = k.actor_type and a.address = k.address and a.height <= ${height}
      order by a.height desc limit 1) l
    where not l.removed
    order by k.actor_type, k.address`;
}

export function decodeActorRow(row: ActorRow): Actor {
  return {
    type: row.actor_type,
    address: row.address,
    publicKey: row.public_key,
    chains: JSON.parse(row.chains) as string[],
    serviceUrl: row.service_url,
    stakedAmount: row.staked_amount,
    pausedHeight: row.paused_height,
    unstakingHeight: row.unstaking_height,
    output: row.output_address,
    missedBlocks: row.missed_blocks,
    punishedHeight: row.punished_height,
    terms: decodeTermsJson(row.terms),
    gateways: (JSON.parse(row.gateways) as string[]).map(fromHex),
    ...parseActorOptionsJson({ geo_zone: row.geo_zone, revenue_shares: JSON.parse(row.revenue_shares) }),
  };
}

/** The sessions or the records of one trie at a height, ordered by key. Await it or use a cursor. */
export function readValuesAt(sql: Sql, tree: 'session' | RecordTree, height: bigint) {
  const expires = !isRecordTree(tree) || RECORD_KINDS[tree].goneHeight !== undefined;
  const source = expires ? sql`values_at(${tree}, ${height})` : sql`lasting_values_at(${tree}, ${height})`;
  return sql<{ tree: typeof tree; key: Uint8Array; value: Uint8Array }[]>`
    select ${tree}::text as tree, key, value from ${source} order by key`;
}
