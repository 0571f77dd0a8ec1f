import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { DEFAULT_TOKEN, renameToken, TOKEN_NAME } from '#chain/encoding/token-name.ts';
import { CodedError } from '#runtime/errors.ts';
import { byKind, isAmbiguous, type Reading, readNumeral, toAsciiDigits, toTyped } from './numerals.ts';

/** Amounts as people type and read them. Nothing here rounds or guesses. */

const DECIMALS = 6;
const WITH_UNIT = /^(?<numeral>.{0,200}\d)\s?(?<unit>[a-zµμ]{3,9})$/i;

/** The millionth and the whole token, whatever the network calls them. */
export type Unit = 'upokt' | 'pokt';

/** What the place of an amount, such as a column or a field, says about it. */
export interface AmountNotation {
  /** Of a number without its own. */
  readonly unit?: Unit | undefined;
  /** The decimal mark. Without it, a number must mean the same with either one. */
  readonly mark?: Reading['mark'] | undefined;
  /** As in a spreadsheet, where `2,000` may be two. Otherwise that is two thousand, as commands print it. */
  readonly expectsDecimalComma?: boolean;
}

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

/** Reads the token's name, or that of its millionth, in any letter case. */
export function parseUnit(text: string): Unit | undefined {
  const [typed, name] = [text.toLowerCase(), token.toLowerCase()];
  if (typed === name) return 'pokt';
  return /^[uµμ]/.test(typed) && typed.slice(1) === name ? 'upokt' : undefined;
}

/** The number in ASCII digits, and the word after it. `unit` is empty if there is none. */
export function splitUnit(text: string): { numeral: string; unit: string } {
  const plain = toAsciiDigits(text);
  const { numeral = plain, unit = '' } = WITH_UNIT.exec(plain)?.groups ?? {};
  return { numeral, unit };
}

/**
 * Reads an amount of the network's token for every command, list, file and field: `1.5pokt`, `1000upokt`, or what any
 * locale prints, such as `15,000.5 POKT` and `15.000,5 POKT`. Only zero needs no unit. The unit must be that of
 * `tokenName`, because another one suggests the wrong network.
 * @returns uPOKT
 * @throws AMOUNT_INVALID, with the spelling of each meaning if there are several
 */
export function parseTokens(text: string, notation: AmountNotation = {}): bigint {
  const value = text.slice(0, 80);
  const shown = value === text ? value : `${value}…`;
  const invalid = (reason: string): CodedError =>
    new CodedError('AMOUNT_INVALID', `the amount "${shown}" ${withTokenName(reason)}`, { value, length: text.length });
  const { numeral, unit: word } = splitUnit(text);
  const unit = word === '' ? notation.unit : parseUnit(word);
  if (word !== '' && unit === undefined)
    throw invalid("has the wrong unit: this network's token is POKT. Write it like 1.5pokt or 1500000upokt");
  const readings = readingsOf(numeral, notation);
  const [reading] = readings;
  if (reading === undefined) {
    const mark = notation.mark && ` with a decimal ${notation.mark === '.' ? 'point' : 'comma'}`;
    throw invalid(`is not valid${mark ?? ''}. Write it like 15pokt or 1500000upokt, without a sign or leading zeros`);
  }
  if (/^0*$/.test(reading.whole + reading.fraction)) return 0n;
  if (isAmbiguous(readings)) throw invalid(`is ambiguous. Write ${spellingsOf(byKind(readings), unit)}`);
  if (unit === undefined) throw invalid(`needs a unit. Write ${spellingsOf([reading], unit)}`);
  // No locale prints `1,5pokt`, and it may be two values.
  if (!notation.expectsDecimalComma && reading.mark === ',' && /,\d+\p{L}/u.test(text))
    throw invalid(`is not valid. Write ${spellingsOf([reading], unit) || 'whole uPOKT'}`);
  const [fraction, decimals] = [withoutZeros(reading).fraction, unit === 'pokt' ? DECIMALS : 0];
  if (fraction.length > decimals) throw invalid('has a fraction of a uPOKT. 1pokt is 1000000upokt');
  const amount = BigInt(reading.whole + fraction.padEnd(decimals, '0'));
  if (amount > MAX_AMOUNT) throw invalid('is too large');
  return amount;
}

function readingsOf(numeral: string, { mark, expectsDecimalComma = false }: AmountNotation): Reading[] {
  // A leading zero suggests a lost decimal mark.
  if (/^0\d/.test(numeral)) return [];
  const stated = mark ?? (!expectsDecimalComma && /^[1-9]\d{0,2},000$/.test(numeral) ? '.' : undefined);
  return readNumeral(numeral).filter((reading) => reading.mark === (stated ?? reading.mark));
}

function withoutZeros(reading: Reading): Reading {
  return { ...reading, fraction: reading.fraction.replace(/0+$/, '') };
}

/** Such as `1000pokt or 1pokt`. Each is accepted as it stands. */
function spellingsOf(readings: readonly Reading[], unit: Unit | undefined): string {
  const spellings = readings.map(withoutZeros).flatMap((reading) => {
    const number = withOneMeaning(toTyped(reading));
    const isWhole = reading.fraction === '';
    if (unit === undefined) return isWhole ? [`${number}pokt`, `${number}upokt`] : `${number}pokt`;
    return isWhole || unit === 'pokt' ? number + unit : [];
  });
  return spellings.join(' or ');
}

/** False for a number that `parseTokens` refuses as ambiguous. */
export function hasOneMeaning(numeral: string): boolean {
  return !isAmbiguous(readingsOf(toAsciiDigits(numeral), {}));
}

/** Adds a zero to an English number that another locale reads differently: `1.1250` and `1,125.0`. */
function withOneMeaning(numeral: string): string {
  if (hasOneMeaning(numeral)) return numeral;
  return numeral.includes('.') ? `${numeral}0` : `${numeral}.0`;
}

/** uPOKT as a number of POKT, such as `-1.5`, for programs. */
export function toPokt(upokt: bigint | string): string {
  const amount = BigInt(upokt);
  const digits = String(amount < 0n ? -amount : amount).padStart(DECIMALS + 1, '0');
  const fraction = digits.slice(-DECIMALS).replace(/0+$/, '');
  return `${amount < 0n ? '-' : ''}${digits.slice(0, -DECIMALS)}${fraction && `.${fraction}`}`;
}

/** uPOKT for reading, such as `15,000.5 POKT`. `parseTokens` reads a positive one back. */
export function formatTokens(upokt: bigint | string): string {
  const grouped = toPokt(upokt).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));
  return `${grouped.replace(/\d.*/, withOneMeaning)} ${token}`;
}
