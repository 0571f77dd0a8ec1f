import { configJsonSchema, type JsonSchema } from '../../config/schema.ts';
import { GENERATED, markdownTable } from './modules.ts';

const HEAD = ['key', 'type', 'default', 'meaning'];

/** Lists every configuration key, from the schema that validates the file. */
export async function configReference(): Promise<string> {
  const schema = configJsonSchema();
  const sections: string[] = [];
  const single: string[][] = [];
  for (const [name, part] of Object.entries(schema.properties ?? {})) {
    if (part.properties === undefined) single.push(...rows(name, part, false));
    else sections.push(`## ${name}\n\n${markdownTable(HEAD, nestedRows(name, part))}\n`);
  }
  return `${GENERATED}# Configuration

These are the keys of \`config.json\`. Unknown keys are rejected. A key can be omitted unless it is marked as required.
In a key, \`<name>\` stands for an entry of a map and \`[]\` for an element of a list.

${markdownTable(HEAD, single)}

${sections.join('\n')}`;
}

/** JSON Schema of the configuration file, for editors. */
export async function configSchemaReference(): Promise<string> {
  return `${JSON.stringify(configJsonSchema(), null, 2)}\n`;
}

/** The rows for a key and everything below it. A plain section gets no row of its own. */
function rows(key: string, part: JsonSchema, isRequired: boolean): string[][] {
  if (part.properties !== undefined) return nestedRows(key, part);
  const standard = part.default === undefined ? '' : `\`${JSON.stringify(part.default)}\``;
  const own = [`\`${key}\``, typeText(part), isRequired ? 'required' : standard, part.description ?? ''];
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

function typeText(part: JsonSchema): string {
  if (part.const !== undefined) return JSON.stringify(part.const);
  if (part.enum !== undefined) return part.enum.map((one) => JSON.stringify(one)).join(', ');
  if (part.type === 'array') return `list of ${typeText(part.items ?? {})}`;
  if (typeof part.additionalProperties === 'object') return `map of ${typeText(part.additionalProperties)}`;
  if (alternatives(part).length > 0) return alternatives(part).map(typeText).join(' or ');
  const { minimum, maximum } = part;
  const from = minimum === undefined || minimum === Number.MIN_SAFE_INTEGER ? '' : `from ${minimum}`;
  const to = maximum === undefined || maximum === Number.MAX_SAFE_INTEGER ? '' : `to ${maximum}`;
  return [part.type ?? 'any', from, to].filter((word) => word !== '').join(' ');
}
