import type { Peer } from '../../../../runtime/actor/actor.ts';
import { concatBytes } from '../../../../wasm/slices.ts';
import { HASH_BYTES } from '../../chain/encoding/sizes.ts';
import { decodeTokenAmount } from '../../chain/ibc/values.ts';
import { ACTOR_VALIDATOR } from '../../chain/state/actor.ts';
import { AMOUNT_BYTES } from '../../chain/state/balance-list.ts';
import { POOL_DAO } from '../../chain/state/pools.ts';
import { isGovernanceMessage } from '../../chain/transactions/message-kinds.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import type { BatchRange, TransactionBatch } from '../core/batch/transaction-batch.ts';
import { CheckpointRecord } from '../core/checkpoints/record.ts';
import { stakeRequest } from '../core/delegation/stake-overlay.ts';
import { accountPrice } from '../core/max-fee.ts';
import type { TipView } from '../core/mempool/admission.ts';
import { mayHaveLane } from '../core/mempool/lanes.ts';
import { voucherSpending } from '../core/mempool/pending-vouchers.ts';
import { isOwnVoteOrExit, statusChangeOf } from '../core/mempool/stake-lanes.ts';
import { groupOverlay } from '../core/overlays/group-view.ts';
import { getFalseVote, getOffence, type PreparedTransaction } from '../core/prepared-transaction.ts';
import { RelayOverlay } from '../core/relays/relay-overlay.ts';
import { relayRequest, relayView } from '../core/relays/relay-view.ts';
import type { LedgerRules } from '../core/rules.ts';
import { validatorsByAddress } from '../core/state-view.ts';
import { readCheckpoints } from './read-checkpoints.ts';
import { readGroups } from './read-groups.ts';

/**
 * Reads the committed state that a batch is checked against. Persistence answers from memory.
 * @param others the indexes of those that are not plain transfers and are still to be checked
 * @param nextHeight the first height that could include them
 * @param range the transactions to read for. The view keeps their indexes, and says nothing about the rest
 */
export async function readTip(
  persistence: Peer<PersistenceProtocol>,
  batch: TransactionBatch,
  others: readonly number[],
  rules: LedgerRules,
  nextHeight: bigint,
  range: BatchRange = { from: 0, to: batch.count },
): Promise<TipView> {
  const prepared = others.map((index) => batch.decode(index));
  const staking = prepared.filter((one) => getOffence(one) !== null || isOwnVoteOrExit(one));
  const needsValidators = staking.length > 0 || prepared.some(mayHaveLane);
  const claims = prepared.filter(needsRelayState);
  const governs = prepared.some(({ transaction }) => isGovernanceMessage(transaction.message));
  const readsRecipients = accountPrice(rules) > 0n;
  const accounts = readsRecipients ? concatBytes([batch.payers(range), batch.recipients(range)]) : batch.payers(range);
  const { from, to } = range;
  const replayKeys = batch.replayKeys.subarray(from * HASH_BYTES, to * HASH_BYTES);
  const keys = { accounts, pools: governs ? [POOL_DAO] : [], replayKeys };
  const [read, staked, relays, vouchers, checkpoints, groups] = await Promise.all([
    persistence.ask('read', { at: null, ...keys }),
    needsValidators || governs
      ? persistence.ask('validators', { at: null, stakes: stakeRequest(staking, rules, null) })
      : null,
    claims.length > 0 || governs ? readRelays(persistence, claims, rules, nextHeight) : null,
    readVouchers(persistence, prepared),
    prepared.some((one) => getFalseVote(one) !== null) ? readCheckpoints(persistence, null, prepared) : undefined,
    readGroups(persistence, null, prepared, rules),
  ]);
  // Persistence may have committed a block whose event is still on its way. That block may fix the seed of proofs.
  const hasAdvanced = relays !== null && read.height >= nextHeight;
  return {
    height: read.height,
    balances: shifted(read.amounts, from * AMOUNT_BYTES),
    hasRecipient: readsRecipients ? shifted(read.stored.subarray(to - from), from) : undefined,
    replayed: new Set(read.replayed.map((index) => from + index)),
    validators: validatorsByAddress(staked?.actors ?? []),
    epoch: staked?.epoch,
    stakes: staked?.stakes,
    relays: hasAdvanced ? await readRelays(persistence, claims, rules, read.height + 1n) : relays,
    daoBalance: read.pools[0]?.amount ?? 0n,
    vouchers,
    groups: groupOverlay(groups),
    checkpoints: checkpoints && new CheckpointRecord(checkpoints, rules),
  };
}

function shifted(column: Uint8Array, bytes: number): Uint8Array {
  return bytes === 0 ? column : concatBytes([new Uint8Array(bytes), column]);
}

function needsRelayState(prepared: PreparedTransaction): boolean {
  const change = statusChangeOf(prepared);
  return prepared.claim !== null || (change !== null && change.actorType !== ACTOR_VALIDATOR);
}

async function readVouchers(
  persistence: Peer<PersistenceProtocol>,
  prepared: readonly PreparedTransaction[],
): Promise<TipView['vouchers']> {
  const keys = prepared
    .flatMap((one) => voucherSpending(one) ?? [])
    .map(({ key }) => ({ tree: 'token' as const, key }));
  if (keys.length === 0) return new Map();
  const { entries } = await persistence.ask('ibc', { at: null, keys, series: [] });
  return new Map(entries.map(({ key, value }) => [key, decodeTokenAmount(value)]));
}

async function readRelays(
  persistence: Peer<PersistenceProtocol>,
  claims: readonly PreparedTransaction[],
  rules: LedgerRules,
  nextHeight: bigint,
): Promise<RelayOverlay> {
  const request = relayRequest(claims, rules, nextHeight);
  const answer = await persistence.ask('relays', { at: null, ...request });
  return new RelayOverlay(relayView(request, answer, rules), rules.relays!, nextHeight);
}
