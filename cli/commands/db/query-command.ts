import { type CommonFlags, resolveHomeToRead, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson, usageError } from '../../terminal/terminal.ts';
import { checkHexLiterals } from './hex-literals.ts';

/** The result is held in memory, and the query competes with the node's commits. */
const LIMITS = { maxRows: 10_000, timeoutMs: 30_000 };

export function sqlQueryCommand(): Command {
  return withNode(new Command('query'))
    .description("Run a SQL query on a node's database, and print its rows; safe while the node runs")
    .argument('<sql>', 'one SELECT statement; docs/reference/sql.md lists the views')
    .jsonOption()
    .notes(`
The query runs as the node's own database user, in a read-only transaction. It can take ${LIMITS.timeoutMs / 1_000} s and return ${LIMITS.maxRows} rows.
In JSON, each value is a string or null. For larger results, programs and other people's queries, use \`potoroo db reader\`.
`)
    .examples('potoroo db query "select height, time from v_blocks order by height desc limit 5" --home ./node')
    .action(async (query: string, { json, ...target }: CommonFlags) => {
      checkHexLiterals(query);
      const [{ withChain }, { selectText }] = await Promise.all([
        import('../../chain/home-chain.ts'),
        import('./select-text.ts'),
      ]);
      const { home } = resolveHomeToRead(target);
      const { names, rows } = await withChain({ home, mayRun: true }, ({ database }) =>
        selectText(database, query, LIMITS),
      );
      if (!json) return print(formatColumns([names, ...rows.map((row) => row.map((value) => value ?? ''))]));
      if (new Set(names).size < names.length) throw usageError('two columns have the same name. Rename one with AS');
      printJson(rows.map((row) => Object.fromEntries(names.map((name, column) => [name, row[column]]))));
    });
}
