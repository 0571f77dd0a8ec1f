import { equalRanges } from '../../../../../wasm/slices.ts';
import { nullIfInvalid } from '../../../chain/encoding/invalid-data.ts';
import { MAX_TRANSACTION_BYTES } from '../../../chain/encoding/sizes.ts';
import { needsIbc } from '../../../chain/transactions/messages.ts';
import { decodeTransaction } from '../../../chain/transactions/transaction.ts';

const SEND_URL = new TextEncoder().encode('type.googleapis.com/utility.MessageSend');
/** The type URL follows two tags and two lengths. The message of a Send with a denom has a length of two bytes. */
const LONG_SEND_URL_AT = 5;

export function gossipTopic(networkId: string): string {
  return `potoroo/tx/${networkId}/1`;
}

/** Releases without IBC do not subscribe to it. */
export function ibcGossipTopic(networkId: string): string {
  return `potoroo/tx-ibc/${networkId}/1`;
}

/**
 * True if a release without IBC would penalize the peer that sent it the transaction at `list[start..end)`: one above its
 * size limit, or a Send with a field that it does not know. It ignores unknown message types.
 */
export function needsIbcTopic(list: Uint8Array, start: number, end: number): boolean {
  if (end - start > MAX_TRANSACTION_BYTES) return true;
  if (list[start + 1]! < 0x80 || !equalRanges(list, start + LONG_SEND_URL_AT, SEND_URL, 0, SEND_URL.length))
    return false;
  const transaction = nullIfInvalid(() => decodeTransaction(list.subarray(start, end)));
  return transaction !== null && needsIbc(transaction.message);
}
