import { resolve } from 'node:path';
import * as z from 'zod';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { lineOf, type ParsedText, parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { hideUrl } from '#runtime/logging/hide-urls.ts';
import { shownValue } from '#runtime/logging/secrets.ts';
import { applyEnvironment, type Environment, type Override } from './environment.ts';
import { homeLayout } from './home-layout.ts';
import { type JsonSchema, type NodeConfig, nodeConfigSchema } from './schema.ts';

/** A configuration with a few hundred peers is about 10 kB. */
const CONFIG_BYTES_MAX = 1_000_000;
const UNREADABLE = 'CONFIG_UNREADABLE';

/** A configuration, and where its values come from. */
export interface TracedConfig {
  readonly config: NodeConfig;
  /** The keys that the file or the environment sets, without defaults. */
  readonly given: unknown;
  readonly overrides: readonly Override[];
}

/**
 * Reads and checks the configuration of a home, with the settings of the environment. Paths in the result are absolute.
 * @throws HOME_MISSING, CONFIG_UNREADABLE, CONFIG_INVALID
 */
export function loadConfig(home: string): NodeConfig {
  return traceConfig(home, process.env).config;
}

/** Like `loadConfig`, with the origin of the values. */
export function traceConfig(home: string, environment: Environment): TracedConfig {
  const layout = homeLayout(home);
  try {
    const parsed = parseConfigText(readConfigText(layout.config), layout.config);
    const overrides = applyEnvironment(parsed.value, environment);
    const config = checkConfig(nodeConfigSchema, parsed, layout.config, overrides);
    return { config: absolutePaths(config, layout.home), given: parsed.value, overrides };
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) throw error;
    throw new CodedError(
      'HOME_MISSING',
      `${layout.home} has no config.json: create a home with \`potoroo init\` (docs/operate/configure.md), or select another with --home`,
      { home: layout.home },
    );
  }
}

/** The text of a config.json. @throws CONFIG_UNREADABLE, ENOENT */
export function readConfigText(name: string): string {
  try {
    return readText({ name, code: UNREADABLE, maxBytes: CONFIG_BYTES_MAX });
  } catch (error) {
    if (error instanceof CodedError || hasCode(error, 'ENOENT')) throw error;
    throw new CodedError(UNREADABLE, `${name}: ${toErrorRecord(error).message}`, { file: name });
  }
}

/** Checks the text of a config.json; `name` is the file name for messages. @throws CONFIG_UNREADABLE, CONFIG_INVALID */
export function parseConfig(text: string, name = 'config.json'): NodeConfig {
  return checkConfig(nodeConfigSchema, parseConfigText(text, name), name);
}

export function parseConfigText(text: string, name: string): ParsedText {
  return { value: parseJson(text, { name, code: UNREADABLE }), lineOf: (path) => lineOf(text, path) };
}

/** Checks a parsed configuration file against its schema. @throws CONFIG_INVALID */
export function checkConfig<T>(
  schema: z.ZodType<T>,
  parsed: ParsedText,
  name: string,
  overrides: readonly Override[] = [],
): T {
  const result = schema.safeParse(parsed.value);
  if (result.success) return result.data;
  throw invalid(schema, name, parsed, result.error.issues[0]!, overrides);
}

