import * as z from 'zod';
import { parseTokens } from '#api/text/amounts.ts';
import { parseBlocks } from '#api/text/params.ts';
import { hasGroupPrefix, readRecipient } from '#api/text/recipient.ts';
import { DEFAULT_ADDRESS_PREFIX } from '#chain/encoding/address-text.ts';
import { checkOwner } from '#chain/state/param-value.ts';
import type { Notation } from '#cli/lists/payments.ts';
import { invalidValue } from './field.ts';

/** The values of a network file. A genesis file cannot be corrected, so each amount and period needs its unit. */

/** `decimal_mark` describes the balances. Founders write their own entries, so it never settles a point in them. @returns uPOKT */
export function parseAmountWithUnit(text: string, { decimalMark }: Pick<Notation, 'decimalMark'>): bigint {
  const mark = decimalMark === 'point' && text.includes(',') ? '.' : undefined;
  return parseTokens(text, { mark, expectsDecimalComma: decimalMark === 'comma' });
}

/** @returns blocks */
export function parsePeriod(text: string, blockIntervalMs: number): bigint {
  const blocks = /^\d+$/.test(text) && text !== '0' ? null : parseBlocks(text, blockIntervalMs);
  if (blocks === null) throw invalidValue('expected a period with its unit, such as 21 days, 6 hours or 100 blocks');
  return blocks;
}

/** A time without a zone would depend on the machine. @returns ISO 8601 */
export function parseTime(text: string): string {
  const time = text
    .toUpperCase()
    .replace(/^[\d-]{10}$/, '$&T00:00:00Z')
    .replace(
      /^([\d-]{10})[T ](\d\d:\d\d)(:[\d.]+)? ?/,
      (_all, date, minute, second = ':00') => `${date}T${minute}${second}`,
    )
    .replace(/(?:UTC|GMT)$/, 'Z')
    .replace(/(?:UTC|GMT)?([+-]\d\d):?(\d\d)?$/, (_all, hours, minutes = '00') => `${hours}:${minutes}`);
  if (z.iso.datetime({ offset: true }).safeParse(time).success) return time;
  throw invalidValue('expected a date such as 2026-01-31, or a time with its zone such as 2026-01-31 12:00 UTC');
}

/** An address that must be able to sign. Its key is older than the network, so it may have the default prefix. @returns hex */
export function parseKeyAddress(text: string, prefix: string): string {
  const hasDefaultPrefix = text.toLowerCase().startsWith(`${DEFAULT_ADDRESS_PREFIX}1`);
  const { address, problem } = readRecipient(text, hasDefaultPrefix ? DEFAULT_ADDRESS_PREFIX : prefix);
  const hasNoKey = hasGroupPrefix(address) || problem?.kind === 'pool';
  const fix = hasNoKey ? 'expected the address of a key, not of a group or a pool' : checkOwner(address);
  if (fix !== null) throw invalidValue(fix);
  return address;
}

export function oneOf<Choice extends string>(...choices: Choice[]): (text: string) => Choice {
  return (text) => {
    const choice = choices.find((one) => one === text.toLowerCase());
    if (choice === undefined) throw invalidValue(`expected ${choices.join(' or ')}`);
    return choice;
  };
}
