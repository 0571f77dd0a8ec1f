import * as z from 'zod';
import { byronConfigSchema, cardanoKeys } from '#config/byron/schema.ts';
import { ibcConfigSchema } from '#config/ibc.ts';
import { configJsonSchema, type JsonSchema } from '#config/schema.ts';
import { GENERATED, markdownTable } from './modules.ts';

const HEAD = ['key', 'type', 'default', 'meaning'];
/** A new network never needs these. */
const OLD_NETWORK_KEYS = ['relays_from_height', 'upgrade_v2'];
/** The schema has only the usual value of these defaults, or none. Their descriptions give the rule. */
const MACHINE_DEFAULTS = [
  'supervision.max_heap_mb',
  'supervision.max_external_mb',
  'utility.verify_threads',
  'gateway.max_buffered_bytes',
  'servicer.max_buffered_bytes',
];

/** Lists every configuration key, from the schema that validates the file. */
export async function configReference(): Promise<string> {
  const schema = configJsonSchema();
  const sections: string[] = [];
  const single: string[][] = [];
  const old: string[][] = [];
  for (const [name, part] of Object.entries(schema.properties ?? {})) {
    if (OLD_NETWORK_KEYS.includes(name)) old.push(...rows(name, part, false));
    else if (part.properties === undefined) single.push(...rows(name, part, false));
    else sections.push(`## ${name}\n\n${markdownTable(HEAD, nestedRows(name, part))}\n`);
  }
  return `${GENERATED}# Configuration

These are the keys of \`config.json\`. Unknown keys are rejected. A key can be omitted unless it is marked as required.
In a key, \`<name>\` stands for an entry of a map and \`[]\` for an element of a list.
[Configure a node](../operate/configure.md) shows how to set and check them.

${markdownTable(HEAD, single)}

${sections.join('\n')}
## Keys for old networks

Only a network that began at protocol version 1 needs these.

${markdownTable(HEAD, old)}
`;
}

/** JSON Schema of the configuration file, for editors. */
export async function configSchemaReference(): Promise<string> {
  return `${JSON.stringify(configJsonSchema(), null, 2)}\n`;
}

/** Lists the keys of ibc.json. The two kinds of chain share most keys, which are listed once. */
export function ibcConfigReference(): string {
  const { chains, log, supervision, telemetry, ...others } = propertiesOf(ibcConfigSchema);
  const [potoroo, cosmos] = alternatives(chains!.additionalProperties as JsonSchema).map((kind) =>
    nestedRows('chains.<name>', kind),
  );
  const shared = new Set(potoroo!.map(String));
  const onlyCosmos = cosmos!.filter((row) => !shared.has(String(row)));
  return `${GENERATED}# IBC relayer configuration

These are the keys of \`ibc.json\`, which [the relayer](../ibc/relayer.md) reads. Paths are relative to the file, and the relayer writes
\`run/\` and \`crashes/\` beside it. Restart the relayer after you change any key but \`substitutes\`.

## Chains

${chains!.description}. A Potoroo network has these keys:

${markdownTable(HEAD, potoroo!)}

A Cosmos chain has the same keys, with these changes and additions:

${markdownTable(HEAD, onlyCosmos)}

## Links and packets

${keyTable(Object.entries(others))}

## Logs and metrics

\`log\`, \`supervision\` and \`telemetry\` are as in [a node's configuration](config.md), except for this default:

${keyTable([['telemetry.port', telemetry!.properties!.port!]])}
`;
}

export function byronConfigReference(): string {
  const { log, supervision, ...others } = propertiesOf(byronConfigSchema);
  const keys = Object.entries(others);
  return `${GENERATED}# Byron node configuration

These are the keys of a [Byron node](../byron.md)'s \`config.json\` or \`config.yaml\`, or of the file given with \`--config\`. \`{}\` is enough
for a node that does not forge. Paths are relative to the file.

## Keys of cardano-node

They may be in any letter case. Other keys have no effect, and the node logs their names on start. A file of another kind, such as a
topology or the configuration of cardano-sl, is refused.

${keyTable(keys.filter(([name]) => name in cardanoKeys))}

## Keys of Potoroo

These take precedence over the keys above. The section \`forge\` enables forging, even if it is empty. \`log\` and \`supervision\` are as in
[a node's configuration](config.md), but the [log level](byron.md#log-level) comes from cardano-node's keys.

${keyTable(keys.filter(([name]) => !(name in cardanoKeys)))}
`;
}

function propertiesOf(schema: z.ZodType): NonNullable<JsonSchema['properties']> {
  return (z.toJSONSchema(schema, { io: 'input' }) as JsonSchema).properties!;
}

/** A table of optional keys, and of everything below them. */
function keyTable(keys: readonly [string, JsonSchema][]): string {
  return markdownTable(
    HEAD,
    keys.flatMap(([name, part]) => rows(name, part, false)),
  );
}

/** The rows for a key and everything below it. A section gets a row of its own only if it has a description. */
function rows(key: string, part: JsonSchema, isRequired: boolean): string[][] {
  if (part.properties !== undefined) {
    const heading = part.description === undefined ? [] : [[`\`${key}\``, 'object', '', part.description]];
    return [...heading, ...nestedRows(key, part)];
  }
  const own = [`\`${key}\``, typeText(part), isRequired ? 'required' : defaultText(key, part), part.description ?? ''];
  return [own, ...nestedRows(key, part)];
}

/** The rows for the keys inside objects, maps, lists and unions, at any depth. */
function nestedRows(key: string, part: JsonSchema): string[][] {
  const { properties = {}, required = [], items, additionalProperties: values } = part;
  return [
    ...Object.entries(properties).flatMap(([name, inner]) => rows(`${key}.${name}`, inner, required.includes(name))),
    ...(typeof values === 'object' ? nestedRows(`${key}.<name>`, values) : []),
    ...(items === undefined ? [] : nestedRows(`${key}[]`, items)),
    ...alternatives(part).flatMap((alternative) => nestedRows(key, alternative)),
  ];
}

function alternatives({ anyOf, oneOf }: JsonSchema): JsonSchema[] {
  return anyOf ?? oneOf ?? [];
}

function defaultText(key: string, part: JsonSchema): string {
  if (MACHINE_DEFAULTS.includes(key)) return '[by machine](node.md#the-machine)';
  return part.default === undefined ? '' : `\`${JSON.stringify(part.default)}\``;
}

export function typeText(part: JsonSchema): string {
  if (part.const !== undefined) return JSON.stringify(part.const);
  if (part.enum !== undefined) return part.enum.map((one) => JSON.stringify(one)).join(', ');
  if (part.type === 'array') return `list of ${typeText(part.items ?? {})}`;
  if (typeof part.additionalProperties === 'object') return `map of ${typeText(part.additionalProperties)}`;
  if (alternatives(part).length > 0) return alternatives(part).map(typeText).join(' or ');
  const { minimum, maximum } = part;
  const from = minimum === undefined || minimum === Number.MIN_SAFE_INTEGER ? '' : `from ${minimum}`;
  const to = maximum === undefined || maximum === Number.MAX_SAFE_INTEGER ? '' : `to ${maximum}`;
  return [[part.type ?? 'any'].flat().join(' or '), from, to].filter((word) => word !== '').join(' ');
}
