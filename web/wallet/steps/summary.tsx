import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import type { Entry } from '../../components/properties.tsx';
import { Address, Amount } from '../../components/values.tsx';

export const amountOf = (value: bigint | 'all') => (value === 'all' ? 'all' : <Amount value={String(value)} />);
const addressOf = (bytes: Uint8Array) => <Address value={toHex(bytes)} isWhole />;

/** A message of the page, with the labels of the text that the wallet shows. */
export function summarize(message: Message): (Entry | false)[] {
  switch (message.type) {
    case 'utility.MessageSend':
      return [
        ['Pay', amountOf(message.amount)],
        ['To', addressOf(message.to)],
      ];
    case 'utility.MessageStakeDelegate':
      return [
        ['Delegate', amountOf(message.amount)],
        ['Validator', addressOf(message.validator)],
      ];
    case 'utility.MessageStakeUndelegate':
      return [
        ['Undelegate', amountOf(message.amount)],
        ['Validator', addressOf(message.validator)],
      ];
    case 'utility.MessageStakeRedelegate':
      return [
        ['Redelegate', amountOf(message.amount)],
        ['From', addressOf(message.validator)],
        ['To', addressOf(message.destination)],
      ];
    case 'utility.MessageStakeWithdraw':
      return [
        ['Withdraw for', addressOf(message.delegator)],
        ['Validator', addressOf(message.validator)],
      ];
    case 'utility.MessageReferendumVote':
      return [
        ['Vote', `${message.option} on referendum ${message.id}`],
        !!message.validator && ['As validator', addressOf(message.validator)],
      ];
    default:
      return [];
  }
}
