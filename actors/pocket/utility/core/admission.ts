import { CodedError } from '../../../../runtime/errors.ts';
import { isGovernanceMessage } from '../../chain/transactions/governance-messages.ts';
import { checkGovernanceMessage } from './governance/messages.ts';
import { costOf } from './ledger.ts';
import type { Dropped, Mempool } from './mempool.ts';
import {
  checkStatelessRules,
  type PreparedTransaction,
  requireBoundClaim,
  requirePrintableUrl,
} from './prepared-transaction.ts';
import type { RecentBlocks } from './recent-blocks.ts';
import type { RelayOverlay } from './relays/relay-overlay.ts';
import { validateSubmission } from './relays/submissions.ts';
import type { LedgerRules } from './rules.ts';
import { requireOpenSlot } from './slots.ts';
import type { StateView } from './state-view.ts';

/** The committed state that a batch is validated against. RecentBlocks supplies the blocks after `height`. */
export interface TipView extends Pick<StateView, 'accounts' | 'replayed' | 'validators'> {
  readonly height: bigint;
  /** The relay state at the start of the next block. Null if the batch has no claim, proof or governance message. */
  readonly relays: RelayOverlay | null;
  /** 0 if the batch has no governance message. */
  readonly daoBalance: bigint;
}

/**
 * Mempool policy: transactions that a block of protocol version 1 may contain, but that this node does not accept.
 * @throws CodedError TX_SERVICE_URL_INVALID, TX_UNBOUND
 */
export function checkPolicy(prepared: PreparedTransaction): void {
  requirePrintableUrl(prepared);
  requireBoundClaim(prepared);
}

/**
 * Refuses a client's governance message that would fail in the next block, so that the mistake costs no fee. A message that follows
 * a pending one of the same sender may depend on it, and is left to the ledger.
 * @throws as checkGovernanceMessage
 */
export function checkGovernance(
  mempool: Mempool,
  prepared: PreparedTransaction,
  tip: TipView,
  { params }: LedgerRules,
): void {
  const { message } = prepared.transaction;
  const isKnown = tip.replayed.has(prepared.replayHex);
  if (!isGovernanceMessage(message) || isKnown || mempool.pendingOf(prepared.sender) > 0n) return;
  checkGovernanceMessage(message, {
    height: tip.height + 1n,
    params,
    sessions: tip.relays!.sessions,
    daoBalance: tip.daoBalance,
  });
}

/**
 * After a parameter change or an upgrade, drops the pending transactions that the new rules refuse. They would otherwise
 * be tried for every proposal until they expire, and outdated evidence would keep out its replacement.
 */
export function dropOutdated(mempool: Mempool, rules: LedgerRules, height: bigint): Dropped[] {
  const isOutdated = (prepared: PreparedTransaction): boolean => {
    try {
      checkStatelessRules(prepared, rules, height);
      return false;
    } catch (error) {
      if (error instanceof CodedError) return true;
      throw error;
    }
  };
  const outdated = mempool.page(0, mempool.size).filter(isOutdated);
  return mempool.drop(outdated.map(({ hashHex }) => hashHex));
}

/** @throws CodedError TX_DUPLICATE */
export function checkDuplicate(mempool: Mempool, prepared: PreparedTransaction): void {
  const same = mempool.sameAs(prepared.replayHex);
  if (same === undefined) return;
  throw new CodedError('TX_DUPLICATE', 'The transaction is already in the mempool.', { hash: same });
}

/**
 * Adds a transaction to the mempool if the state allows it. The caller has done the stateless and signature checks. A
 * journaled transaction was accepted before, so it waits for funds or expires as it would have without a restart.
 * @throws CodedError TX_COMMITTED, TX_DUPLICATE, MEMPOOL_FULL, SENDER_LIMIT, INSUFFICIENT_FUNDS, EVIDENCE_*, claim and
 * proof errors
 */
export function admit(
  mempool: Mempool,
  prepared: PreparedTransaction,
  tip: TipView,
  recent: RecentBlocks,
  rules: LedgerRules,
  journaled: boolean,
): void {
  if (tip.replayed.has(prepared.replayHex) || recent.replayedSince(tip.height, prepared.replayHex)) {
    throw new CodedError('TX_COMMITTED', 'The transaction is already committed.', { hash: prepared.hashHex });
  }
  checkDuplicate(mempool, prepared);
  // A journaled claim was in its window when it was accepted, and its last valid height expires it.
  if (prepared.claim !== null && !journaled) validateSubmission(tip.relays!, prepared, tip.height + 1n);
  requireOpenSlot(prepared, tip);
  const cost = costOf(prepared, rules);
  const balance = recent.balanceSince(tip.height, prepared.sender) ?? tip.accounts.get(prepared.sender) ?? 0n;
  if (!journaled || prepared.claim !== null) mempool.checkRoom(prepared);
  if (!journaled) requireFunds(mempool, prepared, cost, balance);
  mempool.add(prepared, cost, balance, journaled);
}

/** @throws CodedError INSUFFICIENT_FUNDS */
function requireFunds(mempool: Mempool, { sender }: PreparedTransaction, cost: bigint, balance: bigint): void {
  const needed = mempool.pendingOf(sender) + cost;
  if (balance >= needed) return;
  throw new CodedError(
    'INSUFFICIENT_FUNDS',
    `The account has ${balance} uPOKT; this transaction and its pending ones need ${needed}.`,
    { address: sender, balance, needed },
  );
}
