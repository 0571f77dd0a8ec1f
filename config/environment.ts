/** Configuration keys from `POTOROO_…` environment variables. The rules are in docs/reference/node.md. */
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { configJsonSchema, type JsonSchema } from './schema.ts';

const PREFIX = 'POTOROO_';
/** Keys contain single underscores, so two separate the levels. */
const SEPARATOR = '__';
const FROM_FILE = 'FILE';
/** The same limit as for config.json. */
const MAX_FILE_BYTES = 1_000_000;

/**
 * The keys outside sections. Other names without a separator belong to other programs, such as the POTOROO_RPC_PORT
 * that Kubernetes sets for a Service named potoroo-rpc.
 */
const TOP_LEVEL_KEYS = [
  'GENESIS_FILE',
  'RELAYS_FROM_HEIGHT',
  'HALT_HEIGHT',
  'SKIP_UPGRADES',
  'OUTPUT_ADDRESSES',
  'EXTENSIONS',
];

/** The value of the variable NAME_PORT that Kubernetes sets for each Service. */
const SERVICE_LINK = /^(?:tcp|udp|sctp):\/\//;

export type Environment = Readonly<Record<string, string | undefined>>;
export type Path = readonly (string | number)[];

/** A key that a variable has set. */
export interface Override {
  readonly variable: string;
  readonly path: Path;
  /** The value was read from a file, and is taken to be a secret. */
  readonly isFromFile: boolean;
}

type Container = Record<string | number, unknown>;

/**
 * Writes the environment's settings into a parsed config.json. The caller validates the result.
 * @throws CONFIG_INVALID if a variable names no key, CONFIG_UNREADABLE if its file or JSON cannot be read
 */
export function applyEnvironment(config: unknown, environment: Environment): Override[] {
  for (const [variable, fix] of findMisspelled(environment))
    if (!SERVICE_LINK.test(environment[variable] ?? '')) throw invalid(variable, `is no setting. ${fix}`);
  // In this order, a list or map is set before its entries, and entry 9 before entry 10.
  const variables = Object.keys(environment).filter(isSetting);
  if (variables.length === 0 || !isContainer(config)) return [];
  variables.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const root = configJsonSchema();
  return variables.map((variable) => {
    if (`${variable}${SEPARATOR}${FROM_FILE}` in environment)
      throw invalid(variable, 'is also set from a file: unset one');
    const { parent, path, schema, isFromFile } = locate(config, root, variable);
    const text = isFromFile ? readSecret(variable, environment[variable]!) : environment[variable]!;
    // A secret for a key without a type, as in an extension's settings, stays text even if it looks like a number.
    const isText = isFromFile && Object.keys(schema).length === 0;
    parent[path.at(-1)!] = isText ? text : parseValue(text, schema, variable);
    return { variable, path, isFromFile };
  });
}

/** A warning for each variable that looks like a setting, but is ignored because Kubernetes has set it. */
export function environmentWarnings(environment: Environment): string[] {
  return findMisspelled(environment).map(([variable, fix]) => `${variable} is ignored. ${fix}`);
}

/** The variables that name a whole section, or lack the two underscores between levels, each with its fix. */
function findMisspelled(environment: Environment): [string, string][] {
  const candidates = Object.keys(environment).filter((name) => name.startsWith(PREFIX) && !isSetting(name));
  // Nearly every process has only this variable, and need not build the schema.
  if (candidates.every((name) => name === 'POTOROO_HOME')) return [];
  const fixes = new Map<string, string>();
  for (const [name, { properties }] of Object.entries(configJsonSchema().properties!)) {
    if (properties === undefined) continue;
    const section = PREFIX + name.toUpperCase();
    fixes.set(section, `Set each key of the section separately, as ${section}${SEPARATOR}KEY`);
    for (const key of Object.keys(properties).map((one) => one.toUpperCase())) {
      fixes.set(`${section}_${key}`, `To set that key, use ${section}${SEPARATOR}${key}`);
    }
  }
  return candidates.filter((name) => fixes.has(name)).map((name) => [name, fixes.get(name)!]);
}

