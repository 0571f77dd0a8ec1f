import { CodedError } from '#runtime/errors.ts';

/** The result of a statement that always has a row, such as a count. Its absence must never read as 0 or as empty. */
export function firstRow<Row>([row]: readonly Row[]): Row {
  if (row !== undefined) return row;
  throw new CodedError('DATABASE_UNAVAILABLE', 'the database lacks a row that it must have: retry later');
}
