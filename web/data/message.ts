import type { CommittedTx } from '../../actors/pocket/api/routes/transactions.ts';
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
  switch (type) {
    case 'utility.MessageSend':
    case 'utility.MessageTransfer':
    case 'utility.MessageStake':
    case 'utility.MessageEditStake':
    case 'utility.MessageDaoTreasury':
      return fields;
    case 'utility.MessageVoucherSend':
      return { ...fields.voucher, from_addr: fields.from_addr };
    default:
      return null;
  }
}

/** The group's message that a member's transaction has executed, if any. */
export function executedBy(transaction: CommittedTx): TypedMessageJson | null {
  const { type, fields } = messageOf(transaction);
  const canExecute =
    type === 'utility.MessageGroupPropose' ||
    type === 'utility.MessageGroupApprove' ||
    type === 'utility.MessageGroupExecute';
  if (!canExecute || !transaction.created?.some((id) => id.startsWith('execution-'))) return null;
  return { type: fields.message_type, fields: fields.message } as TypedMessageJson;
}
