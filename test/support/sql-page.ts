import { codeBlocks } from './pages.ts';

/** The psql variables of docs/operate/sql.md. */
export type SqlVariables = Readonly<Record<'address' | 'servicer' | 'hash' | 'height' | 'time', string | number>>;

/** The queries of that page by their question, with the variables filled in as psql does. */
export function documentedQueries(variables: SqlVariables): Map<string, string> {
  const fill = (query: string): string =>
    query.replace(/(?<!:):('?)([a-z]+)\1/g, (_, quote, name: keyof SqlVariables) => quote + variables[name] + quote);
  return new Map([...codeBlocks('docs/operate/sql.md', 'sql')].map(([question, query]) => [question, fill(query)]));
}
