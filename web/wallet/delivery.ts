import { signal } from '@preact/signals';
import { hasCode } from '#runtime/errors.ts';
import type { CommittedTransaction } from '#sdk/client/queries/types.ts';
import type { StoredTransaction } from '#sdk/client/transactions/pending.ts';
import { networkId } from '../data/live.ts';
import { clearOutbox, readOutbox, writeOutbox } from '../data/outbox.ts';
import { client } from './client.ts';

/**
 * Invariant: only the bytes in the outbox are sent, and they stay there until the holder dismisses them. Sending them
 * again is harmless, while a new signature would be a second payment.
 */

type Progress =
  | { readonly state: 'pending'; readonly refusal?: string }
  | { readonly state: 'committed'; readonly result: CommittedTransaction }
  | { readonly state: 'expired' | 'unknown'; readonly reason: string };

export type Delivery = Progress & { readonly stored: StoredTransaction };

export const delivery = signal<Delivery | null>(null);

let waiting = new AbortController();

export function deliver(stored: StoredTransaction): void {
  writeOutbox(networkId.value!, stored);
  resumeDelivery();
}

/** Follows the transaction in the outbox, and returns false if there is none. */
export function resumeDelivery(): boolean {
  const stored = readOutbox(networkId.value!);
  // Another tab may have dismissed the transaction that this one shows.
  if (stored === null) stopFollowing();
  else void follow(stored);
  return stored !== null;
}

export async function follow(stored: StoredTransaction): Promise<void> {
  waiting.abort();
  waiting = new AbortController();
  const options = {
    signal: waiting.signal,
    onRefused(refusal: string): void {
      if (!options.signal.aborted) delivery.value = { stored, state: 'pending', refusal };
    },
  };
  delivery.value = { stored, state: 'pending' };
  const progress = await client.submit(stored, options).then(
    (result): Progress => ({ state: 'committed', result }),
    (error: Error): Progress => ({
      reason: error.message,
      state: hasCode(error, 'TX_EXPIRED') ? 'expired' : 'unknown',
    }),
  );
  if (!options.signal.aborted) delivery.value = { stored, ...progress };
}

export function isSettled({ state }: Delivery): boolean {
  return state === 'committed' || state === 'expired';
}

export function dismiss({ stored }: Delivery): void {
  clearOutbox(networkId.value!, stored);
  stopFollowing();
}

function stopFollowing(): void {
  waiting.abort();
  delivery.value = null;
}
