import type { ChangeSet, ReceiptRow } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { isStorableText } from '#chain/encoding/text.ts';
import type { Actor } from '#chain/state/actor.ts';
import { type AccountHistory, NO_TRANSACTION } from '#chain/state/balance-changes.ts';
import { POOL_FEE_COLLECTOR } from '#chain/state/pools.ts';
import type { Claim } from '#chain/state/relays/claim.ts';
import type { Report } from '#chain/state/relays/report.ts';
import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import { paidRecipientsOf, recipientOf, spentBy } from '#chain/transactions/message-codecs.ts';
import { isEvidence, isMemberMessage, needsIbc } from '#chain/transactions/message-kinds.ts';
import {
  type IbcTransactionMessage,
  type MemberMessage,
  type Message,
  type MessageBatch,
  type MessageGroupUpdate,
  type MessageReferendumExecute,
  type MessageSend,
  offenceOf,
  type Submission,
} from '#chain/transactions/messages.ts';
import { formatCreated, payeeId } from '#chain/transactions/receipts.ts';
import { mapMessages } from '#chain/transactions/rows/nested.ts';
import { RESULT_OK } from '#chain/transactions/submission-codes.ts';
import { CodedError, invariant } from '#runtime/errors.ts';
import { type Accounts, Balances } from './balances.ts';
import type { BlockState } from './block-state.ts';
import { CheckpointRecord } from './checkpoints/record.ts';
import { DELEGATION_HANDLERS } from './delegation/messages.ts';
import { StakeOverlay } from './delegation/stake-overlay.ts';
import { epochChanges, epochOfBlock } from './epoch.ts';
import { countNewAccounts } from './forecast/growth.ts';
import { canChangePowers, MISSED_TO_HOLD } from './forecast/power-changes.ts';
import { QuorumGuard } from './forecast/quorum-guard.ts';
import { applyGovernanceMessage } from './governance/messages.ts';
import { paramChanges } from './governance/param-changes.ts';
import { applyVotingChange } from './governance/voting.ts';
import { applyMemberMessage, createGroup } from './groups/messages.ts';
import { isExemptFromGrowth } from './growth/exemptions.ts';
import { GrowthBudget } from './growth/growth-budget.ts';
import { undoableAccounts, undoablePools } from './growth/undoable-funds.ts';
import { applyIbcMessage } from './ibc/messages.ts';
import { IbcOverlay } from './ibc/overlay.ts';
import { accountPrice, maxFeeError } from './max-fee.ts';
import { ActorOverlay } from './overlays/actor-overlay.ts';
import { groupOverlay, requireMember } from './overlays/group-view.ts';
import { ALL_KEYS } from './overlays/overlay.ts';
import { UndoLog } from './overlays/undo-log.ts';
import { checkStatelessRules, ibcBytesOf, type PreparedTransaction } from './prepared-transaction.ts';
import { RecordedAccounts } from './recorded-accounts.ts';
import { endReferenda } from './referenda/end-referenda.ts';
import { REFERENDUM_HANDLERS } from './referenda/messages.ts';
import { delegate, undelegate } from './relays/delegation.ts';
import { RelayOverlay } from './relays/relay-overlay.ts';
import { setRevenueShares } from './relays/revenue-shares.ts';
import { putService, retargetServices } from './relays/services.ts';
import { settleDue } from './relays/settlement.ts';
import { applySubmission, validateSubmission } from './relays/submissions.ts';
import { toResult } from './result-codes.ts';
import { distributeFees, fundRewardPool, payFromRewardPool } from './rewards.ts';
import { feeOf, type LedgerRules, relaysAt } from './rules.ts';
import { countMissedBlocks, requireSlashable, slash } from './slashing.ts';
import { editStake, pause, payIntoPool, payOutStakes, stake, unpause, unstake, unstakeLongPaused } from './staking.ts';
import { type StateView, touchedPools } from './state-view.ts';

const FEES = toHex(POOL_FEE_COLLECTOR);

/** The header fields that the ledger needs. */
export interface BlockTerms {
  readonly height: bigint;
  readonly timestamp_ms: bigint;
  /** The time since the parent's timestamp. */
  readonly elapsedMs: bigint;
  readonly proposer: Uint8Array;
  /** Hex addresses in the parent's certificate and the late votes. Null at height 1, which has no certificate. */
  readonly parentSigners: ReadonlySet<string> | null;
}

