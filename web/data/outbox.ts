import type { StoredTransaction } from '#sdk/client/transactions/pending.ts';

/** The signed transaction whose outcome the holder has not seen. All tabs share it, and it outlasts a reload. */

export interface OutboxEntry extends StoredTransaction {
  /** Why the node refused it. No tab sends it while this is set. */
  readonly refusal?: string | undefined;
}

const keyOf = (networkId: string): string => `potoroo sends ${networkId}`;

export function readOutbox(networkId: string): OutboxEntry | null {
  try {
    return JSON.parse(localStorage.getItem(keyOf(networkId)) ?? 'null') as OutboxEntry | null;
  } catch {
    // A browser that blocks storage also fails in `writeOutbox`, so it has sent nothing.
    return null;
  }
}

/** @throws if the transaction is not stored. It must not be sent then */
export function writeOutbox(networkId: string, transaction: StoredTransaction): void {
  if (readOutbox(networkId) !== null)
    throw new Error('This was not sent, because another tab has just sent a transaction. Try again to see it.');
  try {
    localStorage.setItem(keyOf(networkId), JSON.stringify(transaction));
  } catch (cause) {
    throw new Error('Nothing was sent, because the browser cannot store it. Allow this site to store data.', { cause });
  }
}

/** It never restores a transaction that another tab has dismissed. */
export function setRefusal(networkId: string, { hash }: StoredTransaction, refusal: string | undefined): void {
  const entry = readOutbox(networkId);
  if (entry?.hash === hash) localStorage.setItem(keyOf(networkId), JSON.stringify({ ...entry, refusal }));
}

/** Another tab may have stored a later transaction, which stays. */
export function clearOutbox(networkId: string, { hash }: StoredTransaction): void {
  if (readOutbox(networkId)?.hash === hash) localStorage.removeItem(keyOf(networkId));
}
