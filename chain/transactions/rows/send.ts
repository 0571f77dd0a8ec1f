import { formatAmount } from '../../encoding/amounts.ts';
import { toHex } from '../../encoding/hex.ts';
import { MessageSendSchema } from '../../gen/message_pb.ts';
import { checkAddress, checkAmount, keepsPowers, readAmount, rowsOf, upokt } from './row.ts';

/** Moves uPOKT. */
export interface MessageSend {
  type: 'utility.MessageSend';
  /** 20 bytes. */
  from: Uint8Array;
  /** 20 bytes. */
  to: Uint8Array;
  /** uPOKT, at least 1. */
  amount: bigint;
}

export const SEND_FEE_PARAM = 'message_send_fee';

const row = rowsOf<MessageSend>();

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
  powerChanges: keepsPowers,
  growth: 'account',
  canFreeState: false,
  isSelfFunded: true,
  json: ({ from, to, amount }) => ({ from_addr: toHex(from), to_addr: toHex(to), ...upokt(amount) }),
  wire: ({ from, to, amount }) => ({ fromAddress: from, toAddress: to, amount: formatAmount(amount) }),
  read: ({ fromAddress, toAddress, amount }) => ({ from: fromAddress, to: toAddress, amount: readAmount(amount) }),
  check(message) {
    checkAddress('from', message.from);
    checkAddress('to', message.to);
    checkAmount(message.amount);
  },
});