/** What a block changes, apart from the balances of accounts. */
export type LedgerChanges = Omit<ChangeSet, 'accounts'>;

/**
 * The general ledger, for one block: the constructor begins it, transactions are applied in order, and `end` finishes
 * it. `BatchLedger` drives it, and applies successful plain transfers itself. A rule for Send that is added here must
 * be added there. The rules and their order are in docs/protocol/blocks.md.
 */
export class BlockLedger {
  readonly budget: GrowthBudget;
  readonly #accounts: Accounts;
  readonly #pools: Balances;
  readonly #state: BlockState;
  /** The validators in the parent's state, by hex address. Evidence was verified against their keys. */
  readonly #verified: StateView['validators'];
  /** The claim or report that results from the last admitted transaction. */
  #submission: Claim | Report | null = null;
  /** The size of the IBC transactions applied so far. */
  #ibcBytes = 0;
  /** What the last applied transaction was asked to pay for growth. */
  #growthPrice = 0n;
  /** The part of the fee pool that was paid for growth. */
  #paidForGrowth = 0n;
  readonly #elapsedMs: bigint;
  readonly #absentAfter: bigint;
  #guard: QuorumGuard | null = null;

  /** @param absentAfter the missed blocks from which `guard` takes a validator to be absent */
  constructor(
    view: StateView,
    accounts: Accounts,
    rules: LedgerRules,
    terms: BlockTerms,
    absentAfter = MISSED_TO_HOLD,
  ) {
    const { height, timestamp_ms, parentSigners } = terms;
    const relays = relaysAt(rules, height);
    const undoLog = new UndoLog();
    this.budget = new GrowthBudget(rules.space, undoLog);
    this.#accounts = accounts;
    this.#elapsedMs = terms.elapsedMs;
    this.#absentAfter = absentAfter;
    this.#pools = new Balances(view.pools, new Set(touchedPools(relays !== null, view.ibc !== undefined).map(toHex)));
    this.#state = {
      rules,
      height,
      timestamp_ms,
      changedParams: new Map(rules.activated),
      undoLog,
      accounts: new RecordedAccounts(undoableAccounts(accounts, undoLog), undoLog),
      pools: undoablePools(this.#pools, undoLog),
      validators: new ActorOverlay(view.validators, ALL_KEYS, view.validators.size, undoLog),
      stakes: new StakeOverlay(view.stakes, height, undoLog),
      epoch: epochOfBlock(view, rules, height),
      signers: parentSigners,
      relays: relays && new RelayOverlay(view.relays!, relays, height, undoLog),
      ibc: view.ibc ? new IbcOverlay(view.ibc, undoLog) : null,
      groups: groupOverlay(view.groups, undoLog),
      checkpoints: view.checkpoints ? new CheckpointRecord(view.checkpoints, rules) : null,
    };
    this.#verified = view.validators;
    if (this.#state.relays?.startsSession) retargetServices(this.#state.relays);
    if (parentSigners !== null) countMissedBlocks(this.#state, view.voters, parentSigners);
  }

  /** The changes of balances so far, with their reasons, and what has happened to referenda and packets. */
  get history(): Omit<AccountHistory, 'newAddresses'> {
    const { events } = this.#state.stakes.referenda;
    const ibc = this.#state.ibc?.log.history;
    return {
      balanceChanges: this.#state.accounts.changes,
      ...(events.length > 0 && { referendumEvents: events }),
      ...(ibc && { ibc }),
    };
  }

  get guard(): QuorumGuard {
    this.#guard ??= new QuorumGuard(this.#state, this.#absentAfter);
    return this.#guard;
  }

  /** Adds fees that were taken from their payers. */
  collectFees(amount: bigint): void {
    this.#state.pools.add(FEES, amount);
  }

  /** Charges the sender of the plain transfer at this index for its recipient's account. */
  chargeGrowth(index: number, payer: Uint8Array, price: bigint): void {
    this.#state.accounts.attributeTo(index);
    this.#payForGrowth(payer, price);
  }

  #payForGrowth(payer: Uint8Array, price: bigint): void {
    payIntoPool(this.#state, FEES, payer, price, { reason: 'state_growth' });
    this.#paidForGrowth += price;
    this.#state.undoLog.record(() => {
      this.#paidForGrowth -= price;
    });
  }

