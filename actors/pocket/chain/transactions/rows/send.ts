import { formatAmount } from '../../encoding/amounts.ts';
import { toHex } from '../../encoding/hex.ts';
import { MessageSendSchema } from '../../gen/message_pb.ts';
import { SEND_FEE_PARAM } from '../messages.ts';
import { checkAddress, checkAmount, readAmount, row, upokt } from './row.ts';

export const SEND_ROW = row('utility.MessageSend', MessageSendSchema, {
  kind: 'send',
  requires: 'nothing',
  signer: ({ from }) => from,
  reads: ({ to }) => ({ accounts: [to] }),
  amount: ({ amount }) => amount,
  spends: ({ amount }) => amount,
  fee: () => SEND_FEE_PARAM,
  recipient: ({ to }) => to,
  payees: ({ to }) => [to],
  weight: () => 1,
  json: ({ from, to, amount }) => ({ from_addr: toHex(from), to_addr: toHex(to), ...upokt(amount) }),
  wire: ({ from, to, amount }) => ({ fromAddress: from, toAddress: to, amount: formatAmount(amount) }),
  read: ({ fromAddress, toAddress, amount }) => ({ from: fromAddress, to: toAddress, amount: readAmount(amount) }),
  check(message) {
    checkAddress('from', message.from);
    checkAddress('to', message.to);
    checkAmount(message.amount);
  },
});
