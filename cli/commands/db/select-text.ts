import type { Database, Transaction } from '#actors/pocket/persistence/io/database.ts';
import { isLostConnection } from '#actors/pocket/persistence/io/server/database-errors.ts';
import { CodedError } from '#runtime/errors.ts';

interface Limits {
  readonly maxRows: number;
  readonly timeoutMs: number;
}

interface TextTable {
  readonly names: string[];
  readonly rows: (string | null)[][];
}

/** The extended protocol refuses a second statement, which could end the read-only transaction. */
const ONE_STATEMENT = { prepare: false, simple: false };

/** Runs a user's query. The values are PostgreSQL's own text, so no amount is rounded. @throws SQL_QUERY_FAILED */
export async function selectText(database: Database, query: string, limits: Limits): Promise<TextTable> {
  const table = await database.longTransaction((tx) =>
    fetchRows(tx, query, limits).catch((error: Error) => {
      if (isLostConnection(error)) throw error;
      throw new CodedError(
        'SQL_QUERY_FAILED',
        `${error.message}. Give one SELECT on the views of docs/reference/sql.md`,
      );
    }),
  );
  if (table.rows.length <= limits.maxRows) return table;
  throw new CodedError('SQL_QUERY_FAILED', `the result has more than ${limits.maxRows} rows. Add a LIMIT`);
}

/** Fetches one row more than the limit, to tell whether it is exceeded. */
async function fetchRows(tx: Transaction, query: string, { maxRows, timeoutMs }: Limits): Promise<TextTable> {
  await tx().unsafe(`set transaction read only; set local statement_timeout = ${timeoutMs}`);
  await tx().unsafe(`declare result no scroll cursor for ${query}`, [], ONE_STATEMENT);
  const result = await tx()
    .unsafe(`fetch ${maxRows + 1} from result`)
    .raw();
  return {
    names: result.columns.map(({ name }) => name),
    rows: result.map((row) => row.map((value) => value?.toString() ?? null)),
  };
}
