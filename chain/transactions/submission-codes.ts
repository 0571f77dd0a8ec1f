/** The result codes of a submission that clients act on. The ledger defines the others. */

export const RESULT_OK = 0;
/** The mempool already has the transaction. */
export const RESULT_DUPLICATE = 35;
export const RESULT_COMMITTED = 95;
export const RESULT_EXPIRED = 202;
export const RESULT_TOO_FAR = 203;
export const RESULT_MEMPOOL_FULL = 212;
/** For a claim, report or proof: the mempool has another transaction for the same seat. */
export const RESULT_SENDER_LIMIT = 213;
export const RESULT_MAX_FEE_EXCEEDED = 331;

/** True if the node has stored the transaction, now or earlier. */
export function isAccepted(code: number): boolean {
  return code === RESULT_OK || code === RESULT_DUPLICATE || code === RESULT_COMMITTED;
}
