import { isEvidence } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Random } from '#runtime/random.ts';
import type { OptionalFields } from '../chain.ts';

const MEMOS = ['17', 'größer 🦘', 'x'.repeat(256)];
/** Below most fees, at the usual one, with a little room for growth, and without a practical limit. */
const MAX_FEES = [76n, 9_999n, 10_000n, 10_300n, 20_000n, 500_000n, 10n ** 9n, 2n ** 64n - 1n];

/** @param chance of each field, where the message can have it */
export function randomFields(random: Random, message: Message, chance: number): OptionalFields {
  const sometimes = <T>(items: readonly T[]): T | undefined =>
    random.fraction() < chance ? items[Math.floor(random.fraction() * items.length)] : undefined;
  const memo = 'sessionHeight' in message ? undefined : sometimes(MEMOS);
  const maxFee = sometimes(MAX_FEES);
  return isEvidence(message) ? {} : { ...(memo && { memo }), ...(maxFee && { maxFee }) };
}
