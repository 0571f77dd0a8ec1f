import type { StoredTransaction } from '#sdk/client/transactions/pending.ts';

/** The signed transaction whose outcome the holder has not seen. All tabs share it, and it outlasts a reload. */

const keyOf = (networkId: string): string => `potoroo sends ${networkId}`;

export function readOutbox(networkId: string): StoredTransaction | null {
  try {
    return JSON.parse(localStorage.getItem(keyOf(networkId)) ?? 'null') as StoredTransaction | null;
  } catch {
    // A browser that blocks storage also fails in `writeOutbox`, so it has sent nothing.
    return null;
  }
}

export function requireEmptyOutbox(networkId: string): void {
  if (readOutbox(networkId) === null) return;
  throw new Error('This was not sent, because another tab has sent a transaction. Reopen the wallet to see it.');
}

/** @throws if the transaction is not stored. It must not be sent then */
export function writeOutbox(networkId: string, transaction: StoredTransaction): void {
  requireEmptyOutbox(networkId);
  try {
    localStorage.setItem(keyOf(networkId), JSON.stringify(transaction));
  } catch (cause) {
    throw new Error('Nothing was sent, because the browser cannot store it. Allow this site to store data.', { cause });
  }
}

/** Another tab may have stored a later transaction, which stays. */
export function clearOutbox(networkId: string, { hash }: StoredTransaction): void {
  if (readOutbox(networkId)?.hash === hash) localStorage.removeItem(keyOf(networkId));
}