function isSetting(name: string): boolean {
  return name.startsWith(PREFIX) && (name.includes(SEPARATOR) || TOP_LEVEL_KEYS.includes(name.slice(PREFIX.length)));
}

/** Follows a variable's name through the schema and the configuration, and creates missing sections on the way. */
function locate(config: Container, root: JsonSchema, variable: string) {
  const [first, ...rest] = variable.slice(PREFIX.length).split(SEPARATOR);
  let parent = config;
  let { key, schema } = childOf(root, parent, first!, variable);
  const path = [key];
  for (const [index, word] of rest.entries()) {
    // `log.file` is a key, not the suffix.
    const isFromFile = word === FROM_FILE && index === rest.length - 1 && !schema.properties?.file;
    if (isFromFile) return { parent, path, schema, isFromFile };
    if (!isContainer(parent[key])) parent[key] = schema.type === 'array' ? [] : {};
    parent = parent[key] as Container;
    ({ key, schema } = childOf(schema, parent, word, variable));
    path.push(key);
  }
  return { parent, path, schema, isFromFile: false };
}

/** The key of a section, the name in a map or the index in a list that one word of a variable stands for. */
function childOf(schema: JsonSchema, value: Container, word: string, variable: string) {
  const { properties, items, additionalProperties } = schema;
  const matches = (name: string) => name.toUpperCase().replaceAll('-', '_') === word.toUpperCase().replaceAll('-', '_');
  if (properties) {
    const key = Object.keys(properties).find(matches);
    if (key !== undefined) return { key: key as string | number, schema: properties[key]! };
    throw invalid(
      variable,
      `has the unknown key ${word}. Use one of ${Object.keys(properties).join(', ').toUpperCase()}`,
    );
  }
  if (items && Array.isArray(value)) {
    if (/^\d+$/.test(word) && Number(word) <= value.length) return { key: Number(word), schema: items };
    throw invalid(variable, `has the list index ${word}. Use 0 to ${value.length}`);
  }
  if (typeof additionalProperties === 'object' && word !== '') {
    const key = Object.hasOwn(value, word) ? word : (Object.keys(value).find(matches) ?? word);
    return { key, schema: additionalProperties };
  }
  throw invalid(variable, `has no key ${word} at that level. See docs/reference/config.md`);
}

function readSecret(variable: string, file: string): string {
  try {
    return readText({ name: file, code: 'CONFIG_UNREADABLE', maxBytes: MAX_FILE_BYTES }).replace(/[\r\n]+$/, '');
  } catch (error) {
    // The message of a system error quotes the path, which could be a secret that was put in the wrong variable.
    const { code } = toErrorRecord(error);
    const cause = code === 'CONFIG_UNREADABLE' ? `it is not text of at most ${MAX_FILE_BYTES} bytes` : code;
    throw new CodedError('CONFIG_UNREADABLE', `${variable} must name a readable file (${cause})`, { variable });
  }
}

/** Text that is not of the key's type is returned as it is, so that validation explains what is expected. */
function parseValue(text: string, schema: JsonSchema, variable: string): unknown {
  const alternatives = schema.anyOf ?? schema.oneOf ?? [schema];
  if (alternatives.every(({ type }) => type === 'string')) return text;
  const trimmed = text.trim();
  if (/^[[{]/.test(trimmed)) return parseJson(trimmed, { name: variable, code: 'CONFIG_UNREADABLE' });
  if (schema.items)
    return trimmed === '' ? [] : trimmed.split(/\s*[,\n]\s*/).map((item) => parseValue(item, schema.items!, variable));
  if (/^(?:true|false)$/i.test(trimmed)) return trimmed.toLowerCase() === 'true';
  return /^-?\d+(?:\.\d+)?$/.test(trimmed) ? Number(trimmed) : text;
}

export function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null;
}

function invalid(variable: string, fix: string): CodedError {
  return new CodedError('CONFIG_INVALID', `${variable} ${fix}`, { variable, fix });
}
