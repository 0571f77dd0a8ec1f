import * as z from 'zod';
import { parseTokens } from '../../../../actors/pocket/api/text/amounts.ts';
import { parseBlocks } from '../../../../actors/pocket/api/text/params.ts';
import { normalizeAddress } from '../../../../actors/pocket/chain/encoding/address-text.ts';
import { fromHex } from '../../../../actors/pocket/chain/encoding/hex.ts';
import { isGroupAddress } from '../../../../actors/pocket/chain/state/groups/group.ts';
import { checkOwner } from '../../../../actors/pocket/chain/state/param-value.ts';
import { isAnyPoolAddress } from '../../../../actors/pocket/chain/state/pools.ts';
import { invalidValue } from './field.ts';

/** The values of a network file. A genesis file cannot be corrected, so each amount and period needs its unit. */

/** Where the point separates thousands, `20.000pokt` means twenty thousand. */
function refuseThousandsPoint(text: string): void {
  if (!/^[1-9]\d{0,2}\.\d{3}(?!\d)/.test(text)) return;
  throw invalidValue(`"${text}" is ambiguous. For thousands, remove the point. For a fraction, add a zero`);
}

/** @returns uPOKT */
export function parseAmountWithUnit(text: string): bigint {
  if (/^[1-9]\d*$/.test(text)) throw invalidValue(`the amount needs a unit: ${text}pokt or ${text}upokt`);
  refuseThousandsPoint(text);
  return parseTokens(text);
}

/** @returns blocks */
export function parsePeriod(text: string, blockIntervalMs: number): bigint {
  refuseThousandsPoint(text);
  const blocks = /^\d+$/.test(text) && text !== '0' ? null : parseBlocks(text, blockIntervalMs);
  if (blocks === null) throw invalidValue('expected a period with its unit, such as 21 days, 6 hours or 100 blocks');
  return blocks;
}

/** A time without a zone would depend on the machine. @returns ISO 8601 */
export function parseTime(text: string): string {
  const time = text.toUpperCase().replace(/^[\d-]{10}$/, '$&T00:00:00Z');
  if (z.iso.datetime({ offset: true }).safeParse(time).success) return time;
  throw invalidValue('expected a date such as 2026-01-31, or a time with its zone such as 2026-01-31T12:00:00Z');
}

/** An address that must be able to sign. @returns hex */
export function parseKeyAddress(text: string, prefix: string): string {
  const address = normalizeAddress(text, prefix);
  const hasNoKey = isGroupAddress(fromHex(address)) || isAnyPoolAddress(address);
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
