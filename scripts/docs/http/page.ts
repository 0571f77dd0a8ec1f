import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Document, JsonSchema, Operation } from '#actors/pocket/rpc/io/openapi/types.ts';
import { GENERATED, markdownTable } from '../modules.ts';
import { openapiReference } from '../openapi.ts';
import { FieldTables, withoutV1 } from './field-tables.ts';
import { formatJson } from './format-json.ts';

/** A route belongs to the first topic that matches its path. */
const TOPICS: Readonly<Record<string, RegExp>> = {
  Submitting: /client\/(broadcast|dry_run)/,
  Accounts: /query\/(account|address|balance|circulating_|holding|supply|token_|top_|total_)/,
  'Blocks and transactions': /query\/(activity|block|height|tx|unconfirmed)|subscribe/,
  Staking: /query\/(delegations|epoch|validator|voting)/,
  'Governance and groups': /query\/(all_chain|governance|group|param|proposal|referend)/,
  Relays: /client\/|query\/(app|claims|fisherm|gateway|report|service|sessions|supported)/,
  IBC: /ibc\//,
  Proofs: /proof\//,
  'The node': /./,
};

interface Entry extends Operation {
  readonly method: string;
  readonly path: string;
}

/** The page of all routes. `notes.md.in` has its introduction, and further rules below the path of a route. */
export async function httpReference(root: string): Promise<string> {
  const document = JSON.parse(await openapiReference(root)) as Document;
  const [introduction, ...notes] = readFileSync(join(root, 'scripts/docs/http/notes.md.in'), 'utf8').split(/^@ /m);
  const noteOf = ({ path }: Entry) => notes.find((note) => note.startsWith(`${path}\n`))?.slice(path.length) ?? '';
  const tables = new FieldTables(document);
  const entries = Object.entries(document.paths)
    .flatMap(([path, methods]) => Object.entries(methods).map(([method, one]): Entry => ({ ...one, method, path })))
    .sort((a, b) => (a.path < b.path ? -1 : 1));
  const titles = Object.keys(TOPICS);
  const routesOf = (title: string) =>
    entries.filter(({ path }) => titles.find((one) => TOPICS[one]!.test(path)) === title);
  const parts = [
    GENERATED + introduction,
    '## Routes',
    markdownTable(
      ['Topic', 'Routes'],
      titles.map((title) => [title, routesOf(title).map(formatLink).join(', ')]),
    ),
    ...titles.flatMap((title) => [
      `## ${title}`,
      ...routesOf(title).flatMap((one) => [...formatRoute(one, tables), noteOf(one)]),
    ]),
    '## Shared types',
    ...tables.linkedTypes(),
  ];
  return `${parts.join('\n\n').replace(/\n{3,}/g, '\n\n')}\n`;
}

function formatLink({ method, path }: Entry): string {
  return `[${path.replace(/^\/v1\/((query|client|proof|ibc)\/)?/, '')}](#${method}-${path.replace(/\W/g, '')})`;
}

function formatRoute(entry: Entry, tables: FieldTables): string[] {
  const { description = '', content } = entry.responses[200]!;
  const { schema, example } = Object.values(content!)[0]!;
  const isText = typeof example === 'string';
  // A few words only repeat the summary.
  const detail =
    withoutV1(description).split(' ').length > 5 || /first|sorted/.test(description) ? withoutV1(description) : '';
  return [
    `### ${entry.method.toUpperCase()} ${entry.path}`,
    withoutV1(entry.summary),
    tables.request(requestSchema(entry)),
    `\`\`\`sh\n${formatCurl(entry)}\n\`\`\``,
    `\`\`\`${isText ? `text\n${example.trim()}` : `json\n${formatJson(example)}`}\n\`\`\``,
    detail,
    tables.response(schema),
  ];
}

function requestSchema({ requestBody, parameters = [] }: Entry): JsonSchema {
  if (requestBody) return requestBody.content['application/json']!.schema;
  return {
    properties: Object.fromEntries(
      parameters.map(({ name, schema, description }) => [name, { ...schema, description }]),
    ),
    required: parameters.filter(({ required }) => required).map(({ name }) => name),
  };
}

function formatCurl({ path, requestBody, parameters = [] }: Entry): string {
  if (requestBody)
    return `curl "$NODE${path}" --json '${formatJson(requestBody.content['application/json']!.example)}'`;
  const filled = path.replace(/{(\w+)}/, (_, name) => String(parameters.find((one) => one.name === name)!.example));
  const given = parameters.filter((one) => one.in === 'query' && one.example !== undefined);
  const query = given.map(({ name, example }) => `${name}=${example}`).join('&');
  return `curl "$NODE${filled}${query && `?${query}`}"`;
}