function absolutePaths(config: NodeConfig, home: string): NodeConfig {
  const at = (path: string): string => (path === '' ? '' : resolve(home, path));
  const { chain } = config.rpc;
  return {
    ...config,
    genesis_file: at(config.genesis_file),
    ...(config.extensions && { extensions: config.extensions.map((one) => ({ ...one, module: at(one.module) })) }),
    log: { ...config.log, file: at(config.log.file) },
    signer: {
      ...config.signer,
      key_file: at(config.signer.key_file),
      password_file: at(config.signer.password_file),
      record_file: at(config.signer.record_file),
      remote_key_file: at(config.signer.remote_key_file),
    },
    p2p: {
      ...config.p2p,
      key_file: at(config.p2p.key_file),
      peers_file: at(config.p2p.peers_file),
      rules_file: at(config.p2p.rules_file),
    },
    consensus: { ...config.consensus, journal_file: at(config.consensus.journal_file) },
    rpc: {
      ...config.rpc,
      address_file: at(config.rpc.address_file),
      ...(chain?.logo_file && { chain: { ...chain, logo_file: at(chain.logo_file) } }),
    },
    telemetry: { ...config.telemetry, address_file: at(config.telemetry.address_file) },
    servicer: {
      ...config.servicer,
      password_file: at(config.servicer.password_file),
      services: Object.fromEntries(
        Object.entries(config.servicer.services).map(([id, one]) => [id, { ...one, ca_file: at(one.ca_file) }]),
      ),
    },
    gateway: { ...config.gateway, password_file: at(config.gateway.password_file) },
    fisherman: { ...config.fisherman, password_file: at(config.fisherman.password_file) },
  };
}

/** A URL, path, header or body for another server may have a key anywhere in it. So may any setting of an extension. */
const SECRET_KEYS = [
  /^servicer\.services(?:\.[^.]+(?:\.(?:url|ws_url|headers.*|health_check(?:\.path|\.body)?))?)?$/,
  /fallback_url|\.node_url|\.otlp_url|\.api_keys/,
  /^chains(?:\.[^.]+|\..+\.url)?$/,
  /^fisherman\.gateways(?!.*application$)/,
  /^fisherman\.services\..+\.(?:path$|body(?:\.|$))/,
  /^extensions\.\d+\.config/,
];

/** True if the value at this path must never be printed. Other values only lose the secrets of a URL. */
export function isSecret(path: readonly PropertyKey[], overrides: readonly Override[]): boolean {
  const key = path.map(String).join('.');
  return SECRET_KEYS.some((pattern) => pattern.test(key)) || overrideAt(path, overrides)?.isFromFile === true;
}

/** The variable that set the value at this path, or a list or map around it. */
export function overrideAt(path: readonly PropertyKey[], overrides: readonly Override[]): Override | undefined {
  return overrides.findLast((override) => override.path.every((step, i) => step === path[i]));
}

/** Builds an error that names the key and its value, with the schema's description as advice. */
function invalid(
  schema: z.ZodType,
  name: string,
  parsed: ParsedText,
  issue: z.core.$ZodIssue,
  overrides: readonly Override[],
): CodedError {
  const unknownKey = issue.code === 'unrecognized_keys' ? issue.keys[0]! : null;
  const path = unknownKey === null ? issue.path : [...issue.path, unknownKey];
  const key = path.map(String).join('.') || '(file)';
  const value = valueAt(parsed.value, path);
  const shown = shownValue(
    typeof value === 'string' ? hideUrl(value) : value,
    unknownKey === null && !isSecret(path, overrides),
  );
  const described = schemaAt(schema, issue.path);
  const fix =
    unknownKey === null
      ? [issue.message, described?.description].filter(Boolean).join('. ')
      : `unknown key. Remove it, or use one of ${Object.keys(described?.properties ?? {}).join(', ')}`;
  const variable = overrideAt(path, overrides)?.variable;
  const line = parsed.lineOf(path);
  const [location, origin] = variable ? [variable, { variable }] : [`${name}: line ${line}`, { file: name, line }];
  return new CodedError('CONFIG_INVALID', `${location}: ${key} is ${shown}: ${fix}`, {
    ...origin,
    key,
    value: shown,
    fix,
  });
}

function schemaAt(schema: z.ZodType, path: readonly PropertyKey[]): JsonSchema | undefined {
  let described: JsonSchema | undefined = z.toJSONSchema(schema, { io: 'input' }) as JsonSchema;
  for (const step of path) described = described?.properties?.[String(step)];
  return described;
}

export function valueAt(json: unknown, path: readonly PropertyKey[]): unknown {
  let value = json;
  for (const step of path) {
    if (typeof value !== 'object' || value === null) return undefined;
    value = (value as Record<PropertyKey, unknown>)[step];
  }
  return value;
}
