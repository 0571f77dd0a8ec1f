/**
 * A transaction's trace ID is derived from its hash, so it can be traced on every node from the transaction alone.
 * @param hash hex
 */
export function transactionTrace(hash: string): string {
  return hash.slice(0, 32);
}
