import { formatAmount } from '../encoding/amounts.ts';
import { isUint64 } from '../encoding/canonical.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '../encoding/sizes.ts';
import { MessageIbcSchema, MessageTransferSchema, MessageVoucherSendSchema } from '../gen/ibc/transfer_pb.ts';
import { checkIbcMessageForm, checkId, ensureForm } from '../ibc/message-form.ts';
import { packIbcMessage, unpackIbcMessage } from '../ibc/messages.ts';
import { NATIVE_DENOM, VOUCHER_DENOM } from '../ibc/packet.ts';
import { checkAddress, checkAmount, codec, readAmount } from './codec.ts';
import { MAX_IBC_MESSAGES, type MessageIbc, type MessageTransfer, type MessageVoucherSend } from './ibc-messages.ts';

/** ibc-go's limit. */
const MAX_RECEIVER_BYTES = 2_048;
/** Half of a transaction. */
const MAX_MEMO_BYTES = 8_192;

const ibc = codec<MessageIbc, typeof MessageIbcSchema>('utility.MessageIbc', MessageIbcSchema, {
  limits: { maxBytes: MAX_IBC_TRANSACTION_BYTES, mustBeSparse: true },
  wire: ({ messages, signer }) => ({ messages: messages.map(packIbcMessage), signer }),
  read({ messages, signer }) {
    checkCount(messages);
    return { messages: messages.map(unpackIbcMessage), signer };
  },
  check({ messages, signer }) {
    checkAddress('signer', signer);
    checkCount(messages);
    for (const message of messages) checkIbcMessageForm(message);
  },
});

const transfer = codec<MessageTransfer, typeof MessageTransferSchema>(
  'utility.MessageTransfer',
  MessageTransferSchema,
  {
    wire: ({ type: _, amount, ...fields }) => ({ ...fields, amount: formatAmount(amount) }),
    read: ({ from, channel, denom, amount, receiver, timeoutNs, memo }) => ({
      ...{ from, channel, denom, receiver, timeoutNs, memo },
      amount: readAmount(amount),
    }),
    check({ from, channel, denom, amount, receiver, timeoutNs, memo }) {
      checkAddress('from', from);
      checkId('channel', channel);
      if (denom !== NATIVE_DENOM) checkVoucher(denom);
      checkAmount(amount);
      const receiverFits = receiver !== '' && utf8Length(receiver) <= MAX_RECEIVER_BYTES;
      ensureForm(receiverFits, `the receiver must have 1 to ${MAX_RECEIVER_BYTES} bytes`);
      ensureForm(utf8Length(memo) <= MAX_MEMO_BYTES, `the memo can have at most ${MAX_MEMO_BYTES} bytes`);
      ensureForm(timeoutNs > 0n && isUint64(timeoutNs), 'the timeout must be from 1 to 2^64 - 1 nanoseconds');
    },
  },
);

const voucherSend = codec<MessageVoucherSend, typeof MessageVoucherSendSchema>(
  'utility.MessageVoucherSend',
  MessageVoucherSendSchema,
  {
    wire: ({ from, to, denom, amount }) => ({ from, to, denom, amount: formatAmount(amount) }),
    read: ({ from, to, denom, amount }) => ({ from, to, denom, amount: readAmount(amount) }),
    check({ from, to, denom, amount }) {
      checkAddress('from', from);
      checkAddress('to', to);
      checkVoucher(denom);
      checkAmount(amount);
    },
  },
);

export const IBC_CODECS = {
  'utility.MessageIbc': ibc,
  'utility.MessageTransfer': transfer,
  'utility.MessageVoucherSend': voucherSend,
};

function checkVoucher(denom: string): void {
  ensureForm(VOUCHER_DENOM.test(denom), 'the denom of a voucher must be ibc/ and 64 upper-case hex digits');
}

function checkCount({ length }: readonly unknown[]): void {
  ensureForm(length > 0 && length <= MAX_IBC_MESSAGES, `a MessageIbc must carry 1 to ${MAX_IBC_MESSAGES} messages`);
}

function utf8Length(text: string): number {
  return new TextEncoder().encode(text).length;
}
