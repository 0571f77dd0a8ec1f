import { executableBy } from './group-messages.ts';
import { encodeMessage, feeParam } from './message-codecs.ts';
import { isMeteredBySize, type Message } from './messages.ts';

export const IBC_BYTE_FEE_PARAM = 'ibc_fee_per_byte';
/** A proposal stays in the state, so its fee is due for every started step of this size: that of an account. */
const PROPOSAL_FEE_BYTES = 256;

/**
 * The fee of a transaction in uPOKT. IBC transactions also pay for their size, and a MessageIbc pays for each message in it.
 * A member's message that may execute a proposal also pays the fee of the proposed message, whether or not that runs or succeeds.
 * @param bytes the length of the signed transaction
 * @param params the network's parameters, or at least its fees
 */
export function transactionFee(message: Message, bytes: number, params: ReadonlyMap<string, bigint | string>): bigint {
  const price = (name: string | null): bigint => BigInt(params.get(name ?? '') ?? 0n);
  const fee = price(feeParam(message));
  const proposed = executableBy(message);
  if (proposed !== null) {
    const stored = message.type === 'utility.MessageGroupPropose' ? encodeMessage(proposed).length : 1;
    return fee * BigInt(Math.ceil(stored / PROPOSAL_FEE_BYTES)) + transactionFee(proposed, bytes, params);
  }
  if (!isMeteredBySize(message)) return fee;
  const count = message.type === 'utility.MessageIbc' ? message.messages.length : 1;
  return fee * BigInt(count) + price(IBC_BYTE_FEE_PARAM) * BigInt(bytes);
}
