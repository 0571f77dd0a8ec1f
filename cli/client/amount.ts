import { Option } from 'commander';
import { parseTokens } from '#api/text/amounts.ts';
import { isAmbiguous, readNumeral } from '#api/text/numerals.ts';
import { TOKEN_NAME, TOKEN_NAME_FIX } from '#chain/encoding/token-name.ts';
import { NATIVE_DENOM } from '#chain/ibc/packet.ts';
import { CodedError } from '#runtime/errors.ts';
import { usageError } from '../terminal/terminal.ts';

export const AMOUNT_FORMS = 'such as 1.5pokt or 1000upokt';

/** An amount of any token. The chain does not know a voucher's decimals, so it has no unit. @throws AMOUNT_INVALID */
export function parseAmountOf(text: string, denom: string = NATIVE_DENOM): bigint {
  if (denom === NATIVE_DENOM) return parseTokens(text);
  const readings = readNumeral(text);
  if (readings[0]?.fraction === '' && !isAmbiguous(readings)) return parseTokens(readings[0].whole, { unit: 'upokt' });
  const rule = `an amount of ${denom} is a whole number of its smallest unit, such as 1000`;
  throw new CodedError('AMOUNT_INVALID', isAmbiguous(readings) ? `"${text}" is ambiguous: ${rule}` : rule);
}

/** @throws AMOUNT_INVALID */
export function parseAmountOrAll(text: string, denom?: string): bigint | 'all' {
  return text.toLowerCase() === 'all' ? 'all' : parseAmountOf(text, denom);
}

/** --token, for a command that asks no node. */
export function tokenOption(standard = 'that of the home'): Option {
  return new Option('--token <name>', `name of the network's token (default: ${standard})`).argParser((text) => {
    if (TOKEN_NAME.test(text)) return text;
    throw usageError(`--token is invalid: ${TOKEN_NAME_FIX}`);
  });
}
