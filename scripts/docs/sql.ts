import { createReaderSchema, readerSchemaOf } from '#actors/pocket/persistence/io/reader/reader-schema.ts';
import { migrateSchema, withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { BALANCE_REASONS } from '#chain/state/balance-changes.ts';
import { GENERATED, markdownTable } from './modules.ts';
import { DERIVED_REASONS, FUNCTIONS, VIEWS } from './sql-descriptions.ts';

const SCHEMA = 'potoroo';

interface Catalog {
  readonly columns: readonly { view: string; name: string; type: string }[];
  readonly functions: readonly { name: string; parameters: string; result: string }[];
}

/** Lists what a reader finds in a new database. @throws if that differs from what sql-descriptions.ts describes */
export async function sqlReference(): Promise<string> {
  const { columns, functions } = await readCatalog();
  const viewNames = columns.map(({ view }) => view);
  requireSameNames([...viewNames, ...functions.map(({ name }) => name)], Object.keys({ ...VIEWS, ...FUNCTIONS }));
  const views = Object.entries(VIEWS).map(([view, [summary, notes = {}]]) => {
    const own = columns.filter((column) => column.view === view);
    const names = own.map(({ name }) => name);
    requireSameNames(names, [...names, ...Object.keys(notes)]);
    const rows = own.map(({ name, type }) => [`\`${name}\``, type, notes[name] ?? '']);
    return `### ${view}\n\n${summary}\n\n${markdownTable(['column', 'type', 'notes'], rows)}\n`;
  });
  const calls = Object.entries(FUNCTIONS).map(([wanted, summary]) => {
    const { parameters, result } = functions.find(({ name }) => name === wanted)!;
    return [`\`${wanted}(${parameters})\``, `\`${result}\``, summary];
  });
  const reasons = Object.entries({ ...BALANCE_REASONS, ...DERIVED_REASONS }).map(([name, text]) => [
    `\`${name}\``,
    text,
  ]);
  return `${GENERATED}# SQL views and functions

These views and functions are stable: a release may add columns at the end, and changes no existing one. The tables behind them may change in any
release. [Query the chain in SQL](../develop/sql.md) shows how to connect. They also work on a standby.

- The schema is \`database.schema\` (default \`${SCHEMA}\`).
- Hashes, addresses and keys are lower-case hex. Amounts are in uPOKT, or in the smallest unit of their \`denom\`.
- In a view of the current state, \`height\` is that of the row's last change.
- A NUL character in text is shown as U+FFFD.
- On a node that was pruned or started from a snapshot, the views have only the later rows. \`v_retention\` gives the first block.

## Keep queries fast

With [indexed rows](../develop/sql.md#indexed-rows), conditions on a hash, address, height, time, memo or message type use an index. So does a search for failures. These cases remain:

| Query | It reads | Write instead |
| --- | --- | --- |
| \`count(*)\` of \`v_transactions\` | Every transaction | \`select sum(transactions) from v_blocks\` |
| A condition on \`amount\`, or inside \`message\` | Every transaction | Add a condition on \`time\`, \`height\` or \`message_type\` |
| The latest rows of a busy account's history | Up to all rows of that account | \`latest_of(A, 10)\`, \`latest_balances_of(A, height, 10)\` |

Without indexed rows, \`v_transactions\` is fast only by \`height\` and \`time\`. Use \`transaction_by_hash(X)\` for a hash, \`v_account_transactions\` for an address,
and \`account_at(A, height)\` for one balance.

## Views

${views.join('\n')}
## Reasons

The values of \`reason\` in \`v_balance_changes\`.

${markdownTable(['reason', 'meaning'], reasons)}

## Functions

The parameter \`at\` is a height, and a null \`most\` means no limit. On a node that was pruned or started from a snapshot, a function that is given an
earlier height fails with SQLSTATE \`PT410\` (\`HEIGHT_PRUNED\`). A height above the latest block fails with \`PT404\` (\`BLOCK_NOT_FOUND\`), except that
10^12 or more means the latest, and \`fees_at\` knows the next block. Unlike in the API, height 0 is genesis.

${markdownTable(['function', 'result', 'meaning'], calls)}
`;
}

function requireSameNames(found: readonly string[], described: readonly string[]): void {
  const odd = new Set([...found, ...described].filter((name) => found.includes(name) !== described.includes(name)));
  if (odd.size > 0)
    throw new Error(`scripts/docs/sql-descriptions.ts and the database disagree on: ${[...odd].join(', ')}`);
}

async function readCatalog(): Promise<Catalog> {
  const server = await testServer();
  const offered = readerSchemaOf(SCHEMA);
  try {
    await migrateSchema(server.url, SCHEMA);
    return await withDatabase(server.url, SCHEMA, (database) =>
      database.transaction(Number.POSITIVE_INFINITY, async (tx) => {
        await createReaderSchema(tx, SCHEMA);
        const columns = await tx()<Catalog['columns']>`
          select c.relname as view, a.attname as name, format_type(a.atttypid, null) as type
          from pg_class c join pg_attribute a on a.attrelid = c.oid
          where c.relnamespace = ${offered}::text::regnamespace and a.attnum > 0 order by a.attnum`;
        const functions = await tx()<Catalog['functions']>`
          select proname as name, pg_get_function_arguments(oid) as parameters, pg_get_function_result(oid) as result
          from pg_proc where pronamespace = ${offered}::text::regnamespace`;
        return { columns, functions };
      }),
    );
  } finally {
    await server.stop();
  }
}
