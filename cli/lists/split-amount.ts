import { splitUnit, type Unit } from '#api/text/amounts.ts';
import { readNumeral } from '#api/text/numerals.ts';
import { type DecimalMark, MARKS, unitOfCell } from './amount.ts';
import { invalidPayments, type Row, toHalfWidth } from './table.ts';

/** In a comma-separated list, an amount with a comma and without quotes becomes several cells, of which the first is too small. */

/** The largest amount has no more groups of digits. */
const MAX_PARTS = 20;
/** More digits than a group of thousands, and than the decimals that people write. */
const IDENTIFIER = /^\d{4,}$/;

interface Column {
  readonly unit: Unit | undefined;
  readonly decimalMark: DecimalMark | undefined;
  /** The number of titles in the header. */
  readonly width: number;
}

/** @throws PAYMENTS_INVALID if the cells from `index` on may be one amount */
export function refuseSplitAmount({ cells, quotedColumns }: Row, index: number, column: Column): void {
  let text = toHalfWidth(cells[index] ?? '');
  // A split amount would have given the row a cell too many.
  const isComplete = cells.length === column.width && IDENTIFIER.test(cells[index + 1] ?? '');
  if (quotedColumns.includes(index) || (isComplete && column.decimalMark !== 'comma')) return;
  for (const [offset, cell] of cells.slice(index + 1, index + MAX_PARTS).entries()) {
    if (quotedColumns.includes(index + 1 + offset)) return;
    text += `,${toHalfWidth(cell)}`;
    if (!canBeOneAmount(text, column)) continue;
    const problem = `${text} may be one amount. Put the amount in double quotes, or make the amounts the last column`;
    const isSettled = column.decimalMark === undefined && !canBeOneAmount(text, { ...column, decimalMark: 'point' });
    throw invalidPayments(
      isSettled ? `${problem}. Pass --decimal-mark point if no amount has a decimal comma` : problem,
    );
  }
}

/** A stated decimal point rules out `1234,5`, and so does uPOKT. Commas between thousands count with either mark. */
function canBeOneAmount(text: string, { unit, decimalMark }: Column): boolean {
  const own = unitOfCell(text);
  const mayHaveDecimalComma = decimalMark !== 'point' && (own ?? unit) !== 'upokt';
  const numeral = own === undefined ? text : splitUnit(text).numeral;
  return readNumeral(numeral).some(({ mark }) => mark === MARKS.point || mayHaveDecimalComma);
}
