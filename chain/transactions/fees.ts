import { DEFAULT_ADDRESS_PREFIX, toBech32 } from '../encoding/address-text.ts';
import { toHex } from '../encoding/hex.ts';
import { encodeTransferData } from '../ibc/packet.ts';
import { encodeMessage, feeParam } from './message-codecs.ts';
import { executableBy, isEvidence, isSubmission, messageCount } from './message-kinds.ts';
import { isMeteredBySize, isReportOrProof, type Message } from './messages.ts';

export const IBC_BYTE_FEE_PARAM = 'ibc_fee_per_byte';
/** From protocol version 4 on. A network that has it also has the other fee rules of that version. */
const BYTE_FEE_PARAM = 'message_byte_fee';
/** The size that a message's own fee covers. Every transfer and stake of an ordinary size fits. */
const COVERED_BYTES = 1_024;
/** A client update of this size has up to 16 signatures to verify. */
const IBC_MESSAGE_BYTES = 2_048;
/** A proposal stays in the state, so its fee is due for every started step of this size: that of an account. */
const PROPOSAL_FEE_BYTES = 256;

type FeeParams = ReadonlyMap<string, bigint | string>;

/**
 * The fee of a transaction in uPOKT, apart from the growth of the state. IBC transactions also pay for their size, and
 * a MessageIbc pays for each message in it. A member's message that may execute a proposal also pays the fee of the
 * proposed message, whether or not that runs or succeeds. A batch pays the fees of its messages.
 * @param bytes the length of the signed transaction
 * @param params the network's parameters, or at least its fees
 */
export function transactionFee(message: Message, bytes: number, params: FeeParams): bigint {
  // Proofs and evidence are valid or in no block, so nobody can pad them. A MessageIbc has its own rule.
  const isExempt = isSubmission(message) || isEvidence(message) || message.type === 'utility.MessageIbc';
  const extraBytes = isExempt ? 0 : Math.max(0, bytes - COVERED_BYTES * messageCount(message));
  return messageFee(message, bytes, params) + BigInt(params.get(BYTE_FEE_PARAM) ?? 0n) * BigInt(extraBytes);
}

/**
 * The fees of a claim or report, and of its proof. From protocol version 4 on the first includes the second, so that
 * neither an empty account nor a rise of the fee can keep a proof out and get its author fined.
 */
export function submissionFees(kind: 'claim' | 'report', params: FeeParams): { submission: bigint; proof: bigint } {
  const submission = BigInt(params.get(`message_${kind}_fee`) ?? 0n);
  const proof = BigInt(params.get(kind === 'claim' ? 'message_proof_fee' : 'message_report_proof_fee') ?? 0n);
  return params.has(BYTE_FEE_PARAM) ? { submission: submission + proof, proof: 0n } : { submission, proof };
}

function messageFee(message: Message, bytes: number, params: FeeParams): bigint {
  if (isSubmission(message)) {
    const { submission, proof } = submissionFees(isReportOrProof(message) ? 'report' : 'claim', params);
    return message.type === 'utility.MessageClaim' || message.type === 'utility.MessageReport' ? submission : proof;
  }
  if (message.type === 'utility.MessageBatch') {
    return message.messages.reduce((sum, inner) => sum + messageFee(inner, bytes, params), 0n);
  }
  const price = (name: string | null): bigint => BigInt(params.get(name ?? '') ?? 0n);
  const fee = price(feeParam(message));
  const proposed = executableBy(message);
  if (proposed !== null) {
    const stored = message.type === 'utility.MessageGroupPropose' ? encodeMessage(proposed).length : 1;
    return fee * BigInt(Math.ceil(stored / PROPOSAL_FEE_BYTES)) + messageFee(proposed, bytes, params);
  }
  if (!isMeteredBySize(message)) return fee;
  const hasSizeRules = params.has(BYTE_FEE_PARAM);
  if (message.type === 'utility.MessageIbc') {
    const count = Math.max(message.messages.length, hasSizeRules ? Math.ceil(bytes / IBC_MESSAGE_BYTES) : 0);
    return fee * BigInt(count) + price(IBC_BYTE_FEE_PARAM) * BigInt(bytes);
  }
  // JSON writes a control character as six bytes. The fee cannot depend on the state, so a voucher counts by its name,
  // and the sender with the default prefix.
  const sender = toBech32(toHex(message.from), DEFAULT_ADDRESS_PREFIX);
  const packetBytes = hasSizeRules ? encodeTransferData({ ...message, sender }).length : 0;
  return fee + price(IBC_BYTE_FEE_PARAM) * BigInt(bytes + packetBytes);
}
