import { decimalsOfUnit, formatTokens, withTokenName } from '../../actors/pocket/api/text/amounts.ts';
import { isAmbiguous, readNumeral } from '../../actors/pocket/api/text/numerals.ts';
import { MAX_AMOUNT } from '../../actors/pocket/chain/encoding/amounts.ts';
import { CodedError } from '../../runtime/errors.ts';

/** The millionth and the whole token, whatever the network calls them. */
export type Unit = 'upokt' | 'pokt';
export type DecimalMark = 'point' | 'comma';

const DECIMALS = { upokt: 0, pokt: 6 } as const;
export const MARKS = { point: '.', comma: ',' } as const;

/** A spreadsheet writes a long number like this, and drops its last digits. */
export const SCIENTIFIC = /^\d(?:[.,]\d+)?E[+-]\d+$/i;

const UNIT = /\s?([a-zµμ]{3,9})$/i;

/** Reads the token's name, or that of its millionth. */
export function parseUnit(name: string): Unit | undefined {
  const decimals = decimalsOfUnit(name.replace('μ', 'u'));
  if (decimals === null) return undefined;
  return decimals === 0 ? 'upokt' : 'pokt';
}

/** The unit that a cell names after its number, if any. */
export function unitOfCell(cell: string): Unit | undefined {
  return parseUnit(UNIT.exec(cell)?.[1] ?? '');
}

export function withoutUnit(cell: string): string {
  return unitOfCell(cell) === undefined ? cell : cell.replace(UNIT, '');
}

/**
 * Reads a number as a spreadsheet formats it. It never guesses or rounds.
 * @param columnUnit applies to a cell without a unit of its own
 * @param mark if absent, a number must mean the same with either mark
 * @returns uPOKT
 * @throws AMOUNT_INVALID
 */
export function parseCellAmount(cell: string, columnUnit: Unit, mark?: DecimalMark): bigint {
  const [text, unit] = [withoutUnit(cell), unitOfCell(cell) ?? columnUnit];
  const invalid = (reason: string) =>
    new CodedError('AMOUNT_INVALID', `the amount "${cell.slice(0, 60)}" ${withTokenName(reason)}`);
  if (SCIENTIFIC.test(text)) throw invalid('may have lost digits. Format the column as text, and enter it again');
  if (/\d/.test(text) && UNIT.test(text)) throw invalid('has another unit than POKT or uPOKT');
  const readings = readNumeral(text).filter((one) => mark === undefined || one.mark === MARKS[mark]);
  const [reading] = readings;
  if (reading === undefined) throw invalid(`is not a positive number${mark ? ` with a decimal ${mark}` : ''}`);
  if (isAmbiguous(readings)) throw invalid('is ambiguous. Pass --decimal-mark point or --decimal-mark comma');
  const fraction = reading.fraction.replace(/0+$/, '');
  if (fraction.length > DECIMALS[unit]) {
    throw invalid(`has a fraction of a uPOKT${unit === 'upokt' ? '. For POKT, name the column "amount (POKT)"' : ''}`);
  }
  const amount = BigInt(reading.whole + fraction.padEnd(DECIMALS[unit], '0'));
  if (amount === 0n || amount > MAX_AMOUNT) throw invalid(amount === 0n ? 'is zero. Remove the row' : 'is too large');
  return amount;
}

/** An amount in a note about a list. A terminal gets the usual format, and a script the released one with both units. */
export function formatTotal(upokt: bigint, isTerminal: boolean = process.stderr.isTTY): string {
  if (isTerminal) return formatTokens(upokt);
  const digits = String(upokt).padStart(DECIMALS.pokt + 1, '0');
  return withTokenName(`${upokt} uPOKT (${digits.slice(0, -DECIMALS.pokt)}.${digits.slice(-DECIMALS.pokt)} POKT)`);
}
