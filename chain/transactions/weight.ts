import { messageWeight } from './message-codecs.ts';
import { effectiveMessage } from './message-kinds.ts';
import { isMeteredBySize } from './messages.ts';
import type { UnsignedTransaction } from './transaction.ts';

/** The work between two turns of an event loop: 20 to 60 ms. */
export const STEP_WEIGHT = 1_000;

/** A transfer's part of a block of the default size. Every plain transfer is shorter than twice this. */
const BYTES_PER_UNIT = 400;
/** A client update consists of signatures and keys, and a packet is escaped and hashed. */
const IBC_BYTES_PER_UNIT = 100;
/** A text is rendered, and its signature is verified outside a batch. */
const TEXT_WEIGHT = 8;

/** The work of a transaction, in transfers. @param bytes the length of the signed transaction */
export function transactionWeight({ message, signsText }: UnsignedTransaction, bytes: number): number {
  const unitBytes = isMeteredBySize(effectiveMessage(message)) ? IBC_BYTES_PER_UNIT : BYTES_PER_UNIT;
  return Math.max(messageWeight(message), Math.floor(bytes / unitBytes)) + (signsText ? TEXT_WEIGHT : 0);
}

/** What transactions count as until they are decoded. @param bytes their total length */
export function encodedWeight(count: number, bytes: number): number {
  return Math.max(count, Math.floor(bytes / BYTES_PER_UNIT));
}
