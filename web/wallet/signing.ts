import type { StoredTransaction } from '#sdk/client/transactions/pending.ts';
import { signForStorage } from '#sdk/client/transactions/send.ts';
import type { WalletSigner } from '#sdk/client/wallet.ts';
import { client } from './client.ts';
import { resumeDelivery } from './delivery.ts';
import { type Plan, planTransaction } from './plan.ts';
import { findWorsening } from './worsening.ts';

/**
 * Invariant: the page signs transactions only here. A wallet's signer stays inside its `Account`, so no form can sign
 * without the review. `signing.test.ts` checks that.
 */

/** A review that is on the screen. */
interface ShownReview {
  readonly plan: Plan;
  /** Whether the holder has accepted the plan's warnings. */
  readonly isAccepted: boolean;
  /** False once the holder has left it, and may already be making the same payment again. */
  isOpen(): boolean;
  /** Replaces it with a later plan, which the holder must read first. */
  onChange(plan: Plan): void;
  onPrompt(isOpen: boolean): void;
}

export interface Account {
  /** In hex. */
  readonly address: string;
  /**
   * Signs what a review shows. It drafts and reviews the order again, before and after the wallet's prompt.
   * @returns null if the review was left, or another tab has sent a transaction, which is then shown
   * @throws if the transaction would now fail, or differs from its review
   */
  signReviewed(review: ShownReview): Promise<StoredTransaction | null>;
}

export function toAccount(signer: WalletSigner): Account {
  return { address: signer.address, signReviewed: (review) => signReviewed(signer, review) };
}

export function needsConsent({ hazards, duplicates }: Plan): boolean {
  return hazards.length + duplicates.length > 0;
}

async function signReviewed(signer: WalletSigner, review: ShownReview): Promise<StoredTransaction | null> {
  const { plan, isAccepted, onPrompt } = review;
  if (needsConsent(plan) && !isAccepted) throw new Error('Nothing was sent, because a warning is not accepted.');
  if (!(await isStillWanted(review))) return null;
  const { message, memo, maxFee } = plan;
  onPrompt(true);
  const stored = await signForStorage(client, message, signer, { memo, maxFee }).finally(() => onPrompt(false));
  // A prompt can stay open for minutes. A signature that is dropped here has never left the browser.
  return (await isStillWanted(review)) ? stored : null;
}

async function isStillWanted({ plan, isOpen, onChange }: ShownReview): Promise<boolean> {
  if (!isOpen() || resumeDelivery()) return false;
  const latest = await planTransaction(plan.order);
  if (!isOpen()) return false;
  const worsening = findWorsening(plan, latest);
  if (worsening === null) return true;
  onChange(latest);
  throw new Error(`${worsening} Nothing was sent. Read the review again before you sign.`);
}
