/** An allowance names one hazard, as `CODE:SUBJECT`. So it never covers a hazard that its user has not seen. */

import { fromBech32, looksLikeBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Hazard } from './types.ts';

type Named = Pick<Hazard, 'address' | 'subject'> & { readonly code: string };

/** Unrelated risks share each of these codes, so the code alone does not say which one is meant. */
const SHARED_CODES: readonly string[] = ['PARAM_RISK', 'LAUNCH_RISK'];
/** A shell may interpret any other character, and a comma separates allowances. */
const UNSAFE = /[^\w.:=+@/-]+/g;

/** The text that allows this hazard, and no other. It needs no quotes in a shell. */
export function allowanceFor({ code, address, subject = address }: Named): string {
  return subject === undefined ? code : `${code}:${subject.replace(UNSAFE, toPercentEncoding)}`;
}

function toPercentEncoding(text: string): string {
  return toHex(new TextEncoder().encode(text)).replace(/../g, '%$&');
}

/** Two allowances mean the same if these forms are equal. Letter case and the spelling of an address do not count. */
export function normalizeAllowance(allowance: string): string {
  return allowance
    .toLowerCase()
    .split(':')
    .map((part) => (looksLikeBech32(part) && fromBech32(part)) || part.replace(/^0x(?=[0-9a-f]{40}$)/, ''))
    .join(':');
}

/** The hazards that no allowance covers. A code alone covers a hazard only if no other one has that code. */
export function withoutAllowed<H extends Named>(hazards: readonly H[], allow: readonly string[]): H[] {
  if (allow.length === 0) return [...hazards];
  const allowed = new Set(allow.map(normalizeAllowance));
  const names = hazards.map((one) => normalizeAllowance(allowanceFor(one)));
  const namesByCode = new Map<string, Set<string>>();
  for (const [at, { code }] of hazards.entries())
    namesByCode.set(code, (namesByCode.get(code) ?? new Set<string>()).add(names[at]!));
  const isAlone = (code: string): boolean => !SHARED_CODES.includes(code) && namesByCode.get(code)!.size === 1;
  return hazards.filter(
    ({ code }, at) => !allowed.has(names[at]!) && !(allowed.has(code.toLowerCase()) && isAlone(code)),
  );
}
