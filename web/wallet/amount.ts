import { parseTokens, tokenName } from '../../actors/pocket/api/text/amounts.ts';

/**
 * Reads a field that is labelled with the token's name, so a bare number is whole tokens. Some phones have only a comma
 * on their keypad, and some locales separate thousands with a point, so either mark is refused where it could do that.
 * An amount that was copied from the page has its unit.
 * @returns uPOKT
 */
export function parseAmountField(typed: string): bigint {
  const text = typed.trim().replace(/^(?=[.,]\d)/, '0');
  const isCopied = /^\d+u[a-z]+$/.test(text);
  if (!isCopied && !/^\d+(?:[.,]\d+)?$/.test(text))
    throw new Error(`Write the amount in ${tokenName()} like 1500 or 1.5, without a unit or thousands separators.`);
  if (/^[1-9]\d{0,2}[.,]\d{3}$/.test(text))
    throw new Error(`The amount is ambiguous. Write ${text.replace(/[.,]/, '')} or ${text}0.`);
  const amount = parseTokens(isCopied ? text : `${text.replace(',', '.')} ${tokenName()}`);
  if (amount === 0n) throw new Error('The amount must be more than 0.');
  return amount;
}
