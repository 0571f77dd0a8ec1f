import { parseTokens, parseUnit, splitUnit, type Unit } from '#api/text/amounts.ts';
import { isAmbiguous, readNumeral } from '#api/text/numerals.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';

export type DecimalMark = 'point' | 'comma';

export const MARKS = { point: '.', comma: ',' } as const;

/** A spreadsheet writes a long number like this, and drops its last digits. */
export const SCIENTIFIC = /^\d(?:[.,]\d+)?E[+-]\d+$/i;

/** The unit that a cell names after its number, if any. */
export function unitOfCell(cell: string): Unit | undefined {
  return parseUnit(splitUnit(cell).unit);
}

/**
 * Reads the amount of a row, with the advice that suits a spreadsheet.
 * @param unit applies to a cell without one of its own
 * @returns uPOKT
 * @throws AMOUNT_INVALID
 */
export function parseCellAmount(cell: string, unit: Unit | undefined, decimalMark?: DecimalMark): bigint {
  const invalid = (reason: string) => new CodedError('AMOUNT_INVALID', `the amount "${cell.slice(0, 60)}" ${reason}`);
  const { numeral } = splitUnit(cell);
  if (SCIENTIFIC.test(numeral)) throw invalid('may have lost digits. Format the column as text, and enter it again');
  let amount: bigint;
  try {
    amount = parseTokens(cell, { unit, mark: decimalMark && MARKS[decimalMark], expectsDecimalComma: true });
  } catch (error) {
    if (decimalMark !== undefined || !isAmbiguous(readNumeral(numeral))) throw error;
    const fix = 'Pass --decimal-mark point or --decimal-mark comma to settle every row';
    throw new CodedError('AMOUNT_INVALID', `${toErrorRecord(error).message}. ${fix}`);
  }
  if (amount === 0n) throw invalid('is zero. Remove the row');
  return amount;
}
