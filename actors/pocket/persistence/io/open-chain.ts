import type { Logger } from 'pino';
import { type Schedule, storedUpgradeV2 } from '#chain/activation/activation.ts';
import { bodyRoot } from '#chain/blocks/block.ts';
import { splitBody } from '#chain/blocks/body.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { type FullGenesis, type Genesis, genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { type PinnedText, readPinnedText } from '#runtime/io/files/pinned-text.ts';
import { toArrays } from '#wasm/slices.ts';
import { ChainState } from '../core/chain-state.ts';
import { genesisHash } from '../core/genesis/genesis-block.ts';
import type { HashedTables } from '../core/leaves/hashed-tables.ts';
import type { ProofLimits } from '../core/recent-states.ts';
import { type Database, LONG_ATTEMPT_MS, type Transaction } from './database.ts';
import type { UnwrittenGenesis } from './genesis/deferred-genesis.ts';
import { buildGenesis, writeBlockAndRows, writeGenesis } from './genesis/write-genesis.ts';
import { recordTotal } from './history/account-totals.ts';
import { type LoadedState, loadState, readGenesisHash } from './load-state.ts';
import type { Sql } from './pool.ts';
import { progressLog } from './progress-log.ts';
import { decodeProposal, deleteProposals, type ProposalRow, readProposalPages, readProposals } from './proposals.ts';
import type { CacheUse } from './trie-cache/open-tables.ts';
import type { CacheOptions } from './trie-cache/read-cache.ts';
import { recordStateSize } from './write-block.ts';

interface ChainOptions {
  readonly relays: RelayRules | null;
  readonly schedule: Schedule;
  readonly proofs: ProofLimits;
}

interface OpenOptions extends ChainOptions {
  readonly genesis: Genesis;
  readonly genesisSource: PinnedText;
  readonly expectsSnapshot: boolean;
  readonly cache: CacheOptions;
  readonly deadlineMs: number;
  readonly log: Logger;
}

interface OpenedChain {
  readonly chain: ChainState;
  readonly cached: CacheUse;
  /** Null if the database holds the chain. */
  readonly unwritten: UnwrittenGenesis | null;
}

/**
 * Loads the chain from the database, verifies its state, and restores the staged blocks. An empty database gets genesis,
 * unless a snapshot is expected.
 * @throws GENESIS_MISMATCH, STATE_CORRUPT, RELAYS_HEIGHT, UPGRADE_MISMATCH
 */
export async function openChain(database: Database, options: OpenOptions): Promise<OpenedChain> {
  const { deadlineMs, log } = options;
  const load = async (tx: Transaction): Promise<Loaded> => {
    // All reads share one database snapshot, because a commit from before the restart may still be in progress.
    await tx()`set transaction isolation level repeatable read`;
    await tx()`set local statement_timeout = 0`;
    const isDeferred = options.expectsSnapshot && (await readGenesisHash(tx)) === null;
    return isDeferred ? loadUnwritten(tx, options) : loadStored(tx, options);
  };
  const { loaded, unwritten } = await database.transaction(deadlineMs, load, LONG_ATTEMPT_MS);
  const chain = buildChainState(loaded, options);
  const proposals = await database.run(deadlineMs, readProposals);
  const lost: Uint8Array[] = [];
  for (const row of proposals) {
    const pages = await database.run(deadlineMs, (sql) => readProposalPages(sql, row));
    if (!restage(chain, row, pages, log)) lost.push(row.hash);
  }
  await database.run(deadlineMs, (sql) => deleteProposals(sql, lost));
  return { chain, cached: loaded.cached, unwritten };
}

interface Loaded extends Pick<OpenedChain, 'unwritten'> {
  readonly loaded: LoadedState;
}

async function loadStored(tx: Transaction, { genesis, genesisSource, cache, log }: OpenOptions): Promise<Loaded> {
  const hashed = await requireGenesis(tx, genesisSource, log);
  const loaded = await loadState(tx, genesis, { cache, hashed, progress: progressLog(log, 'loading the state') });
  await recordStateSize(tx, loaded.tip);
  await recordTotal(tx, { height: loaded.tip.header.height, amount: loaded.index.accounts.total });
  return { loaded, unwritten: null };
}

/** The state is loaded like any other, from rows that are then rolled back. The accounts and delegators need none. */
async function loadUnwritten(tx: Transaction, { genesis, genesisSource: source, log }: OpenOptions): Promise<Loaded> {
  log.info({ network: genesis.networkId }, 'reading the genesis state, which is stored only if no snapshot is used');
  const progress = progressLog(log, 'still reading the genesis state');
  const built = await buildGenesis(parseGenesis(readPinnedText(source)), source.file.name, progress);
  await tx()`savepoint empty`;
  await writeBlockAndRows(tx, built);
  const loaded = await loadState(tx, genesis, { hashed: built.hashed, progress });
  await tx()`rollback to savepoint empty`;
  return { loaded, unwritten: { ...built, tip: loaded.tip } };
}

