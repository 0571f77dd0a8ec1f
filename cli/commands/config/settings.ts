import { isContainer, type Path } from '#config/environment.ts';
import { isSecret, overrideAt, type TracedConfig, valueAt } from '#config/load.ts';
import { hideUrl } from '#runtime/logging/hide-urls.ts';
import { HIDDEN, withoutPassword } from '#runtime/logging/secrets.ts';

export interface Setting {
  readonly key: string;
  readonly value: unknown;
  /** `default`, `config.json`, or the name of a variable. */
  readonly source: string;
}

/** The node sends these to any client. */
const PUBLIC_URL = /\.cors_origins\.|^rpc\.chain\.links\.\d+\.url$/;

/** The effective configuration without its secrets. */
export function redactedConfig({ config, overrides }: TracedConfig): unknown {
  const redact = (value: unknown, path: Path): unknown => {
    if (Array.isArray(value)) return value.map((item, index) => redact(item, [...path, index]));
    if (isContainer(value)) {
      return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, redact(inner, [...path, key])]));
    }
    if (typeof value !== 'string' || value === '') return value;
    if (isSecret(path, overrides)) return HIDDEN;
    return PUBLIC_URL.test(path.join('.')) ? withoutPassword(value) : hideUrl(value);
  };
  return redact(config, []);
}

/** Every key with its redacted value and its source. Each entry of a list has its own row. */
export function listSettings(traced: TracedConfig): Setting[] {
  const list = (value: unknown, path: Path): Setting[] => {
    const entries = Array.isArray(value) ? [...value.entries()] : isContainer(value) ? Object.entries(value) : [];
    if (entries.length > 0) return entries.flatMap(([step, inner]) => list(inner, [...path, step]));
    const isGiven = valueAt(traced.given, path) !== undefined;
    const source = isGiven ? (overrideAt(path, traced.overrides)?.variable ?? 'config.json') : 'default';
    return [{ key: path.join('.'), value, source }];
  };
  return list(redactedConfig(traced), []);
}
