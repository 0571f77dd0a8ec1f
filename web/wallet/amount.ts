import { parseTokens, tokenName } from '../../actors/pocket/api/text/amounts.ts';

/**
 * Reads a field that is labelled with the token's name, so a bare number is whole tokens. Some phones have only a comma
 * on their keypad. It is a decimal sign unless it could separate thousands.
 * @returns uPOKT
 */
export function parseAmountField(typed: string): bigint {
  const text = typed.trim().replace(/^(?=[.,]\d)/, '0');
  if (!/^\d+(?:[.,]\d+)?$/.test(text) || /^[1-9]\d{0,2},\d{3}$/.test(text))
    throw new Error(`Write the amount in ${tokenName()} like 1500 or 1.5, without a unit or thousands separators.`);
  const amount = parseTokens(`${text.replace(',', '.')} ${tokenName()}`);
  if (amount === 0n) throw new Error('The amount must be more than 0.');
  return amount;
}
