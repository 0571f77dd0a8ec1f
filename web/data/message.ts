import type { CommittedTx } from '../../actors/pocket/api/routes/transactions/transactions.ts';
import type { TypedMessageJson } from '../../actors/pocket/chain/transactions/message-codecs.ts';

interface Tokens {
  readonly amount: string;
  readonly denom: string;
  /** The account that sends them. Absent for a stake and for the treasury. */
  readonly from_addr?: string;
}

export function messageOf({ message_type, tx }: CommittedTx): TypedMessageJson {
  return { type: message_type, fields: tx.txMsg.message } as TypedMessageJson;
}

/** The tokens that a message moves or stakes. */
export function tokensOf({ type, fields }: TypedMessageJson): Tokens | null {
  if (type === 'utility.MessageVoucherSend') return { ...fields.voucher, from_addr: fields.from_addr };
  return (fields as Partial<Tokens>).amount === undefined ? null : (fields as Tokens);
}

/**
 * The amount that a list shows for a transaction. Of a batch, an account sees only its own part.
 * @param account the one whose list it is. What it sent or received gets a sign
 */
export function movedBy(transaction: CommittedTx, account?: string): (Tokens & { sign: '+' | '-' | '' }) | null {
  const { payments = [], result_code } = transaction;
  if (payments.length === 0) {
    const tokens = tokensOf(executedBy(transaction) ?? messageOf(transaction));
    const isSent = result_code === 0 && account !== undefined && tokens?.from_addr === account;
    return tokens && { ...tokens, sign: isSent ? '-' : '' };
  }
  // The payments of one transaction have one payer and one denomination.
  const { from, denom } = payments[0]!;
  const own = payments.filter(({ to }) => (from === account) !== (to === account));
  const amount = String((own.length > 0 ? own : payments).reduce((sum, one) => sum + BigInt(one.amount), 0n));
  return { amount, denom, sign: own.length === 0 ? '' : from === account ? '-' : '+' };
}

/** The validator that a delegation's tokens go to or leave, or the delegator that a withdrawal pays. Otherwise empty. */
export function stakeRecipientOf(transaction: CommittedTx): string {
  const { type, fields } = executedBy(transaction) ?? messageOf(transaction);
  if (type === 'utility.MessageStakeRedelegate') return fields.destination;
  if (type === 'utility.MessageStakeWithdraw') return fields.delegator;
  return type === 'utility.MessageStakeDelegate' || type === 'utility.MessageStakeUndelegate' ? fields.validator : '';
}

/** The group's message that a member's transaction has executed, if any. */
function executedBy(transaction: CommittedTx): TypedMessageJson | null {
  const { type, fields } = messageOf(transaction);
  const canExecute =
    type === 'utility.MessageGroupPropose' ||
    type === 'utility.MessageGroupApprove' ||
    type === 'utility.MessageGroupExecute';
  if (!canExecute || !transaction.created?.some((id) => id.startsWith('execution-'))) return null;
  return { type: fields.message_type, fields: fields.message } as TypedMessageJson;
}
