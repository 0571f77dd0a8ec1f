import { formatTokens, parseTokens, splitUnit, tokenName } from '../../actors/pocket/api/text/amounts.ts';
import { byKind, isAmbiguous, type Reading, readNumeral, toTyped } from '../../actors/pocket/api/text/numerals.ts';
import { amountFormatOf } from '../text/format.ts';

/**
 * Reads a field that is labelled with the token's name, so a bare number is whole tokens. It takes any notation that
 * has one meaning, because some phones have only a comma on their keypad. The locale decides about `1,125` and `1.000`.
 * @returns uPOKT
 */
export function parseAmountField(typed: string, format: Intl.NumberFormat = amountFormatOf()): bigint {
  const { numeral, unit } = splitUnit(typed.trim().replace(/^(?=[.,]\d)/, '0'));
  const readings = readNumeral(numeral);
  if (readings.length === 0)
    throw new Error(`Write the amount in ${tokenName()}, like ${format.format(1500)} or ${format.format(1.5)}.`);
  const reading = isAmbiguous(readings) ? chooseReading(numeral, unit, readings, format) : readings[0]!;
  const amount = parseTokens(`${toTyped(reading).replace(/^0+(?=\d)/, '')} ${unit || tokenName()}`);
  if (amount === 0n) throw new Error('The amount must be more than 0.');
  return amount;
}

function chooseReading(
  numeral: string,
  unit: string,
  readings: readonly Reading[],
  format: Intl.NumberFormat,
): Reading {
  const [thousands, decimals] = byKind(readings);
  const role = format.formatToParts(1_000_000.5).find(({ value }) => value === decimals.mark)?.type;
  // Nobody writes a whole number with exactly three zeros after a decimal mark.
  const isRound = decimals.fraction === '000';
  const [local, other] = role === 'decimal' && !isRound ? [decimals, thousands] : [thousands, decimals];
  // A command writes English numbers in every locale.
  const printed = formatTokens(parseTokens(`${toTyped(other)} ${tokenName()}`));
  const mayBeOther = unit !== '' && printed.toLowerCase() === `${numeral} ${unit}`.toLowerCase();
  if ((isRound ? role !== 'decimal' : role !== undefined) && !mayBeOther) return local;
  const [large, small] = [thousands.whole, isRound ? decimals.whole : `${numeral}0`];
  throw new Error(`The amount is ambiguous. Write ${large} for the larger one, or ${small} for the smaller.`);
}
