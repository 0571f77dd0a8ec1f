import { dirname, resolve } from 'node:path';
import * as z from 'zod';
import { type EndpointConfig, GAS_PRICE, ibcRelayerConfigSchema } from '#actors/pocket/ibc-relayer/config.ts';
import { parseGasPrice } from '#actors/pocket/ibc-relayer/core/cosmos/gas-price.ts';
import { telemetryConfigSchema } from '#actors/telemetry/config.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import type { ParsedText } from '#runtime/formats/text.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { homeLayout } from './home-layout.ts';
import { checkConfig, parseConfigText, readConfigText } from './load.ts';
import { logSchema, section, supervisionSchema } from './schema.ts';

/** The IBC relayer's ibc.json. */
export const ibcConfigSchema = ibcRelayerConfigSchema
  .extend({
    log: section(logSchema),
    supervision: section(supervisionSchema),
    telemetry: section(
      telemetryConfigSchema.extend({
        port: z.int().min(0).max(65_535).default(0).describe('TCP port of /metrics. 0 picks a free port'),
      }),
    ),
  })
  .superRefine(({ chains, links, substitutes }, context) => {
    for (const [name, chain] of Object.entries(chains)) {
      if (
        chain.type !== 'cosmos' ||
        ![chain.gas_price, chain.max_gas_price ?? ''].every((text) => GAS_PRICE.test(text))
      )
        continue;
      const [usual, highest] = [parseGasPrice(chain.gas_price), parseGasPrice(chain.max_gas_price!)];
      if (highest.denom === usual.denom && highest.scaled >= usual.scaled) continue;
      const message = 'must be at least gas_price, in the same denomination';
      context.addIssue({ code: 'custom', path: ['chains', name, 'max_gas_price'], message });
    }
    for (const [i, substitute] of substitutes.entries()) {
      for (const key of ['chain', 'follows'] as const) {
        if (Object.hasOwn(chains, substitute[key])) continue;
        context.addIssue({ code: 'custom', path: ['substitutes', i, key], message: 'must be a name in chains' });
      }
    }
    for (const [i, link] of links.entries()) {
      const refuse = (side: string, message: string) =>
        context.addIssue({ code: 'custom', path: ['links', i, side, 'chain'], message });
      if (link.a.chain === link.b.chain) refuse('b', 'must differ from a.chain');
      for (const [side, { chain }] of Object.entries(link)) {
        if (!Object.hasOwn(chains, chain)) refuse(side, 'must be a name in chains');
      }
    }
  });

export type IbcConfig = z.infer<typeof ibcConfigSchema>;
export type IbcConfigInput = z.input<typeof ibcConfigSchema>;

/** Paths in the result are absolute. @throws IBC_CONFIG_MISSING, CONFIG_UNREADABLE, CONFIG_INVALID */
export function loadIbcConfig(file: string): IbcConfig {
  const parsed = readIfPresent(file);
  if (parsed === null) {
    const fix = 'create it with `potoroo ibc add-chain`, or select another file with --config';
    throw new CodedError('IBC_CONFIG_MISSING', `${file} does not exist: ${fix}`, { file });
  }
  const config = checkConfig(ibcConfigSchema, parsed, file);
  const at = (path: string): string => (path === '' ? '' : resolve(dirname(file), path));
  const credentialsAt = ({ url, login_file, headers_file }: EndpointConfig): EndpointConfig => ({
    url,
    ...(login_file && { login_file: at(login_file) }),
    ...(headers_file && { headers_file: at(headers_file) }),
  });
  const chains = Object.entries(config.chains).map(([name, chain]) => [
    name,
    {
      ...chain,
      ...credentialsAt(chain),
      fallback_urls: chain.fallback_urls.map((one) => (typeof one === 'string' ? one : credentialsAt(one))),
      key_file: at(chain.key_file),
      password_file: at(chain.password_file),
    },
  ]);
  const metricsAddress =
    at(config.telemetry.address_file) || homeLayout(dirname(file)).partMetricsAddress('ibc-relayer');
  return {
    ...config,
    chains: Object.fromEntries(chains),
    log: { ...config.log, file: at(config.log.file) },
    telemetry: { ...config.telemetry, address_file: metricsAddress },
  };
}

/**
 * Creates or replaces the file atomically. Only the owner can read it, because the path of a URL may hold an API key.
 * @param change gets the content as the user wrote it, without defaults
 * @throws CONFIG_UNREADABLE, CONFIG_INVALID
 */
export function updateIbcConfig(file: string, change: (content: IbcConfigInput) => IbcConfigInput): void {
  const parsed = readIfPresent(file);
  if (parsed !== null) checkConfig(ibcConfigSchema, parsed, file);
  const text = `${JSON.stringify(change((parsed?.value as IbcConfigInput) ?? { chains: {} }), null, 2)}\n`;
  checkConfig(ibcConfigSchema, parseConfigText(text, file), file);
  writeFileAtomically(file, text, 0o600);
}

function readIfPresent(file: string): ParsedText | null {
  try {
    return parseConfigText(readConfigText(file), file);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return null;
    throw error;
  }
}
