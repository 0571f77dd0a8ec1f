import { readNumeral } from '../../actors/pocket/api/text/numerals.ts';
import { type DecimalMark, MARKS, unitOfCell, withoutUnit } from './amount.ts';
import { type Row, toHalfWidth } from './table.ts';

/** In a comma-separated list, an amount with a comma and without quotes becomes several cells, of which the first is too small. */

/** A memo that repeats the amount in POKT matches neither. */
const SPLIT_NUMBER = /^\d{1,3},\d{3}(?:\.\d+)?$/;
const SPLIT_BEFORE_UNIT = /^(?!(\d+)000000,\1(?!\d))(?:[\d.]+,\d+|\d{1,3},\d{3}\.\d+)$/;

/** The largest amount has no more groups of digits. */
const MAX_PARTS = 20;

export interface SplitRules {
  readonly decimalMark?: DecimalMark | undefined;
  /**
   * Refuses all neighbouring cells that could be one amount. Without it, only the likely ones are refused, because
   * the memo after an amount is often a number.
   */
  readonly isStrict?: boolean;
}

/** The cells from `column` on that may be one amount, joined. Null if the amount has only its own cell. */
export function findSplitAmount({ cells, quotedColumns }: Row, column: number, rules: SplitRules): string | null {
  let text = toHalfWidth(cells[column] ?? '');
  if (quotedColumns.includes(column)) return null;
  for (const [index, cell] of cells.slice(column + 1, column + MAX_PARTS).entries()) {
    if (quotedColumns.includes(column + 1 + index)) break;
    text += `,${toHalfWidth(cell)}`;
    if (rules.isStrict ? canBeOneAmount(text, rules) : isLikelyOneAmount(text, rules)) return text;
  }
  return null;
}

function isLikelyOneAmount(text: string, { decimalMark }: SplitRules): boolean {
  if (decimalMark !== undefined) return false;
  return unitOfCell(text) ? SPLIT_BEFORE_UNIT.test(withoutUnit(text)) : SPLIT_NUMBER.test(text);
}

/** A stated decimal point rules out `1234,5`. Commas between thousands count with either mark. */
function canBeOneAmount(text: string, { decimalMark }: SplitRules): boolean {
  return readNumeral(withoutUnit(text)).some(({ mark }) => mark === MARKS.point || decimalMark !== 'point');
}
