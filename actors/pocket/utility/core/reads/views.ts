import type { StateReply } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { decodeTokenAmount } from '#chain/ibc/values.ts';
import { AMOUNT_BYTES, amountAt } from '#chain/state/balance-list.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { concatBytes, viewOf } from '#wasm/slices.ts';
import { Balances } from '../ledger/balances.ts';
import type { BatchView } from '../ledger/batch/batch-ledger.ts';
import { BlockBalances } from '../ledger/batch/block-balances.ts';
import type { BatchRange, TransactionBatch } from '../ledger/batch/transaction-batch.ts';
import { CheckpointRecord } from '../ledger/checkpoints/record.ts';
import type { NextBlock } from '../ledger/forecast/forecast.ts';
import type { BlockTerms } from '../ledger/ledger.ts';
import { accountPrice } from '../ledger/max-fee.ts';
import { groupOverlay } from '../ledger/overlays/group-view.ts';
import { type PreparedTransaction, readsOfAll } from '../ledger/prepared-transaction.ts';
import { dueDepositors } from '../ledger/referenda/end-referenda.ts';
import { RelayOverlay } from '../ledger/relays/relay-overlay.ts';
import { relayPayees } from '../ledger/relays/relay-view.ts';
import type { LedgerRules } from '../ledger/rules.ts';
import { dueActors, rewardAddress } from '../ledger/staking.ts';
import type { StateView } from '../ledger/state-view.ts';
import type { TipView } from '../mempool/admission.ts';
import { voucherSpending } from '../mempool/pending-vouchers.ts';
import { planReads } from './plan-reads.ts';
import { NO_KEYS, type Reading, readState } from './read-state.ts';

/** The view for each purpose. They read their records alike, and differ in how they hold balances. */

type Terms = Pick<BlockTerms, 'height' | 'proposer'>;

/** `replayed` has the indexes of the transactions that are in the replay window. */
export type TrialBlock = NextBlock & { readonly replayed: readonly number[] };

/** @param known the validators of a recent state. They name the proposer's output address, which saves a request */
export function* readForBlock(
  batch: TransactionBatch,
  rules: LedgerRules,
  { height, proposer }: Terms,
  known: StateView['validators'],
): Reading<{ reply: StateReply; view: BatchView }> {
  const plan = planReads(batch.decodeOthers(), rules, { kind: 'block', height, proposer });
  const accounts = new BlockBalances(batch, rewardAddress(rules, known, proposer));
  for (const payee of plan.ibcReader?.accounts() ?? []) accounts.touch(payee);
  const { reply, view } = yield* readState(plan, { accounts: accounts.unread(), replayKeys: batch.replayKeys }, rules);
  accounts.load(reply);
  for (const payee of endOfBlockPayees(view, rules, { height, proposer })) accounts.touch(payee);
  // Most blocks have no new payee.
  const unread = accounts.unread();
  if (unread.length > 0) accounts.load(yield { ...NO_KEYS, accounts: unread });
  return { reply, view: { ...view, accounts, replayed: reply.replayed } };
}

/** The accounts that the end of a block may pay. Only the parent's state names them. */
export function endOfBlockPayees(view: StateView, rules: LedgerRules, { height, proposer }: Terms): Uint8Array[] {
  return [
    rewardAddress(rules, view.validators, proposer),
    ...dueActors(view.validators.values(), height).map(({ output }) => output),
    ...(view.relays === null ? [] : relayPayees(view.relays, height)),
    ...dueDepositors(view, height),
  ];
}

/** For dry runs and forecasts. It must read the parent of `height`. */
export function* readForTrial(
  transactions: readonly PreparedTransaction[],
  { rules, height }: Pick<NextBlock, 'rules' | 'height'>,
): Reading<TrialBlock> {
  const plan = planReads(transactions, rules, { kind: 'trial', height });
  const addresses = [
    ...transactions.map(({ payer }) => payer!),
    ...readsOfAll(transactions, 'accounts'),
    ...(plan.ibcReader?.accounts() ?? []),
  ];
  const replayKeys = concatBytes(transactions.map(({ replayKey }) => replayKey));
  const { reply, view } = yield* readState(plan, { accounts: concatBytes(addresses), replayKeys }, rules);
  const [keys, amounts] = [addresses.map(toHex), viewOf(reply.amounts)];
  const balances = keys.map((key, index) => [key, amountAt(amounts, index * AMOUNT_BYTES)] as const);
  const accounts = new Balances(new Map(balances.filter((_, index) => reply.stored[index] === 1)), new Set(keys));
  return { height, timestampMs: reply.timestamp_ms + 1n, rules, view, accounts, replayed: reply.replayed };
}

/** The transactions of a batch that are being checked. */
export interface BatchPart {
  /** The view keeps their indexes, and says nothing about the rest. By default, the whole batch. */
  readonly range?: BatchRange;
  /** The indexes of those that are not plain transfers and are still to be checked. */
  readonly others: readonly number[];
}

/** @param nextHeight as the mempool knows it. Persistence may have committed a block whose event is still on its way */
export function* readForAdmission(
  batch: TransactionBatch,
  { others, range = { from: 0, to: batch.count } }: BatchPart,
  rules: LedgerRules,
  nextHeight: bigint,
): Reading<TipView & { readonly blockHash: Uint8Array }> {
  const { from, to } = range;
  const transactions = others.map((index) => batch.decode(index));
  const plan = planReads(transactions, rules, { kind: 'admission', height: nextHeight });
  const readsRecipients = accountPrice(rules) > 0n;
  const accounts = readsRecipients ? concatBytes([batch.payers(range), batch.recipients(range)]) : batch.payers(range);
  const replayKeys = batch.replayKeys.subarray(from * HASH_BYTES, to * HASH_BYTES);
  const { reply, view } = yield* readState(plan, { accounts, replayKeys }, rules);
  return {
    ...tipRecords(view, transactions, rules, reply.height),
    blockHash: reply.blockHash,
    balances: shifted(reply.amounts, from * AMOUNT_BYTES),
    hasRecipient: readsRecipients ? shifted(reply.stored.subarray(to - from), from) : undefined,
    replayed: new Set(reply.replayed.map((index) => from + index)),
  };
}

/** The records of the tip at `height` as admission takes them: with the next block begun. */
export function tipRecords(
  view: StateView,
  transactions: readonly PreparedTransaction[],
  rules: LedgerRules,
  height: bigint,
): Omit<TipView, 'balances' | 'replayed'> {
  const vouchers = new Map<string, bigint>();
  for (const { key } of transactions.flatMap((one) => voucherSpending(one) ?? [])) {
    const held = view.ibc?.token.get(key);
    if (held) vouchers.set(key, decodeTokenAmount(held));
  }
  return {
    height,
    validators: view.validators,
    epoch: view.epoch,
    stakes: view.stakes,
    relays: view.relays && new RelayOverlay(view.relays, rules.relays!, height + 1n),
    groups: groupOverlay(view.groups),
    checkpoints: view.checkpoints && new CheckpointRecord(view.checkpoints, rules),
    daoBalance: view.pools.get(toHex(POOL_DAO)) ?? 0n,
    vouchers,
  };
}

function shifted(column: Uint8Array, bytes: number): Uint8Array {
  return bytes === 0 ? column : concatBytes([new Uint8Array(bytes), column]);
}
