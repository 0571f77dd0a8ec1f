import { signal } from '@preact/signals';
import { messageJson } from '#chain/transactions/message-codecs.ts';
import { hasCode } from '#runtime/errors.ts';
import type { CommittedTransaction } from '#sdk/client/queries/types.ts';
import { decodeTransaction } from '#sdk/client/transactions/sign.ts';
import { connection, networkId, refreshCount, summaryCount } from '../data/live.ts';
import { onOtherTabs } from '../data/other-tabs.ts';
import { clearOutbox, type OutboxEntry, readOutbox, setRefusal, writeOutbox } from '../data/outbox.ts';
import { remember } from '../data/waiting.ts';
import { client } from './client.ts';

/**
 * Invariant: a tab sends only the bytes in the outbox, and only while the outbox has no refusal for them. Sending them
 * again is harmless, while a new signature would be a second payment. A refused transaction would succeed once its
 * cause is gone, for example after a top-up, so only the holder sends it again.
 */

type Progress =
  | { readonly state: 'committed'; readonly result: CommittedTransaction }
  /** `forgotten`: another tab has taken it from the outbox before this one learned its outcome. */
  | { readonly state: 'pending' | 'expired' | 'unknown' | 'forgotten' };

export type Delivery = Progress & { readonly stored: OutboxEntry };

export const delivery = signal<Delivery | null>(null);

/** Null while no request follows the transaction. */
let following: AbortController | null = null;

/** Keeps this tab in step with the outbox, and asks for an unknown outcome again whenever the node shows signs of life. */
export function watchDelivery(): void {
  onOtherTabs(syncWithOutbox);
  const retry = (): void => {
    const current = delivery.peek();
    if (current?.state === 'unknown' && following === null) void follow(current.stored);
  };
  for (const sign of [connection, refreshCount, summaryCount]) sign.subscribe(retry);
}

export function deliver(stored: OutboxEntry): void {
  writeOutbox(networkId.value!, stored);
  start(stored);
}

/** Shows the transaction in the outbox, and returns false if there is none. */
export function resumeDelivery(): boolean {
  const stored = readOutbox(networkId.value!);
  if (stored === null) stop(null);
  else if (stored.hash !== delivery.value?.stored.hash) start(stored);
  return stored !== null;
}

/** Lifts a refusal in every tab. The signature is the same, so the transaction is still executed at most once. */
export function sendAgain({ stored }: Delivery): void {
  setRefusal(networkId.value!, stored, undefined);
  syncWithOutbox();
}

export function isSettled({ state }: Delivery): boolean {
  return state === 'committed' || state === 'expired' || state === 'forgotten';
}

/** Every tab stops sending it. */
export function dismiss({ stored }: Delivery): void {
  clearOutbox(networkId.value!, stored);
  stop(null);
}

function syncWithOutbox(): void {
  const current = delivery.value;
  if (current === null || isSettled(current)) return;
  const stored = readOutbox(networkId.value!);
  if (stored?.hash !== current.stored.hash) stop({ stored: current.stored, state: 'forgotten' });
  else if (stored.refusal !== current.stored.refusal) start(stored);
}

function start(stored: OutboxEntry): void {
  stop({ stored, state: 'pending' });
  void follow(stored);
}

function stop(shown: Delivery | null): void {
  following?.abort();
  following = null;
  delivery.value = shown;
}

async function follow(stored: OutboxEntry): Promise<void> {
  following = new AbortController();
  const { signal } = following;
  const progress = await awaitOutcome(stored, signal).then(
    (result): Progress => ({ state: 'committed', result }),
    (error: unknown): Progress => ({ state: hasCode(error, 'TX_EXPIRED') ? 'expired' : 'unknown' }),
  );
  if (signal.aborted) return;
  if (progress.state !== 'unknown') remember(networkId.value!, stored.hash, null);
  stop({ stored, ...progress });
}

async function awaitOutcome(stored: OutboxEntry, signal: AbortSignal): Promise<CommittedTransaction> {
  const onRefused = (refusal: string): void => {
    if (signal.aborted) return;
    start({ ...stored, refusal });
    setRefusal(networkId.value!, stored, refusal);
  };
  const {
    hash,
    message,
    memo = '',
    networkId: network,
    validUntilHeight: lastHeight,
  } = decodeTransaction(stored.bytes);
  // The holder can take it from the outbox while it can still be executed.
  const fields = messageJson(message);
  remember(network, hash, { hash, type: message.type, fields, memo, lastHeight: Number(lastHeight) });
  if (stored.refusal === undefined) return client.submit(stored, { signal, onRefused });
  // Another node may have a copy. Without the bytes, the client only looks for it.
  const pending = { hash, networkId: network, firstHeight: BigInt(stored.firstHeight), lastHeight };
  return client.waitForCommit(pending, { signal });
}