/** @throws RELAYS_HEIGHT, UPGRADE_MISMATCH */
export function buildChainState(loaded: LoadedState, { relays: rules, schedule, proofs }: ChainOptions): ChainState {
  const { tip, index, relays } = loaded;
  try {
    requireUpgradeV2(loaded, schedule);
    requireRelaysStart(loaded, rules);
  } catch (error) {
    tip.tries.release();
    throw error;
  }
  return new ChainState(tip, index, proofs, { state: relays, rules });
}

function requireUpgradeV2({ tip }: LoadedState, { upgradeV2 }: Schedule): void {
  const stored = storedUpgradeV2(tip.params);
  const expected = upgradeV2 !== undefined && tip.header.height >= upgradeV2.height ? upgradeV2 : undefined;
  if (stored?.height === expected?.height && stored?.owner === expected?.owner) return;
  const fix =
    stored === undefined
      ? `block ${expected?.height} was committed in version 1. Set a later height, the same on all nodes`
      : `set "upgrade_v2": ${JSON.stringify(stored)} in config.json`;
  throw new CodedError('UPGRADE_MISMATCH', `upgrade_v2 does not match the stored chain: ${fix}`, {
    stored: stored ?? null,
    configured: upgradeV2 ?? null,
  });
}

function requireRelaysStart({ tip, relaysBegan }: LoadedState, rules: RelayRules | null): void {
  const expected = rules === null || tip.header.height < rules.from ? null : rules.from;
  if (relaysBegan === expected) return;
  const fix =
    relaysBegan === null
      ? `block ${expected} was committed without relays. Set a later height, the same on all nodes`
      : `set "relays_from_height": ${relaysBegan} in config.json`;
  throw new CodedError('RELAYS_HEIGHT', `relays_from_height does not match the stored chain: ${fix}`, {
    began: relaysBegan,
    configured: rules?.from ?? null,
  });
}

/** False if the database holds no chain. */
export async function hasGenesis(sql: Sql): Promise<boolean> {
  const [table] = await sql<{ there: boolean }[]>`select to_regclass('genesis') is not null as there`;
  return table?.there === true && (await sql`select from genesis`).length > 0;
}

/**
 * Writes genesis if the database holds no chain.
 * @returns its accounts and delegators in that case
 * @throws GENESIS_MISMATCH, and the errors of reading the file
 */
export async function requireGenesis(
  tx: Transaction,
  source: PinnedText,
  log: Logger,
): Promise<HashedTables | undefined> {
  const stored = await readGenesisHash(tx);
  // The stored hash is that of the canonical text, so a file in canonical form need not be parsed.
  if (stored !== null && toHex(stored) === source.sha256) return undefined;
  const genesis = parseGenesis(readPinnedText(source));
  if (stored !== null) {
    requireSameGenesis(stored, genesis);
    return undefined;
  }
  const size = { accounts: genesis.accounts.length, state_file_bytes: genesis.stateFile?.bytes };
  log.info({ network: genesis.networkId, ...size }, 'writing the genesis state');
  const progress = progressLog(log, 'still writing the genesis state');
  return (await writeGenesis(tx, genesis, source.file.name, progress)).hashed;
}

function requireSameGenesis(stored: Uint8Array, genesis: FullGenesis): void {
  const ours = genesisHash(genesisJson(genesis));
  if (equalBytes(stored, ours)) return;
  throw new CodedError(
    'GENESIS_MISMATCH',
    'The database was created from another genesis file. Use that file, or give this chain its own home or schema. For a second launch, run `potoroo genesis relaunch` with a new chain_id.',
    { database: toHex(stored), file: toHex(ours) },
  );
}

/**
 * Restages a stored proposal. Returns false if its height is decided, its parent is missing, or its format is unknown.
 */
function restage(
  chain: ChainState,
  row: ProposalRow,
  pages: Parameters<typeof decodeProposal>[1],
  log: Logger,
): boolean {
  try {
    const block = row.height > chain.tip.header.height ? decodeProposal(row, pages) : null;
    if (block === null || !equalBytes(bodyRoot(toArrays(splitBody(block.body))), block.header.bodyRoot)) return false;
    chain.stage(chain.execute(block));
    return true;
  } catch (error) {
    if (!hasCode(error, 'PARENT_UNKNOWN')) {
      log.warn({ err: error, block: toHex(row.hash) }, 'cannot restore a staged block: it will be executed again');
    }
    return false;
  }
}
