import { withChanges } from '#chain/activation/activation.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { MAX_OPEN_REFERENDA, type Referendum, requiredDeposit } from '#chain/state/referenda/referendum.ts';
import { encodeMessage, paidRecipientsOf } from '#chain/transactions/message-codecs.ts';
import type {
  GovernanceMessage,
  MessageReferendumExecute,
  MessageReferendumSubmit,
  MessageReferendumVote,
} from '#chain/transactions/messages.ts';
import { payeeId } from '#chain/transactions/receipts.ts';
import { mapMessages } from '#chain/transactions/rows/nested.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import { requireOutput, STAKE_POOL } from '../delegation/validators.ts';
import { bondVote, withCountedShares, withVote } from '../delegation/vote-counts.ts';
import { applyGovernanceMessage, checkAuthority } from '../governance/messages.ts';
import { payIntoPool } from '../staking.ts';

export const REFERENDUM_HANDLERS = {
  'utility.MessageReferendumSubmit': submitReferendum,
  'utility.MessageReferendumVote': castVote,
  'utility.MessageReferendumExecute': executeReferendum,
};

/** @throws REFERENDA_FULL, DEPOSIT_TOO_LOW, INSUFFICIENT_FUNDS, and as checkAuthority */
function submitReferendum(
  state: BlockState,
  { signer, title, messages, maxDeposit }: MessageReferendumSubmit,
): string[] {
  const { referenda } = state.stakes;
  const { lastId, open } = referenda.index;
  const term = (name: string): bigint => integerParam(state.rules.params, name);
  const params = withChanges(state.rules.params, state.changedParams);
  mapMessages(messages, (message) => checkAuthority(message, params));
  if (open.length >= MAX_OPEN_REFERENDA) {
    throw new CodedError('REFERENDA_FULL', `${open.length} referenda are open. Retry after one has ended.`);
  }
  const deposit = requiredDeposit(term('referendum_deposit'), open.length);
  if (deposit > maxDeposit) {
    const text = `The deposit is now ${deposit} uPOKT, but max_deposit is ${maxDeposit}. It doubles with each open referendum.`;
    throw new CodedError('DEPOSIT_TOO_LOW', text, { deposit });
  }
  const id = lastId + 1n;
  payIntoPool(state, STAKE_POOL, signer, deposit, { reason: 'deposit', detail: String(id) });
  referenda.put({
    kind: 'referendum',
    id,
    height: state.height,
    blocks: term('referendum_blocks'),
    delayBlocks: term('referendum_delay_blocks'),
    submitter: signer,
    deposit,
    title,
    messages: messages.map((message) => ({ type: message.type, value: encodeMessage(message) })),
    quorum: Number(term('referendum_quorum')),
    threshold: Number(term('referendum_threshold')),
    result: null,
  });
  return [`referendum-${id}`];
}

/** @throws REFERENDUM_UNKNOWN, VOTING_CLOSED, DELEGATION_UNKNOWN, ACTOR_UNKNOWN, TX_SIGNER_INVALID */
function castVote(state: BlockState, message: MessageReferendumVote): void {
  const { id, option, validator, signer } = message;
  const { referenda } = state.stakes;
  const last = referenda.heightsOf(id)[validator ? 'validatorEnd' : 'end'];
  if (state.height > last) {
    throw refuse(
      'VOTING_CLOSED',
      id,
      `took the votes of ${validator ? 'validators' : 'delegators'} up to height ${last}`,
    );
  }
  if (validator) voteAsValidator(state, validator, message);
  else voteAsDelegator(state, message);
  const parties = { voter: toHex(signer), validator: validator ? toHex(validator) : '' };
  referenda.record({ kind: 'vote', id, index: state.accounts.transactionIndex, ...parties, option });
}

function voteAsValidator(
  state: BlockState,
  validator: Uint8Array,
  { id, option, signer }: MessageReferendumVote,
): void {
  requireOutput(state, validator, signer);
  const bond = state.stakes.bond(validator);
  const votes = withVote(bond.votes, { ...bondVote(bond, id), option });
  // This may create the bond. The limit on validators bounds that.
  state.undoLog.exempt(() => state.stakes.putBond({ ...bond, votes }));
}

function voteAsDelegator({ stakes }: BlockState, { id, option, signer }: MessageReferendumVote): void {
  const delegator = stakes.delegator(signer);
  if (delegator.positions.length === 0) {
    throw new CodedError(
      'DELEGATION_UNKNOWN',
      `${toHex(signer)} has no delegation to vote with. To vote for a validator, name it.`,
    );
  }
  const earlier = delegator.votes.filter((vote) => vote.id === id);
  for (const { validator, shares } of delegator.positions) {
    const withdrawn = withCountedShares(stakes.bond(validator), earlier, -shares);
    stakes.putBond(withCountedShares(withdrawn, [{ id, option }], shares));
  }
  stakes.putDelegator({ ...delegator, votes: withVote(delegator.votes, { id, option }) });
}

/** @throws REFERENDUM_UNKNOWN, REFERENDUM_NOT_EXECUTABLE, PROPOSAL_MISMATCH, and the errors of its messages */
function executeReferendum(state: BlockState, execution: MessageReferendumExecute): string[] {
  const { id, messages } = execution;
  const { undoLog } = state;
  const { referenda } = state.stakes;
  const { executable } = referenda.heightsOf(id);
  if (!hasMessages(referenda.get(id), messages))
    throw refuse('PROPOSAL_MISMATCH', id, 'has other messages than those that were signed');
  if (state.height < executable)
    throw refuse('REFERENDUM_NOT_EXECUTABLE', id, `cannot be executed before height ${executable}`);
  // Anyone could otherwise fill a block with attempts that each run 16 governance messages for one fee.
  if (referenda.failed.has(id))
    throw refuse('REFERENDUM_NOT_EXECUTABLE', id, 'has already failed in this block. Retry in a later one');
  try {
    undoLog.atomically(() => undoLog.exempt(() => mapMessages(messages, (one) => applyGovernanceMessage(state, one))));
  } catch (error) {
    referenda.failed.add(id);
    throw error;
  }
  referenda.remove(id);
  referenda.record({ kind: 'execution', id, index: state.accounts.transactionIndex });
  return paidRecipientsOf(execution).map(payeeId);
}

function hasMessages({ messages }: Referendum, signed: readonly GovernanceMessage[]): boolean {
  return (
    messages.length === signed.length &&
    messages.every(({ type, value }, at) => type === signed[at]!.type && equalBytes(value, encodeMessage(signed[at]!)))
  );
}

function refuse(code: string, id: bigint, reason: string): CodedError {
  return new CodedError(code, `Referendum ${id} ${reason}.`, { referendum: id });
}
