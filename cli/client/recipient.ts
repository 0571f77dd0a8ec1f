import { readRecipient } from '#api/text/recipient.ts';
import { addressText, prefixFor } from './address.ts';
import type { TargetFlags } from './resolve-node.ts';

/** As `resolveAddress`, for one that receives tokens. Its error names the forms that only other chains have. */
export async function resolveRecipient(given: string, flags: TargetFlags): Promise<string> {
  return (await resolveRecipients([given], flags))[0]!;
}

/** As `resolveRecipient`, with one request for all. */
export async function resolveRecipients(given: readonly string[], flags: TargetFlags): Promise<string[]> {
  const texts = await Promise.all(given.map((one) => addressText(one, flags)));
  const prefix = await prefixFor(texts, flags);
  return texts.map((text) => readRecipient(text, prefix).address);
}