  /**
   * Checks that a transaction is valid at this point of the block. An error makes a block that contains it invalid.
   * @param isReplay its replay key is in the window, or was used earlier in the block
   * @throws CodedError TX_*, EVIDENCE_*, claim and proof errors, GROUP_UNKNOWN, NOT_MEMBER, INSUFFICIENT_FUNDS (for the
   * fee), BLOCK_TOO_LARGE, MAX_FEE_EXCEEDED, STATE_FULL (for the replay key of an unbound transaction)
   */
  admit(prepared: PreparedTransaction, isReplay: boolean): void {
    const { rules, height, accounts, validators, relays } = this.#state;
    checkStatelessRules(prepared, rules, height);
    if (isReplay) {
      throw new CodedError('TX_COMMITTED', 'The transaction is already committed.', { hash: prepared.hashHex });
    }
    const { message } = prepared.transaction;
    if (isEvidence(message)) {
      const offender = toHex(offenceOf(message).address);
      // Evidence against a validator that staked in this block has not been verified.
      requireSlashable(
        this.#verified.has(offender) ? validators.get(offender) : undefined,
        this.#state.stakes.bond(offenceOf(message).address),
        message,
        this.#state.checkpoints,
        rules.version,
      );
      return;
    }
    if (isMemberMessage(message)) requireMember(this.#state.groups, message);
    if (rules.ibc !== null && this.#ibcBytes + ibcBytesOf(prepared) > rules.ibc.bytesPerBlock) {
      throw new CodedError(
        'BLOCK_TOO_LARGE',
        `Its IBC transactions exceed ibc_bytes_per_block (${rules.ibc.bytesPerBlock}).`,
      );
    }
    this.#requireMaxFee(prepared, message.type === 'utility.MessageSend' ? this.#accountPriceOf(message) : 0n);
    const fee = feeOf(rules, prepared);
    const balance = accounts.get(prepared.sender);
    if (balance < fee) {
      throw new CodedError('INSUFFICIENT_FUNDS', 'The account cannot pay the fee.', {
        address: prepared.sender,
        balance,
        needed: fee,
      });
    }
    if (isUnbound(prepared)) this.budget.quote(ENTRY_BYTES);
    this.#submission = prepared.claim === null ? null : validateSubmission(relays!, prepared, height);
  }

  /** True if the balance and the maximum fee also cover the amounts and the new accounts. Only proposers require this. */
  canPayInFull(prepared: PreparedTransaction): boolean {
    const { rules } = this.#state;
    const price = this.#accountPriceOf(prepared.transaction.message);
    if (price > 0n && maxFeeError(prepared, rules, price) !== null) return false;
    return this.#accounts.get(prepared.sender) >= costOf(prepared, rules) + price;
  }

  #accountPriceOf(message: Message): bigint {
    const price = accountPrice(this.#state.rules);
    return price === 0n ? 0n : price * countNewAccounts(message, this.#accounts);
  }

  /** Like `apply`, for a node that may leave the transaction out. @throws QUORUM_AT_RISK, and has then changed nothing */
  applyGuarded(prepared: PreparedTransaction, index: number): ReceiptRow {
    const { message } = prepared.transaction;
    // A guard follows only the messages that it protects.
    if (isEvidence(message)) this.#guard = null;
    return this.#protect(message, () => this.apply(prepared, index));
  }

  /**
   * Admits, applies and undoes a transaction that is not a claim, a report, a proof, evidence or IBC.
   * @returns its result, and the price of its growth, whether or not it could pay that
   * @throws as `admit` and `applyGuarded`
   */
  tryOut(prepared: PreparedTransaction): { code: number; growthPrice: bigint } {
    this.admit(prepared, false);
    const { code } = this.#state.undoLog.tentatively(() => this.applyGuarded(prepared, 0));
    return { code, growthPrice: this.#growthPrice };
  }

  /** Applies and undoes the messages of a referendum, as if it had passed. @throws their errors, QUORUM_AT_RISK */
  tryOutReferendum(execution: MessageReferendumExecute): void {
    const state = this.#state;
    const run = () => mapMessages(execution.messages, (message) => applyGovernanceMessage(state, message));
    state.undoLog.tentatively(() => this.#protect(execution, run));
  }

  #protect<T>(message: Message, apply: () => T): T {
    return canChangePowers(message) ? this.guard.protect(message, apply) : apply();
  }

  /**
   * Applies an admitted transaction. The fee is charged first and is kept even if the message fails.
   * @param index its position in the block
   */
  apply(prepared: PreparedTransaction, index: number): ReceiptRow {
    const { message, validUntilHeight } = prepared.transaction;
    this.#state.accounts.attributeTo(index, message.type);
    this.#growthPrice = 0n;
    if (prepared.payer !== null) {
      const fee = feeOf(this.#state.rules, prepared);
      this.#state.accounts.add(prepared.sender, -fee, { reason: 'fee' });
      this.collectFees(fee);
      if (isUnbound(prepared)) this.budget.take(ENTRY_BYTES);
    }
    this.#ibcBytes += ibcBytesOf(prepared);
    const { code, message: error } = this.#attempt(prepared);
    return {
      hash: prepared.hash,
      replayKey: prepared.replayKey,
      validUntilHeight,
      code,
      error,
      signer: prepared.payer ?? new Uint8Array(),
      recipient: recipientOf(message),
      messageType: message.type,
    };
  }

  #attempt(prepared: PreparedTransaction): { code: number; message: string } {
    const isMetered = this.#state.rules.space !== null && !isExemptFromGrowth(prepared, this.#state);
    try {
      return { code: RESULT_OK, message: isMetered ? this.#executeMetered(prepared) : this.#execute(prepared) };
    } catch (error) {
      return toResult(error, this.#state.rules.token);
    }
  }

  /** Returns the text of the receipt. */
  #execute(prepared: PreparedTransaction): string {
    if (prepared.claim === null) return formatCreated(runMessage(this.#state, prepared.transaction.message));
    invariant(this.#submission, 'a claim, report or proof is admitted before it is applied');
    applySubmission(this.#state, prepared, this.#submission);
    return '';
  }

  /** Executes and charges for growth, or undoes. @throws STATE_FULL, MAX_FEE_EXCEEDED, INSUFFICIENT_FUNDS */
  #executeMetered(prepared: PreparedTransaction): string {
    const { undoLog } = this.#state;
    return undoLog.atomically(() => {
      const text = this.#execute(prepared);
      const bytes = undoLog.growth;
      if (bytes <= 0) return text;
      const price = this.budget.quote(bytes);
      this.#growthPrice = price;
      this.#requireMaxFee(prepared, price);
      this.#payForGrowth(prepared.payer!, price);
      this.budget.take(bytes);
      return text;
    });
  }

  #requireMaxFee(prepared: PreparedTransaction, growthPrice: bigint): void {
    const error = maxFeeError(prepared, this.#state.rules, growthPrice);
    if (error !== null) throw error;
  }

  /**
   * Ends the block: pays the proposer and the DAO, settles due reports and claims, releases the treasury's rewards,
   * ends referenda, pays out due stakes, unstakes actors that have been paused too long, and changes the voting rules
   * and the epoch.
   * @throws CodedError TX_SERVICE_URL_INVALID
   */
  end(proposer: Uint8Array): LedgerChanges {
    const { accounts, pools, validators, relays, groups } = this.#state;
    accounts.attributeTo(NO_TRANSACTION);
    distributeFees(this.#state, proposer, this.#paidForGrowth);
    // Every network has relays from protocol version 2 on.
    if (relays !== null) {
      payFromRewardPool(this.#state, relays, proposer);
      settleDue(this.#state, relays);
      fundRewardPool(this.#state, this.#elapsedMs);
    }
    endReferenda(this.#state);
    payOutStakes(this.#state);
    unstakeLongPaused(this.#state);
    applyVotingChange(this.#state);
    const decided = validators.changes();
    const relayed = relays?.changes() ?? { actors: [], removedActors: [], values: [] };
    const actors = [...decided.actors, ...relayed.actors];
    for (const actor of actors) requireStorable(actor);
    const ibc = [...(this.#state.ibc?.changes() ?? []), ...(this.#state.checkpoints?.changes() ?? [])];
    const changedPools = this.#pools.changes();
    // A node could not store a negative balance either, so this check halts no chain that would otherwise continue.
    for (const { amount } of changedPools) invariant(amount >= 0n, 'no pool is overdrawn');
    invariant(pools.get(FEES) === 0n, 'a block distributes all its fees');
    return {
      pools: changedPools,
      actors,
      removedActors: [...decided.removedActors, ...relayed.removedActors],
      values: [
        ...relayed.values,
        ...groups.groups.changes(),
        ...groups.proposals.changes(),
        ...paramChanges(this.#state),
        ...this.#state.stakes.changes(),
        ...epochChanges(this.#state),
      ],
      ...(ibc.length > 0 && { ibc }),
    };
  }
}

/** @returns the IDs that the message created */
function runMessage(state: BlockState, message: Message): string[] {
  if (needsIbc(message)) return applyIbcMessage(state, message);
  if (isMemberMessage(message)) return applyMemberMessage(state, message, (proposed) => runMessage(state, proposed));
  const handle = HANDLERS[message.type as keyof typeof HANDLERS] as Handler<Message>;
  return handle(state, message) ?? [];
}

/** The receipt names every payee, which puts the batch into their histories. */
function runBatch(state: BlockState, batch: MessageBatch): string[] {
  state.undoLog.atomically(() => mapMessages(batch.messages, (message) => runMessage(state, message)));
  return paidRecipientsOf(batch).map(payeeId);
}

/** It may return IDs for the receipt. If it throws, it has changed nothing, and the code becomes the result. */
type Handler<M> = ((state: BlockState, message: M) => string[]) | ((state: BlockState, message: M) => void);

/** The message handlers, apart from those of claims, IBC and proposals. */
const HANDLERS: {
  readonly [T in Exclude<
    Message,
    Submission | IbcTransactionMessage | MemberMessage | MessageGroupUpdate
  >['type']]: Handler<Extract<Message, { type: T }>>;
} = {
  'utility.MessageSend': send,
  'utility.MessageStake': stake,
  'utility.MessageEditStake': editStake,
  'utility.MessageUnstake': unstake,
  'utility.MessagePause': pause,
  'utility.MessageUnpause': unpause,
  'utility.MessageDelegate': delegate,
  'utility.MessageUndelegate': undelegate,
  'utility.MessageService': putService,
  'utility.MessageRevenueShare': setRevenueShares,
  'utility.MessageDoubleSign': slash,
  'utility.MessageFalseCheckpoint': slash,
  'utility.MessageChangeParameter': applyGovernanceMessage,
  'utility.MessageOwners': applyGovernanceMessage,
  'utility.MessageUpgrade': applyGovernanceMessage,
  'utility.MessageFeature': applyGovernanceMessage,
  'utility.MessageDaoTreasury': applyGovernanceMessage,
  'utility.MessageRateLimit': applyGovernanceMessage,
  'utility.MessageGroupCreate': createGroup,
  ...DELEGATION_HANDLERS,
  ...REFERENDUM_HANDLERS,
  'utility.MessageBatch': runBatch,
};

function isUnbound({ transaction }: PreparedTransaction): boolean {
  return transaction.validUntilHeight === 0n;
}

/** @throws INSUFFICIENT_FUNDS */
function send({ accounts }: BlockState, { from, to, amount }: MessageSend): void {
  const payer = toHex(from);
  if (accounts.get(payer) < amount) {
    throw new CodedError(
      'INSUFFICIENT_FUNDS',
      'the fee was paid, but the remaining balance does not cover the amount',
      { address: payer },
    );
  }
  accounts.add(payer, -amount, { reason: 'transfer', counterparty: toHex(to) });
  accounts.add(toHex(to), amount, { reason: 'transfer', counterparty: payer });
}

/**
 * Checks the block's result and not its messages: a stake that fails, or whose URL is replaced in the same block,
 * writes no such row, so existing chains may contain one.
 * @throws CodedError TX_SERVICE_URL_INVALID
 */
function requireStorable({ address, serviceUrl }: Actor): void {
  if (isStorableText(serviceUrl)) return;
  const actor = toHex(address);
  throw new CodedError('TX_SERVICE_URL_INVALID', `The service URL of ${actor} contains a NUL character.`, { actor });
}

/**
 * The uPOKT that a transaction costs its sender, from its bytes alone. An EditStake counts only its fee, because
 * the increase depends on the state.
 */
export function costOf(prepared: PreparedTransaction, rules: LedgerRules): bigint {
  return feeOf(rules, prepared) + spentBy(prepared.transaction.message);
}
