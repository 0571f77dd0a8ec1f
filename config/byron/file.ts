import { CodedError } from '#runtime/errors.ts';
import { respellKeys } from '#runtime/formats/key-case.ts';
import { parseJsonOrYaml } from '#runtime/formats/yaml.ts';
import { checkConfig, readConfigText } from '../load.ts';
import { type ByronConfigFile, byronConfigSchema, cardanoKeys } from './schema.ts';

/** Keys that identify a file of another kind, which would otherwise pass as a configuration with no settings. */
const OTHER_FILES: readonly (readonly [RegExp, string])[] = [
  [/^(?:Producers|[lL]ocalRoots|[pP]ublicRoots|bootstrapPeers)$/, 'a topology file. Pass it with --topology'],
  [/^(?:protocolConsts|systemStart)$/, 'a genesis file. Name the Byron one in ByronGenesisFile'],
  [/^NodeConfigFile$/, "the configuration of a node's client. Use the file that its NodeConfigFile names"],
  [/^(?:mainnet_\w+|core)$/, "cardano-sl's configuration, which is not supported. Use one of cardano-node"],
  [/^(?:Configuration|Protocol\w*Config)$/, 'a configuration in sections. Move its settings to the top level'],
];

/**
 * Reads a Byron node's configuration file, JSON or YAML. `ignored` lists the keys that have no effect.
 * @throws CONFIG_UNREADABLE, CONFIG_INVALID, ENOENT
 */
export function readByronConfigFile(name: string): { settings: ByronConfigFile; ignored: string[] } {
  const { value, lineOf } = parseJsonOrYaml(readConfigText(name), { name, code: 'CONFIG_UNREADABLE' });
  const invalid = (key: string, fix: string): CodedError => {
    const line = lineOf([key]);
    return new CodedError('CONFIG_INVALID', `${name}: line ${line}: ${fix}`, { file: name, line, key, fix });
  };
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalid('(file)', 'expected keys with values, such as {} or "minSeverity: Info"');

  const spelled = respellKeys(value, Object.keys(cardanoKeys));
  const ignored = Object.keys(spelled).filter((key) => !Object.hasOwn(byronConfigSchema.shape, key));
  for (const key of ignored) {
    const other = OTHER_FILES.find(([pattern]) => pattern.test(key));
    if (other !== undefined) throw invalid(key, `this is ${other[1]}`);
  }
  // To cardano-node, a key without a value is absent.
  const present = Object.entries(spelled).filter(([key, inner]) => inner !== null || !Object.hasOwn(cardanoKeys, key));
  return { settings: checkConfig(byronConfigSchema, { value: Object.fromEntries(present), lineOf }, name), ignored };
}
