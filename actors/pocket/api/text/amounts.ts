import { CodedError } from '../../../../runtime/errors.ts';
import { MAX_AMOUNT } from '../../chain/encoding/amounts.ts';

/** Amounts as people type and read them. Nothing here rounds. */

const POKT_DECIMALS = 6;
const TYPED = /^(?<whole>0|[1-9]\d{0,99})(?:\.(?<fraction>\d{1,99}))?(?:\s?(?<unit>[uµ]?pokt))?$/i;

/**
 * Reads `1.5pokt`, `1000upokt`, or a bare whole number of uPOKT. The unit may be in any letter case, and follow a space.
 * @returns uPOKT
 * @throws AMOUNT_INVALID
 */
export function parseTokens(text: string): bigint {
  const value = text.slice(0, 80);
  const invalid = (reason: string): CodedError =>
    new CodedError('AMOUNT_INVALID', `the amount "${value}" ${reason}`, { value, length: text.length });
  const { whole, fraction = '', unit } = TYPED.exec(text)?.groups ?? {};
  if (whole === undefined)
    throw invalid('is not valid. Write it like 1.5pokt or 1500000upokt, without a sign, separators or leading zeros');
  if (unit === undefined && fraction !== '')
    throw invalid(`needs a unit, or it must be a whole number of uPOKT. For POKT, write ${value}pokt`);
  const decimals = unit?.toLowerCase() === 'pokt' ? POKT_DECIMALS : 0;
  // Zeros do not count in POKT. In `1.000upokt`, they may be meant as a thousand.
  const digits = decimals === 0 ? fraction : fraction.replace(/0+$/, '');
  if (digits.length > decimals) throw invalid('has a fraction of a uPOKT. 1pokt is 1000000upokt');
  const amount = BigInt(whole + digits.padEnd(decimals, '0'));
  if (amount > MAX_AMOUNT) throw invalid('is too large');
  return amount;
}

/** uPOKT as a number of POKT, such as `-1.5`. With `pokt` after it, `parseTokens` reads a positive one. */
export function toPokt(upokt: bigint | string): string {
  const amount = BigInt(upokt);
  const digits = String(amount < 0n ? -amount : amount).padStart(POKT_DECIMALS + 1, '0');
  const fraction = digits.slice(-POKT_DECIMALS).replace(/0+$/, '');
  return `${amount < 0n ? '-' : ''}${digits.slice(0, -POKT_DECIMALS)}${fraction && `.${fraction}`}`;
}

/** uPOKT for reading, such as `15,000.5 POKT`. */
export function formatTokens(upokt: bigint | string): string {
  return `${toPokt(upokt).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','))} POKT`;
}
