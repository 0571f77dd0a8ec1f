import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as z from 'zod';
import type { Path } from '#config/environment.ts';
import { parseConfig, type TracedConfig } from '#config/load.ts';
import { nodeConfigSchema } from '#config/schema.ts';
import { Scrubber } from '../debug/dump/scrubber.ts';
import { listSettings, redactedConfig } from './settings.ts';

const SECRET = 'zk3v9qpl7xt2mw8r';
/** The keys whose text is a name, an address or a local file. Any other key, such as a new one, counts as a secret. */
const PUBLIC_KEYS = [
  /(?:_file|\.file|\.programs|\.module|\.schema|\.name|\.host|\.owner|\.address|\.application|_method)$/,
  /(?:_addresses|_methods|_servicers|\.allowed_headers|\.fields)\.0$/,
  /^p2p\.|^signer\.remote$/,
];
const PUBLISHED_URLS = /\.cors_origins\.0$|^rpc\.chain\.links\.0\.url$/;
const DATABASE_URLS = /^database\.(?:read_)?url$|valkey_url$/;

const WEB_URLS = [
  `https://${SECRET}@example.com`,
  `https://me:${SECRET}@example.com`,
  `https://${SECRET}.example.com`,
  `wss://example.com/v2/${SECRET}`,
  `https://example.com/?id=${SECRET}`,
];
const DATABASES = [
  `postgresql://me:${SECRET}@one:1,two:2/chain`,
  `postgresql://db/chain?password=${SECRET}`,
  `redis://${SECRET}@cache`,
  `rediss://cache/0?auth=${SECRET}`,
];
const TEXTS = [SECRET, `/health/${SECRET}`, `/health?id=${SECRET}`, `{"params":["${SECRET}"]}`, `Token ${SECRET}`];

/** The path of every value that can be any text. */
function listTextPlaces(schema: z.core.JSONSchema._JSONSchema | undefined, path: Path): Path[] {
  if (typeof schema !== 'object' || schema.enum !== undefined || schema.const !== undefined) return [];
  const { type, anyOf = schema.oneOf, properties = {}, additionalProperties, items } = schema;
  if (anyOf !== undefined) return anyOf.flatMap((one) => listTextPlaces(one, path));
  if (type === 'string' || type === undefined) return [path];
  return [
    ...Object.entries(properties).flatMap(([key, inner]) => listTextPlaces(inner, [...path, key])),
    ...listTextPlaces(additionalProperties, [...path, 'any']),
    ...[items ?? []].flat().flatMap((item) => listTextPlaces(item, [...path, 0])),
  ];
}

function plant(path: Path, text: string): TracedConfig {
  const config = path.reduceRight<unknown>((inner, step) => (step === 0 ? [inner] : { [step]: inner }), text);
  return { config: config as TracedConfig['config'], given: config, overrides: [] };
}

function textsFor(key: string): string[] {
  if (PUBLISHED_URLS.test(key)) return [];
  if (DATABASE_URLS.test(key)) return DATABASES;
  return PUBLIC_KEYS.some((one) => one.test(key)) ? WEB_URLS : [...WEB_URLS, ...TEXTS];
}

test('a secret in any place of the configuration is neither shown nor dumped', () => {
  const places = listTextPlaces(z.toJSONSchema(nodeConfigSchema, { io: 'input' }), []);
  assert.ok(places.some((path) => path.join('.') === 'servicer.services.any.health_check.path'));
  const leaks = places.flatMap((path) =>
    textsFor(path.join('.')).flatMap((text) => {
      const traced = plant(path, text);
      const log = `${JSON.stringify({ msg: `cannot use ${text}` })}\nrefused ${text}\nunknown key ${SECRET}`;
      const shared = JSON.stringify([redactedConfig(traced), listSettings(traced), new Scrubber(traced).scrub(log)]);
      return shared.includes(SECRET) ? `${path.join('.')} = ${text}` : [];
    }),
  );
  assert.deepEqual(leaks, []);
});

test('the error about an invalid setting quotes no secret', () => {
  for (const [path, text] of [
    [['telemetry', 'otlp_url'], `collector.example.com/?id=${SECRET}`],
    [['gateway', 'valkey_url'], `https://example.com/${SECRET}`],
    [['rpc', 'port'], `https://example.com/${SECRET}`],
  ] as const) {
    const isDiscreet = ({ message }: Error) => message.includes(path.join('.')) && !message.includes(SECRET);
    assert.throws(() => parseConfig(JSON.stringify(plant(path, text).config)), isDiscreet);
  }
});
