import { finished } from 'node:stream/promises';
import { AbandonedStatement } from '#runtime/io/postgres/errors.ts';
import type { Transaction } from '../database.ts';

/** The signature, flags and extension length of a binary COPY. They come with its first row. */
const FILE_HEAD_BYTES = 19;
/** The number of columns, and the length of the only one. The trailer is shorter. */
const ROW_HEAD_BYTES = 6;

/**
 * Passes each value of a query with one `bytea` column to `consume`, as it arrives. Ordinary results are in hex, and
 * leave three times as much garbage.
 */
export async function streamValues(tx: Transaction, query: string, consume: (value: Buffer) => void): Promise<void> {
  const stream = await tx().unsafe(`copy (${query}) to stdout (format binary)`).readable();
  let headBytes = FILE_HEAD_BYTES + ROW_HEAD_BYTES;
  // The server sends one message for each row, and a flowing stream does not join them.
  stream.on('data', (row: Buffer) => {
    try {
      if (row.length >= headBytes) consume(row.subarray(headBytes));
      headBytes = ROW_HEAD_BYTES;
    } catch (error) {
      stream.destroy(new AbandonedStatement(error));
    }
  });
  await finished(stream);
}
