import assert from 'node:assert/strict';
import type { ChangeSet, ReceiptRow } from '#actors/pocket/persistence/protocol.ts';
import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { STAKE_POOLS } from '#chain/genesis/genesis.ts';
import { sumAmounts } from '#chain/state/account.ts';
import { ACTOR_APP, ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import type { AccountHistory } from '#chain/state/balance-changes.ts';
import { unpackBalances } from '#chain/state/balance-list.ts';
import type { Bond } from '#chain/state/bond.ts';
import { decodeDelegator } from '#chain/state/delegation/delegator.ts';
import { RECORD_KINDS, type RecordTree, type RecordTypes } from '#chain/state/records.ts';
import type { MessageSend } from '#chain/transactions/messages.ts';
import { unpackReceipts } from '#chain/transactions/receipts.ts';
import { CodedError } from '#runtime/errors.ts';
import { compareBytes } from '#wasm/bytes.ts';
import { Balances } from '../core/ledger/balances.ts';
import { BatchLedger } from '../core/ledger/batch/batch-ledger.ts';
import { BlockBalances } from '../core/ledger/batch/block-balances.ts';
import { TransactionBatch } from '../core/ledger/batch/transaction-batch.ts';
import type { BlockLimits } from '../core/ledger/block-space.ts';
import { IbcReader } from '../core/ledger/ibc/reads.ts';
import { BlockLedger, type BlockTerms } from '../core/ledger/ledger.ts';
import type { PreparedTransaction } from '../core/ledger/prepared-transaction.ts';
import { feeOf, type LedgerRules } from '../core/ledger/rules.ts';
import { rewardAddress } from '../core/ledger/staking.ts';
import type { StateView } from '../core/ledger/state-view.ts';
import { endOfBlockPayees } from '../core/reads/views.ts';
import { NETWORK } from './fixtures.ts';
import { lookUp } from './reads.ts';

/** A whole state in maps, by hex address and hex replay key. */
export interface MapState extends StateView {
  readonly accounts: ReadonlyMap<string, bigint>;
  readonly replayed: ReadonlySet<string>;
  /** All that exist, for assertions. The ledger sees only `stakes`. */
  readonly bonds?: readonly Bond[] | undefined;
}

export interface LedgerBlock extends BlockTerms {
  readonly transactions: readonly PreparedTransaction[];
}

/** A block's result with an object for each receipt and balance. Accounts are in address order. */
export interface BlockRows {
  readonly changes: ChangeSet;
  readonly receipts: ReceiptRow[];
}

/** Hashed, but not decoded. */
export function hashedBatch(transactions: readonly Uint8Array[], networkId = NETWORK): TransactionBatch {
  return new TransactionBatch(splitByteList(joinByteList(transactions)), networkId).hash();
}

export function batchOf(transactions: readonly PreparedTransaction[], networkId = NETWORK): TransactionBatch {
  const batch = hashedBatch(
    transactions.map(({ bytes }) => bytes),
    networkId,
  );
  for (const index of batch.others) batch.adopt(index, transactions[index]!);
  return batch;
}

/** The hex addresses that a node would read for these transactions. */
export function touchedAccounts(transactions: readonly PreparedTransaction[], proposer: Uint8Array): string[] {
  return toHex(new BlockBalances(batchOf(transactions), proposer).unread()).match(/.{40}/g) ?? [];
}

/** Applies a block as a node does. Using an account that a node would not read is an error. */
export function applyBlock(state: MapState, block: LedgerBlock, rules: LedgerRules): BlockRows {
  return applyBatch(state, batchOf(block.transactions, rules.networkId), block, rules);
}

export function applyBatch(state: MapState, batch: TransactionBatch, terms: BlockTerms, rules: LedgerRules): BlockRows {
  const { balances, changes: all, receipts } = ledgerOf(state, batch, terms, rules).applyAll();
  const { history, ...changes } = all;
  const accounts = unpackBalances(balances).sort((a, b) => compareBytes(a.address, b.address));
  const rows = { changes: { accounts, ...changes }, receipts: unpackReceipts(receipts) };
  assertExplained(state, batch, rules, rows, history!);
  assertFundsBacked(state, rows.changes);
  return rows;
}

/** Every ledger test also checks that nothing is minted, and that each stake pool changes exactly as its stakes do. */
function assertFundsBacked(state: MapState, { accounts, pools, actors, removedActors, values }: ChangeSet): void {
  const growth = (rows: ChangeSet['pools'], before: ReadonlyMap<string, bigint>): bigint =>
    rows.reduce((sum, { address, amount }) => sum + amount - (before.get(toHex(address)) ?? 0n), 0n);
  assert.ok(growth(accounts, state.accounts) + growth(pools, state.pools) <= 0n, 'the supply never grows');
  const expected = new Balances(state.pools);
  const add = (type: number, amount = 0n) => expected.add(toHex(STAKE_POOLS.get(type)!), amount);
  for (const { type, stakedAmount } of actors) add(type, stakedAmount);
  for (const { type, address } of [...actors, ...removedActors]) {
    const before = type === ACTOR_VALIDATOR ? state.validators : state.relays?.actors.get(type);
    add(type, -(before?.get(toHex(address))?.stakedAmount ?? 0n));
  }
  const held = <T extends RecordTree>(
    tree: T,
    read: readonly RecordTypes[T][] | undefined,
    amountOf: (record: RecordTypes[T]) => bigint,
  ): bigint => {
    const { key: keyOf, decode } = RECORD_KINDS[tree];
    const before = new Map(read?.map((record) => [toHex(keyOf(record)), amountOf(record)]));
    return values
      .filter((change) => change.tree === tree)
      .reduce(
        (sum, { key, value }) => sum + (value ? amountOf(decode(value)) : 0n) - (before.get(toHex(key)) ?? 0n),
        0n,
      );
  };
  const { relays, stakes } = state;
  // An open claim's amount has left the application's stake, but is still in its pool.
  const claimed = held('claim', relays?.claims, ({ amount }) => amount);
  const bonded = held('bond', stakes?.bonds.found, ({ tokens }) => tokens);
  const unbonding = held('delegator', stakes?.delegators.found.map(decodeDelegator), ({ positions }) =>
    sumAmounts(positions.flatMap(({ entries }) => entries)),
  );
  const deposited = held('referendum', stakes?.referenda.found, (one) =>
    one.kind === 'referendum' && one.result === null ? one.deposit : 0n,
  );
  add(ACTOR_APP, claimed);
  add(ACTOR_VALIDATOR, bonded + unbonding + deposited);
  const staked = pools.filter(({ address }) => [...STAKE_POOLS.values()].some((pool) => equalBytes(pool, address)));
  assert.deepEqual(staked, expected.changes(), 'the stake pools hold the stakes');
}

/** Every ledger test also checks that the recorded reasons and the transfers explain each balance change. */
function assertExplained(
  state: MapState,
  batch: TransactionBatch,
  rules: LedgerRules,
  { changes, receipts }: BlockRows,
  { balanceChanges, newAddresses }: AccountHistory,
): void {
  const explained = new Balances(state.accounts);
  for (const { address, amount } of balanceChanges) explained.add(address, amount);
  for (const [index, { messageType, code }] of receipts.entries()) {
    if (messageType !== 'utility.MessageSend') continue;
    const prepared = batch.decode(index);
    const { to, amount } = prepared.transaction.message as MessageSend;
    const paid = code === 0 ? amount : 0n;
    explained.add(prepared.sender, -feeOf(rules, prepared) - paid);
    explained.add(toHex(to), paid);
  }
  const listed = (rows: ChangeSet['accounts']) => rows.map(({ address, amount }) => `${toHex(address)} ${amount}`);
  assert.deepEqual(listed(explained.changes()), listed(changes.accounts));
  const created = changes.accounts.map(({ address }) => toHex(address)).filter((one) => !state.accounts.has(one));
  for (const address of created) assert.ok(toHex(newAddresses).includes(address), `${address} is new`);
}

export function selectTransactions(
  state: MapState,
  candidates: readonly PreparedTransaction[],
  rules: LedgerRules,
  terms: BlockTerms,
  limits: BlockLimits,
): PreparedTransaction[] {
  const { chosen } = ledgerOf(state, batchOf(candidates, rules.networkId), terms, rules).select(limits);
  return chosen.map((index) => candidates[index]!);
}

/** The reference for the fast path: the general ledger applies every transaction, on maps. */
export function applyGenerally(state: MapState, block: LedgerBlock, rules: LedgerRules): BlockRows {
  const accounts = new Balances(state.accounts);
  const ledger = new BlockLedger(state, accounts, rules, block);
  const replayed = new Set(state.replayed);
  const receipts = block.transactions.map((prepared, index) => {
    ledger.admit(prepared, replayed.has(toHex(prepared.replayKey)));
    replayed.add(toHex(prepared.replayKey));
    return ledger.apply(prepared, index);
  });
  const changes = ledger.end(block.proposer);
  return { changes: { accounts: accounts.changes(), ...changes }, receipts };
}

/** The result, or why the block is invalid. */
export function attempt(apply: () => BlockRows): BlockRows | string {
  try {
    return apply();
  } catch (error) {
    if (error instanceof CodedError) return `${error.code}: ${error.message}`;
    throw error;
  }
}

/** A ledger that has read what a node would. */
export function ledgerOf(state: MapState, batch: TransactionBatch, terms: BlockTerms, rules: LedgerRules): BatchLedger {
  const accounts = new BlockBalances(batch, rewardAddress(rules, state.validators, terms.proposer));
  for (const payee of IbcReader.of(batch.decodeOthers(), rules)?.accounts() ?? []) accounts.touch(payee);
  for (const payee of endOfBlockPayees(state, rules, terms)) accounts.touch(payee);
  const found = lookUp({ accounts: accounts.unread(), pools: [], replayKeys: batch.replayKeys }, state);
  accounts.load(found);
  return new BatchLedger(batch, { ...state, accounts, replayed: found.replayed }, rules, terms);
}
