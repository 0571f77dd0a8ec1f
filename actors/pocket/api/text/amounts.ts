import { CodedError } from '../../../../runtime/errors.ts';
import { MAX_AMOUNT } from '../../chain/encoding/amounts.ts';
import { DEFAULT_TOKEN, renameToken, TOKEN_NAME } from '../../chain/encoding/token-name.ts';
import { byKind, isAmbiguous, readNumeral, toAsciiDigits, toTyped } from './numerals.ts';

/** Amounts as people type and read them. Nothing here rounds. */

const DECIMALS = 6;
const TYPED = /^(?<whole>0|[1-9]\d{0,99})(?:\.(?<fraction>\d{1,99}))?(?:\s?(?<unit>[uµ]?[a-z]{3,8}))?$/i;
const WITH_UNIT = /^(?<numeral>.{0,200}\d)(?<space>\s?)(?<unit>[uµ]?[a-z]{3,8})$/i;

/** A command, a page or a relay role's thread serves one network, so the name is set once and not passed to every caller. */
let token = DEFAULT_TOKEN;

/** Names the token for everything in this file. A node's answer is not trusted: an invalid name means the default. */
export function setTokenName(name: string | undefined): void {
  token = name !== undefined && TOKEN_NAME.test(name) ? name : DEFAULT_TOKEN;
}

/** Such as `ACME`. A millionth is `uACME`. Call it when the text is needed, not when a module loads. */
export function tokenName(): string {
  return token;
}

/** Puts the token's name into a text that was written for POKT. The text must not quote a user's input. */
export function withTokenName(text: string): string {
  return renameToken(text, token);
}

/** 6 for the token's name and 0 for its millionth, in any letter case. Null for other text. */
export function decimalsOfUnit(unit: string): number | null {
  const [typed, name] = [unit.toLowerCase(), token.toLowerCase()];
  if (typed === name) return DECIMALS;
  return typed === `u${name}` || typed === `µ${name}` ? 0 : null;
}

/**
 * Reads `1.5pokt`, `1000upokt`, or a bare whole number of uPOKT. The unit may be in any letter case, and follow a space.
 * With a unit, it also reads what a command or the page prints, such as `15,000.5 POKT` and `15.000,5 POKT`.
 * The unit must be that of `tokenName`, because another one suggests the wrong network.
 * @returns uPOKT
 * @throws AMOUNT_INVALID
 */
export function parseTokens(text: string): bigint {
  const value = text.slice(0, 80);
  const invalid = (reason: string): CodedError =>
    new CodedError('AMOUNT_INVALID', `the amount "${value}" ${withTokenName(reason)}`, { value, length: text.length });
  const {
    whole,
    fraction = '',
    unit,
  } = (TYPED.exec(text) ?? TYPED.exec(withoutSeparators(text, invalid)))?.groups ?? {};
  const decimals = unit === undefined ? 0 : decimalsOfUnit(unit);
  if (decimals === null && token !== DEFAULT_TOKEN)
    throw invalid("has the wrong unit: this network's token is POKT. Write it like 1.5pokt or 1500000upokt");
  if (whole === undefined || decimals === null)
    throw invalid('is not valid. Write it like 1.5pokt or 1500000upokt, without a sign or leading zeros');
  if (unit === undefined && fraction !== '')
    throw invalid(`needs a unit, or it must be a whole number of uPOKT. For POKT, write ${value}pokt`);
  // Zeros do not count in POKT. In `1.000upokt`, they may be meant as a thousand.
  const digits = decimals === 0 ? fraction : fraction.replace(/0+$/, '');
  if (digits.length > decimals) throw invalid('has a fraction of a uPOKT. 1pokt is 1000000upokt');
  const amount = BigInt(whole + digits.padEnd(decimals, '0'));
  if (amount > MAX_AMOUNT) throw invalid('is too large');
  return amount;
}

/** Rewrites a printed amount as it is typed, and returns any other text unchanged. */
function withoutSeparators(text: string, invalid: (reason: string) => CodedError): string {
  const { numeral, space, unit } = splitUnit(text);
  const readings = readNumeral(numeral);
  const [first] = readings;
  if (first === undefined || (unit === '' && numeral === first.whole)) return text;
  if (unit === '') throw invalid('is ambiguous without a unit. Add POKT or uPOKT');
  if (isAmbiguous(readings)) {
    const [thousands, decimals] = byKind(readings);
    if (decimals.fraction === '000') return thousands.whole + unit;
    throw invalid('is ambiguous. For thousands, remove the separator. For a fraction, use a point');
  }
  // No locale prints `1,5pokt`, and in a list it may be two values.
  return first.mark === ',' && space === '' ? text : toTyped(first) + unit;
}

/** The number in ASCII digits, and the word after it. `unit` is empty if there is none. */
export function splitUnit(text: string): { numeral: string; space: string; unit: string } {
  const plain = toAsciiDigits(text);
  const { numeral = plain, space = '', unit = '' } = WITH_UNIT.exec(plain)?.groups ?? {};
  return { numeral, space, unit };
}

/** uPOKT as a number of POKT, such as `-1.5`. With `pokt` after it, `parseTokens` reads a positive one. */
export function toPokt(upokt: bigint | string): string {
  const amount = BigInt(upokt);
  const digits = String(amount < 0n ? -amount : amount).padStart(DECIMALS + 1, '0');
  const fraction = digits.slice(-DECIMALS).replace(/0+$/, '');
  return `${amount < 0n ? '-' : ''}${digits.slice(0, -DECIMALS)}${fraction && `.${fraction}`}`;
}

/** uPOKT for reading, such as `15,000.5 POKT`. */
export function formatTokens(upokt: bigint | string): string {
  return `${toPokt(upokt).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','))} ${token}`;
}
