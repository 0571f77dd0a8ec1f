import { hasValidBeaconProof, type ValidatorKeys } from '#chain/blocks/beacon.ts';
import { changesValidators } from '#chain/blocks/validator-changes.ts';
import { decodeValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { findDifferingTrees } from '../../core/header.ts';
import { type BlockRow, findBlockFaults, isIndexed, type StoredHeader, tryDecode } from '../../core/stored-block.ts';
import type { StateTries } from '../../core/tries.ts';
import { findIbcCheckpointFaults } from '../checkpoints/check.ts';
import type { Transaction } from '../database.ts';
import { findHolderFaults } from '../delegation/holder-tables.ts';
import { HeightRows } from '../height-rows.ts';
import { findTotalFault } from '../history/account-totals.ts';
import { BATCH_PAGES } from '../history/read-pages.ts';
import { hasSoundIbcKeys } from '../ibc/ibc-rows.ts';
import { readExtent } from '../read-chain.ts';
import { findRowFaults } from '../sql-rows/rows.ts';
import { findChangeFaults } from '../validator-changes/check.ts';
import { decodeBlockPages, findBalanceCheckpointFaults, IndexCheck, type PageRow } from './check-history.ts';
import { findStateSizeFault } from './check-state-size.ts';
import { openTokenCheck } from './check-tokens.ts';
import { StateReplay } from './replay-state.ts';

/** The first faults are enough to diagnose a badly damaged chain. */
const MAX_FAULTS = 100;
const INDEX_FAULT = 'the index does not match the transactions';
const TOTAL_FAULT =
  'the recorded supply is wrong (empty table account_total while the node is stopped, and it is rebuilt)';
const ROW_FAULT = 'the SQL rows do not match the blocks (start once with database.sql_rows off to delete them)';

/** An inconsistency in the database. */
interface ChainFault {
  readonly part: 'blocks' | 'index' | 'state';
  /** The range of consecutive heights at which it was found. */
  readonly from: bigint;
  readonly to: bigint;
  readonly message: string;
}

export interface ChainReport {
  /** The height of the last block. */
  readonly height: bigint;
  /** The lowest height with a stored state. */
  readonly stateFrom: bigint;
  readonly transactions: number;
  /**
   * The chain is consistent up to this height, so a rollback to it repairs the chain. Null if there is no such height.
   */
  readonly soundTo: bigint | null;
  /** The first faults found. */
  readonly faults: readonly ChainFault[];
}

/** What the steps of one check share. */
interface Check {
  readonly tx: Transaction;
  readonly stateFrom: bigint;
  readonly latest: bigint;
  readonly index: IndexCheck;
  readonly state: StateReplay;
  readonly faults: Faults;
}

interface HeightSources {
  readonly blocks: HeightRows<BlockRow>;
  readonly pages: HeightRows<PageRow>;
  readonly keys: ValidatorKeys;
  readonly findTokenFaults: Awaited<ReturnType<typeof openTokenCheck>>;
}

/**
 * Checks the chain in one pass over one database snapshot. At each height, it checks the block against its hash, body,
 * parent and beacon proof, the index against the transactions, the state rebuilt from the rows against the header's
 * state hash, the tokens of IBC against what backs them, and the record of validator set changes. At the tip, it
 * recounts `state_bytes`, and compares the rows of `database.sql_rows` with the pages.
 * @param onProgress called after each height
 */
export async function checkChain(
  tx: Transaction,
  onProgress: (height: bigint, latest: bigint) => void,
): Promise<ChainReport> {
  await tx()`set transaction isolation level repeatable read, read only`;
  await tx()`set local statement_timeout = 0`;
  // All rows are read, so the planner must not optimize for the first few.
  await tx()`set local cursor_tuple_fraction = 1`;
  const { stateFrom, latest } = await readExtent(tx());
  const blocks = await HeightRows.open<BlockRow>(
    tx,
    'block',
    `select height, hash, state_hash, parent_hash, proposer, timestamp_ms, commit_qc, transactions, size_bytes,
      beacon, (select header from v_blocks v where v.height = b.height)
      from block b where height >= ${stateFrom} order by height`,
  );
  const pages = await HeightRows.open<PageRow>(
    tx,
    'block_page',
    `select height, kind, page, items, data from committed_page where height > ${stateFrom} order by height, kind, page`,
    BATCH_PAGES,
  );
  const index = new IndexCheck(stateFrom, latest);
  using state = await StateReplay.open(tx, stateFrom);
  const keys = await readValidatorKeys(tx);
  const findTokenFaults = await openTokenCheck(tx);
  const faults = new Faults();
  const check: Check = { tx, stateFrom, latest, index, state, faults };
  const { transactions, changes } = await checkHeights(check, { blocks, pages, keys, findTokenFaults }, onProgress);
  await checkHistory(check, changes);
  await checkLookupTables(check);
  await checkTotals(check);
  if (await state.isLeft()) faults.add('state', 'there are rows above the last block', latest + 1n);
  return { height: latest, stateFrom, transactions, soundTo: faults.soundTo(stateFrom, latest), faults: faults.list };
}

/** Checks each block and its state. Returns the number of transactions, and the heights that change the validators. */
async function checkHeights(
  { stateFrom, latest, index, state, faults }: Check,
  { blocks, pages, keys, findTokenFaults }: HeightSources,
  onProgress: (height: bigint, latest: bigint) => void,
): Promise<{ transactions: number; changes: bigint[] }> {
  let parent: StoredHeader | null = null;
  let transactions = 0;
  const changes: bigint[] = [];
  for (let next = await blocks.next(), due = stateFrom; next !== null; due = next + 1n, next = await blocks.next()) {
    if (next > due) faults.add('blocks', 'blocks are missing', due, next - 1n);
    const [row] = (await blocks.upTo(next)) as [BlockRow];
    const { body, balances } = decodeBlockPages(await pages.upTo(next));
    for (const fault of findBlockFaults(row, body, next > due ? null : parent)) faults.add('blocks', fault, next);
    if (body.every(isIndexed)) index.addBlock(next, body, balances);
    else faults.add('index', INDEX_FAULT, next);
    const stored = tryDecode(row);
    const tries = await state.advance(next, body, balances);
    if (stored !== null) {
      if (!hasValidBeaconProof(stored.header, keys)) faults.add('blocks', 'the beacon proof is invalid', next);
      if (changesValidators(stored.header)) changes.push(next);
      checkState(stored, tries, faults);
    }
    for (const fault of await findTokenFaults(next)) faults.add('state', fault, next);
    parent = stored;
    transactions += body.length;
    onProgress(next, latest);
  }
  return { transactions, changes };
}

/** Checks what is derived from each block. A height that has a fault already is skipped, because that is the cause. */
async function checkHistory({ tx, stateFrom, latest, index, faults }: Check, changes: bigint[]): Promise<void> {
  for (const [from, to] of await index.findFaults(tx)) {
    if (!faults.has(from)) faults.add('index', INDEX_FAULT, from, to);
  }
  for (const height of await findBalanceCheckpointFaults(tx)) {
    if (!faults.has(height)) faults.add('state', 'the checkpoint does not match the changed balances', height);
  }
  for await (const height of findIbcCheckpointFaults(tx, stateFrom)) {
    if (!faults.has(height)) faults.add('blocks', 'the IBC checkpoint does not match the block', height);
  }
  for await (const { height, message } of findChangeFaults(tx, stateFrom, changes)) {
    if (!faults.has(height)) faults.add('blocks', message, height > latest ? latest + 1n : height);
  }
}

async function checkLookupTables({ tx, latest, faults }: Check): Promise<void> {
  if (!(await hasSoundIbcKeys(tx()))) faults.add('index', 'the list of IBC keys does not match their rows', latest);
  for (const { height, message } of await findHolderFaults(tx())) faults.add('index', message, height);
}

/** Each of these checks decodes rows, and damaged rows may not decode. So each runs only while no fault is known. */
async function checkTotals({ tx, stateFrom, latest, state, faults }: Check): Promise<void> {
  if (faults.list.length === 0) {
    const fault = await findStateSizeFault(tx(), latest, state.fixedEntries);
    if (fault !== null) faults.add('state', fault, latest);
  }
  if (faults.list.length === 0) {
    for (const height of await findRowFaults(tx(), MAX_FAULTS)) faults.add('index', ROW_FAULT, height);
  }
  const wrongTotal = faults.list.length === 0 ? await findTotalFault(tx, stateFrom, latest) : null;
  if (wrongTotal !== null) faults.add('index', TOTAL_FAULT, wrongTotal);
}

/** The keys of all validators in the stored history, including those that decided a restored snapshot. */
async function readValidatorKeys(tx: Transaction): Promise<ValidatorKeys> {
  const staked = await tx()<{ address: Uint8Array; publicKey: Uint8Array }[]>`
    select distinct address, public_key as "publicKey" from actor where actor_type = ${ACTOR_VALIDATOR} and not removed`;
  const restored = await tx()<{ voters: Uint8Array }[]>`select voters from beginning`;
  const all = [...staked, ...restored.flatMap(({ voters }) => decodeValidatorSet(voters).list)];
  const keys = new Map(all.map((one) => [toHex(one.address), one]));
  return { byAddress: (address) => keys.get(address) };
}

function checkState({ header }: StoredHeader, tries: StateTries, faults: Faults): void {
  if (equalBytes(header.stateHash, tries.stateHash)) return;
  const trees = findDifferingTrees(tries.treeHashes, header.stateTreeHashes).join(', ');
  faults.add(
    'state',
    `the rows do not match the state hash in the header (${trees || 'all tries agree'})`,
    header.height,
  );
}

/** Collects faults, and merges identical ones at consecutive heights. */
class Faults {
  readonly list: { part: ChainFault['part']; from: bigint; to: bigint; message: string }[] = [];
  #first: bigint | null = null;

  add(part: ChainFault['part'], message: string, from: bigint, to = from): void {
    if (this.#first === null || from < this.#first) this.#first = from;
    const before = this.list.find((one) => one.part === part && one.message === message && one.to === from - 1n);
    if (before !== undefined) before.to = to;
    else if (this.list.length < MAX_FAULTS) this.list.push({ part, from, to, message });
  }

  has(height: bigint): boolean {
    return this.list.some(({ from, to }) => from <= height && height <= to);
  }

  soundTo(from: bigint, latest: bigint): bigint | null {
    if (this.#first === null) return latest;
    return this.#first > from ? this.#first - 1n : null;
  }
}
