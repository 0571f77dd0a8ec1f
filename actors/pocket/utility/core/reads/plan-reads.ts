import type { GroupRequest, RecordRequest } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import type { CheckpointVote } from '#chain/ibc/checkpoint-vote.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { StakeRequest } from '#chain/state/stake-records.ts';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import { checkpointKeys } from '../ledger/checkpoints/record.ts';
import { canChangePowers, MISSED_TO_HOLD, MISSED_TO_REFUSE } from '../ledger/forecast/power-changes.ts';
import { IbcReader } from '../ledger/ibc/reads.ts';
import { getFalseVote, getOffence, type PreparedTransaction, readsOfAll } from '../ledger/prepared-transaction.ts';
import { relayRequest } from '../ledger/relays/relay-view.ts';
import { type LedgerRules, relaysAt } from '../ledger/rules.ts';
import { touchedPools } from '../ledger/state-view.ts';
import { mayHaveLane } from '../mempool/lanes.ts';
import { voucherSpending } from '../mempool/pending-vouchers.ts';
import { isOwnVoteOrExit, statusChangeOf } from '../mempool/stake-lanes.ts';

type Transactions = readonly PreparedTransaction[];

/**
 * Why the state is read. `height` is that of the next block.
 * - A `block` reads what its messages name, and what is due at its height, which can be thousands of claims.
 * - A `trial` executes messages in a block that is never ended, so it reads only what they name.
 * - `admission` executes nothing, and reads only what its checks use.
 */
export type Purpose =
  | { readonly kind: 'block'; readonly height: bigint; readonly proposer: Uint8Array }
  | { readonly kind: 'trial' | 'admission'; readonly height: bigint };

/** What to read besides accounts and replay keys. */
export interface ReadPlan extends Omit<RecordRequest, 'ibc'> {
  readonly pools: Uint8Array[];
  readonly ibcReader: IbcReader | null;
}

/** Nothing is due at this height, so a request for it selects only what the messages name. */
const NOTHING_DUE = 0n;

/** @param transactions plain transfers may be left out, because they name only accounts */
export function planReads(transactions: Transactions, rules: LedgerRules, purpose: Purpose): ReadPlan {
  const plan = purpose.kind === 'admission' ? planChecks : planExecution;
  return { ...plan(transactions, rules, purpose), groups: groupRequest(transactions, rules) };
}

function planExecution(transactions: Transactions, rules: LedgerRules, purpose: Purpose): ReadPlan {
  const { height } = purpose;
  const isBlock = purpose.kind === 'block';
  const hasRelays = relaysAt(rules, height) !== null;
  const ibcReader = IbcReader.of(transactions, rules);
  return {
    pools: touchedPools(hasRelays, ibcReader !== null),
    validators: true,
    stakes: stakeRequest(transactions, rules, purpose),
    relays: hasRelays ? relayRequest(transactions, rules, isBlock ? height : NOTHING_DUE) : undefined,
    checkpoints: isBlock && rules.ibc !== null ? checkpointKeys(height - 1n, falseVotesOf(transactions)) : undefined,
    ibcReader,
  };
}

/** The plan also holds if the tip has passed `height`: evidence is checked only against the keys of its own vote. */
function planChecks(transactions: Transactions, rules: LedgerRules, purpose: Purpose): ReadPlan {
  const governs = transactions.some(({ transaction }) => isGovernanceMessage(transaction.message));
  const staking = transactions.filter((one) => getOffence(one) !== null || isOwnVoteOrExit(one));
  const validators = governs || staking.length > 0 || transactions.some(mayHaveLane);
  const relaying = transactions.filter(needsRelayState);
  const votes = falseVotesOf(transactions);
  return {
    pools: governs ? [POOL_DAO] : [],
    validators,
    stakes: validators ? stakeRequest(staking, rules, purpose) : undefined,
    relays: governs || relaying.length > 0 ? relayRequest(relaying, rules, NOTHING_DUE) : undefined,
    checkpoints: votes.length > 0 ? checkpointKeys(purpose.height - 1n, votes) : undefined,
    ibcReader: IbcReader.ofTokenKeys(transactions.flatMap((one) => voucherSpending(one)?.key ?? [])),
  };
}

function needsRelayState(prepared: PreparedTransaction): boolean {
  const change = statusChangeOf(prepared);
  return prepared.claim !== null || (change !== null && change.actorType !== ACTOR_VALIDATOR);
}

function falseVotesOf(transactions: Transactions): CheckpointVote[] {
  return transactions.flatMap((one) => getFalseVote(one) ?? []);
}

/** Undefined before protocol version 5. */
function stakeRequest(transactions: Transactions, rules: LedgerRules, purpose: Purpose): StakeRequest | undefined {
  if (!hasRule(rules.version, 'delegation')) return undefined;
  const named = (part: 'bonds' | 'delegators' | 'referenda', ...more: Uint8Array[]): string[] => [
    ...new Set([...readsOfAll(transactions, part), ...more].map(toHex)),
  ];
  const isBlock = purpose.kind === 'block';
  const guardsQuorum =
    purpose.kind !== 'admission' && transactions.some(({ transaction }) => canChangePowers(transaction.message));
  return {
    // A block counts one more miss before its transactions.
    ...(guardsQuorum && { allBondsFromMissed: isBlock ? MISSED_TO_HOLD - 1n : MISSED_TO_REFUSE }),
    validators: isBlock ? named('bonds', purpose.proposer) : named('bonds'),
    delegators: named('delegators'),
    referenda: named('referenda'),
    block: isBlock ? { height: purpose.height, missedLimit: rules.maximumMissedBlocks } : null,
  };
}

function groupRequest(transactions: Transactions, { version }: LedgerRules): GroupRequest | undefined {
  const groups = hasRule(version, 'groups') ? readsOfAll(transactions, 'groups') : [];
  return groups.length === 0 ? undefined : { groups, proposals: readsOfAll(transactions, 'proposals') };
}
