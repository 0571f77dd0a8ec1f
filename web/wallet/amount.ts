import { parseTokens } from '#api/text/amounts.ts';
import { amountFormatOf } from '../text/format.ts';

/**
 * Reads a field that is labelled with the token's name, so a bare number is whole tokens. It takes either decimal mark,
 * because some phones have only a comma on their keypad.
 * @returns uPOKT
 */
export function parseAmountField(typed: string, format: Intl.NumberFormat = amountFormatOf()): bigint {
  const expectsDecimalComma = format.format(0.5).includes(',');
  const amount = parseTokens(typed.trim().replace(/^(?=[.,]\d)/, '0'), { unit: 'pokt', expectsDecimalComma });
  if (amount === 0n) throw new Error('The amount must be more than 0.');
  return amount;
}
