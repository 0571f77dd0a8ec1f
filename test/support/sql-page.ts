import { codeBlocks, readPage } from './pages.ts';

/** The psql variables of docs/develop/sql.md and examples/queries.sql. */
export type SqlVariables = Readonly<Record<'address' | 'servicer' | 'hash' | 'height' | 'time', string | number>>;

/** The queries of both files by their question, with the variables filled in as psql does. */
export function documentedQueries(variables: SqlVariables): Map<string, string> {
  const fill = (query: string): string =>
    query.replace(/(?<!:):('?)([a-z]+)\1/g, (_, quote, name: keyof SqlVariables) => quote + variables[name] + quote);
  const examples = [...readPage('examples/queries.sql').matchAll(/^-- (.*\?)\n(?:--.*\n)*([^;]+;\n)/gm)].map(
    ([, question, query]) => [question!, query!] as const,
  );
  return new Map(
    [...codeBlocks('docs/develop/sql.md', 'sql'), ...examples].map(([question, query]) => [question, fill(query)]),
  );
}
