import { resolve } from 'node:path';
import * as z from 'zod';
import type { ForgeStart } from '../actors/byron/forge/config.ts';
import { type NetworkConfig, networkConfigSchema } from '../actors/byron/network/config.ts';
import { type TelemetryConfig, telemetryConfigSchema } from '../actors/telemetry/config.ts';
import type { HomeLayout } from '../runtime/files/home-layout.ts';
import { loadConfigFile } from './load.ts';
import { logSchema, type NodeConfig, section, supervisionSchema } from './schema.ts';

/** Maps cardano-node's severities to log levels. */
const SEVERITIES = {
  Debug: 'debug',
  Info: 'info',
  Notice: 'info',
  Warning: 'warn',
  Error: 'error',
  Critical: 'error',
  Alert: 'error',
  Emergency: 'error',
} as const;

const file = (standard: string, meaning: string) =>
  z.string().min(1).default(standard).describe(`${meaning}. Relative to the node home`);
const number = (standard: number, meaning: string) => z.int().min(0).max(65_535).default(standard).describe(meaning);
const hash = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .optional();

/**
 * A Byron node's configuration. Settings shared with cardano-node keep its key names, and its other keys are ignored.
 * Lowercase sections are specific to Potoroo.
 */
const byronConfigSchema = z.object({
  ByronGenesisFile: z
    .string()
    .min(1)
    .optional()
    .describe('Genesis file, relative to the node home (default: genesis.json)'),
  GenesisFile: z.string().min(1).optional().describe('Older name of ByronGenesisFile'),
  ByronGenesisHash: hash.describe('Expected hash of the genesis file, if set'),
  PBftSignatureThreshold: z
    .number()
    .gt(0)
    .max(1)
    .default(0.22)
    .describe(
      'Fraction of the last k blocks that one genesis key may sign. With n keys it must be at least 1/n + 1/k, or the chain halts',
    ),
  'LastKnownBlockVersion-Major': number(0, 'Major protocol version that this node declares in its blocks'),
  'LastKnownBlockVersion-Minor': number(0, 'Minor part of that protocol version'),
  'LastKnownBlockVersion-Alt': z.int().min(0).max(255).default(0).describe('Alternative part of that protocol version'),
  ApplicationName: z
    .string()
    .regex(/^[ -~]{1,12}$/)
    .default('potoroo')
    .describe('Software name that this node declares in its blocks, up to 12 ASCII characters'),
  ApplicationVersion: z
    .int()
    .min(0)
    .max(0xffff_ffff)
    .default(1)
    .describe('Software version that this node declares in its blocks'),
  minSeverity: z
    .enum(Object.keys(SEVERITIES) as (keyof typeof SEVERITIES)[])
    .default('Info')
    .describe('Minimum severity to log'),
  hasPrometheus: z
    .tuple([z.string().min(1), z.int().min(0).max(65_535)])
    .default(['127.0.0.1', 12_798])
    .describe('Host and port of /metrics. Port 0 picks a free port'),
  database: file('db', 'Database directory'),
  log: section(logSchema.omit({ level: true })),
  supervision: section(supervisionSchema),
  network: section(
    networkConfigSchema.extend({
      socket: z
        .string()
        .default('node.socket')
        .describe('Unix socket for local clients such as wallets, relative to the node home. Empty disables it'),
      topology_file: z
        .string()
        .default('topology.json')
        .describe(
          'Topology file, with localRoots and publicRoots or with Producers, relative to the node home. If empty, no peers are dialled',
        ),
    }),
  ),
  forge: z
    .strictObject({
      key_file: file('keys/delegate.json', 'Delegate key that signs blocks, mode 0600'),
      certificate_file: file('keys/certificate.json', 'Delegation certificate from a genesis key to the delegate key'),
      record_file: file(
        'forge/record',
        'Record of the last signed slot. Keep it with the key, never copy it to a second node, and never delete it',
      ),
    })
    .optional()
    .describe('Enables block forging. Without this section the node only follows the chain'),
});

/** The start parameters of a Byron node's actors. All paths are absolute. */
export interface ByronConfig {
  readonly genesis_file: string;
  /** Undefined accepts any genesis file. */
  readonly genesis_hash: string | undefined;
  readonly database: string;
  readonly signatureShare: number;
  readonly log: NodeConfig['log'];
  readonly supervision: NodeConfig['supervision'];
  readonly network: NetworkConfig;
  readonly telemetry: TelemetryConfig;
  /** Undefined if the node does not forge. */
  readonly forge: Omit<ForgeStart, 'genesis'> | undefined;
}

/** @throws HOME_MISSING, CONFIG_UNREADABLE, CONFIG_INVALID */
export function loadByronConfig({ home, metricsAddress }: HomeLayout): ByronConfig {
  const file = loadConfigFile(home, byronConfigSchema, 'create one as described in docs/byron/cluster.md');
  const at = (path: string): string => (path === '' ? '' : resolve(home, path));
  const { network, log, forge, hasPrometheus } = file;
  const [host, port] = hasPrometheus;
  return {
    genesis_file: at(file.ByronGenesisFile ?? file.GenesisFile ?? 'genesis.json'),
    genesis_hash: file.ByronGenesisHash,
    database: at(file.database),
    signatureShare: file.PBftSignatureThreshold,
    log: { ...log, file: at(log.file), level: SEVERITIES[file.minSeverity] },
    supervision: file.supervision,
    network: { ...network, socket: at(network.socket), topology_file: at(network.topology_file) },
    telemetry: telemetryConfigSchema.parse({ host, port, address_file: metricsAddress }),
    forge: forge && {
      key_file: at(forge.key_file),
      certificate_file: at(forge.certificate_file),
      record_file: at(forge.record_file),
      version: [
        file['LastKnownBlockVersion-Major'],
        file['LastKnownBlockVersion-Minor'],
        file['LastKnownBlockVersion-Alt'],
      ],
      application: { name: file.ApplicationName, version: file.ApplicationVersion },
    },
  };
}
