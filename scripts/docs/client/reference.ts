import { join } from 'node:path';
import type * as ts from 'typescript/sync';
import { GENERATED, markdownTable } from '../modules.ts';
import { Declarations, isCallable, ownerOf, parametersOf, typeOf } from './declarations.ts';

/** The methods of `Connection` on which the others are built. Their options are not exported. */
const LOW_LEVEL = new Set(['call', 'requestJson', 'requestBytes', 'stream']);
/** The exported names of interfaces that have another in the source. */
const EXPORTED_AS: Readonly<Record<string, string>> = {
  ConnectionOptions: 'ClientOptions',
};

const code = (text: string): string => `\`${text}\``;

/** Lists the methods, messages, functions and options of both libraries. @throws if one has no doc comment */
export function clientReference(root: string): string {
  const [clientEntry, lightEntry] = [join(root, 'sdk/client.ts'), join(root, 'sdk/light-client.ts')];
  using source = new Declarations([clientEntry, lightEntry]);
  const [client, light] = [source.exportsOf(clientEntry), source.exportsOf(lightEntry)];
  const methods = (type: ts.Symbol, owner: string): ts.Symbol[] =>
    source.membersOf(type).filter((one) => ownerOf(one) === owner && !LOW_LEVEL.has(one.name));
  const clientMethods = (owner: string): string => callTable(source, methods(client.get('Client')!, owner));
  const options = [...client].filter(([name]) => name.endsWith('Options')).sort(([a], [b]) => (a < b ? -1 : 1));
  const shared = [...light.values()].filter((one) => isCallable(one) && client.has(one.name));
  const own = [...light.values()].filter((one) => !client.has(one.name));
  return `${GENERATED}# Client methods

Create a client of \`potoroo/client\` with \`new Client(urls, options)\`, which takes [\`ClientOptions\`](#clientoptions). [The guide](../develop/client.md) has programs to start
from, and [Client behaviour](client-behaviour.md) has the rules that the methods share.

Amounts are \`bigint\` in uPOKT, and heights are \`bigint\`. A \`Hex\` argument is hex in any letter case, or bytes, and an address can also be Bech32.
Results have addresses and hashes in lower-case hex.

## Queries

Queries trust the node. One that cannot read an earlier state, such as a history, refuses a \`height\`.

${clientMethods('QueryClient')}

## Transactions, proofs and relays

${clientMethods('Client')}

## Any route

\`Client\` and \`LightClient\` inherit these methods from \`Connection\`.

${clientMethods('Connection')}

## Messages

Each function of \`messages\` takes one object, builds a message, and checks it without a node. All take [\`addressPrefix\`](client-behaviour.md#addresses) too.

${messageTable(source, [...source.exportsOf(client.get('messages')!).values()])}

## Functions

${callTable(source, [...client.values()])}

## Options

${options.map(([name, type]) => optionsSection(source, name, type)).join('\n\n')}

## Light client

\`potoroo/light-client\` verifies [state proofs](../protocol/proofs.md). \`new LightClient(urls, trust, options)\` takes the URLs and options of \`Client\`, and has this method:

${callTable(source, methods(light.get('LightClient')!, 'LightClient'))}

Its functions need no node. They are ${shared.map(({ name }) => code(name)).join(', ')}, as above, and these:

${callTable(source, own)}
`;
}

function callTable(source: Declarations, symbols: readonly ts.Symbol[]): string {
  const rows = symbols
    .filter(isCallable)
    .map((one) => [code(`${one.name}(${parametersOf(one).join(', ')})`), code(typeOf(one)), describe(source, one)]);
  return markdownTable(['call', 'returns', 'meaning'], rows);
}

function messageTable(source: Declarations, symbols: readonly ts.Symbol[]): string {
  const rows = symbols.filter(isCallable).map((one) => {
    const fields = source.fieldsOf(one).filter((field) => field !== 'addressPrefix?');
    return [code(one.name), fields.map(code).join(', '), describe(source, one)];
  });
  return markdownTable(['function', 'fields', 'meaning'], rows);
}

/** Inherited options are only linked, if their own interface has a section. */
function optionsSection(source: Declarations, name: string, type: ts.Symbol): string {
  const sectionOf = (member: ts.Symbol): string => EXPORTED_AS[ownerOf(member)] ?? ownerOf(member);
  const members = source.membersOf(type);
  const bases = [...new Set(members.map(sectionOf))].filter((base) => base !== name && base.endsWith('Options'));
  const rows = members
    .filter((member) => bases.length === 0 || sectionOf(member) === name)
    .map((member) => [code(member.name), code(typeOf(member)), describe(source, member)]);
  const links = bases.map((base) => `[${code(base)}](#${base.toLowerCase()})`);
  return [
    `### ${name}`,
    ...(links.length > 0 ? [`Includes ${links.join(', ')}.`] : []),
    ...(rows.length > 0 ? [markdownTable(['option', 'type', 'meaning'], rows)] : []),
  ].join('\n\n');
}

function describe(source: Declarations, symbol: ts.Symbol): string {
  const comment = source.commentOf(symbol);
  if (comment === '') throw new Error(`${symbol.name} needs a doc comment for docs/reference/client.md`);
  return comment;
}
