import { feeParam } from './message-codecs.ts';
import { isMeteredBySize, type Message } from './messages.ts';

export const IBC_BYTE_FEE_PARAM = 'ibc_fee_per_byte';

/**
 * The fee of a transaction in uPOKT. IBC transactions also pay for their size, and a MessageIbc pays for each message in it.
 * @param bytes the length of the signed transaction
 * @param params the network's parameters, or at least its fees
 */
export function transactionFee(message: Message, bytes: number, params: ReadonlyMap<string, bigint | string>): bigint {
  const price = (name: string | null): bigint => BigInt(params.get(name ?? '') ?? 0n);
  const fee = price(feeParam(message));
  if (!isMeteredBySize(message)) return fee;
  const count = message.type === 'utility.MessageIbc' ? message.messages.length : 1;
  return fee * BigInt(count) + price(IBC_BYTE_FEE_PARAM) * BigInt(bytes);
}
