import * as z from 'zod';
import { networkConfigSchema } from '#actors/byron/network/config.ts';
import { USUAL_LIMIT_MB } from '../machine-defaults.ts';
import { logSchema, section, supervisionSchema } from '../schema.ts';
import { loggingKeys, onOff } from './logging.ts';

const file = (meaning: string) =>
  z.string().min(1).optional().describe(`${meaning}. Relative to the configuration file`);
const number = (standard: number, meaning: string) => z.int().min(0).max(65_535).default(standard).describe(meaning);
const hash = z
  .string()
  .regex(/^[0-9a-f]{64}$/i)
  .toLowerCase()
  .optional();
const port = z.int().min(0).max(65_535);
const endpoint = z
  .union([port, z.tuple([z.string().min(1), port])])
  .transform((value) =>
    typeof value === 'number' ? { host: '127.0.0.1', port: value } : { host: value[0], port: value[1] },
  )
  .optional();

/** A setting that cardano-node also has a key for. Its default applies only if both keys are missing. */
function withoutDefault<Value extends z.ZodType>(setting: z.ZodDefault<Value>): z.ZodOptional<Value> {
  return setting
    .unwrap()
    .optional()
    .describe(`${setting.description} (default: ${setting.parse(undefined)})`);
}
const network = networkConfigSchema.shape;

/** The settings that keep cardano-node's key names. */
export const cardanoKeys = {
  Protocol: z
    .enum(['RealPBFT', 'Byron', 'Cardano'])
    .optional()
    .describe('This node runs only the Byron protocol. It cannot join a mock or Shelley-only network'),
  TestShelleyHardForkAtEpoch: z
    .int()
    .min(1)
    .optional()
    .describe(
      'Epoch in which the Byron era ends, and forging stops. With 0 the network has no Byron era, so this node cannot join it',
    ),
  ByronGenesisFile: file('Genesis file (default: genesis.json)'),
  GenesisFile: file('Older name of ByronGenesisFile'),
  ByronGenesisHash: hash.describe('Expected hash of the genesis file, if set'),
  GenesisHash: hash.describe('Older name of ByronGenesisHash'),
  RequiresNetworkMagic: z
    .enum(['RequiresMagic', 'RequiresNoMagic', 'NMMustBeJust', 'NMMustBeNothing'])
    .transform((value) => value === 'RequiresMagic' || value === 'NMMustBeJust')
    .optional()
    .describe(
      'Whether addresses carry the network magic. By default they do on every network except mainnet. It must be the same on all nodes',
    ),
  PBftSignatureThreshold: z
    .number()
    .gt(0)
    .default(0.22)
    .describe(
      'Fraction of the last k blocks that one genesis key may sign. With n keys forging it must be at least 1/n + 1/k, or the chain halts',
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
  NodeId: z.int().min(0).optional().describe("This node's entry in a topology file that lists several nodes"),
  DatabasePath: file('Database directory (default: db); one directory holds all parts of the database'),
  SocketPath: file('Unix socket for local clients (default: node.socket)'),
  PeerSharing: z
    .union([
      onOff,
      z.stringbool({
        truthy: ['PeerSharingEnabled', 'PeerSharingPublic'],
        falsy: ['PeerSharingDisabled', 'PeerSharingPrivate', 'NoPeerSharing'],
      }),
    ])
    .optional()
    .describe('Enable the peer-sharing mini-protocol: true (the default) or false'),
  TargetNumberOfKnownPeers: withoutDefault(network.known_peers),
  TargetNumberOfEstablishedPeers: withoutDefault(network.established_peers),
  TargetNumberOfActivePeers: withoutDefault(network.active_peers),
  AcceptedConnectionsLimit: z.object({ hardLimit: withoutDefault(network.max_connections) }).optional(),
  hasPrometheus: endpoint.describe(
    'Address of /metrics: a port on 127.0.0.1, or ["HOST", PORT]. Port 0 picks a free port. The default is the PrometheusSimple backend of TraceOptions, or else 12798',
  ),
  hasEKG: endpoint.describe(
    'Address of the EKG endpoint, which is off by default: a port on 127.0.0.1, or ["HOST", PORT]. Port 0 picks a free port',
  ),
  ...loggingKeys,
};

/** A Byron node's configuration file. Lowercase keys are Potoroo's own, and take precedence over cardano-node's. */
export const byronConfigSchema = z.object({
  ...cardanoKeys,
  database: file('Database directory (default: db)'),
  log: section(logSchema.omit({ level: true })),
  // The ledger is in the heap, and needs the same room on every machine.
  supervision: section(
    supervisionSchema.extend({
      max_heap_mb: supervisionSchema.shape.max_heap_mb
        .unwrap()
        .default(USUAL_LIMIT_MB)
        .describe('JavaScript heap limit per actor'),
    }),
  ),
  network: section(
    networkConfigSchema.extend({
      socket: z
        .string()
        .optional()
        .describe('Unix socket for local clients such as wallets (default: node.socket). Empty disables it'),
      topology_file: z
        .string()
        .optional()
        .describe('Topology file (default: topology.json). If empty, no peers are dialled'),
      peer_sharing: withoutDefault(network.peer_sharing),
      max_connections: withoutDefault(network.max_connections),
      known_peers: withoutDefault(network.known_peers),
      established_peers: withoutDefault(network.established_peers),
      active_peers: withoutDefault(network.active_peers),
    }),
  ),
  forge: z
    .strictObject({
      key_file: file('Delegate key that signs blocks, mode 0600 (default: keys/delegate.json)'),
      certificate_file: file('Delegation certificate for the delegate key (default: keys/certificate.json)'),
      record_file: file(
        'Record of the last signed slot (default: forge/record). Keep it with the key, never copy it to a second node, and never delete it',
      ),
    })
    .optional()
    .describe('Enables block forging; write {} for the default files. Without it the node only follows the chain'),
});
export type ByronConfigFile = z.output<typeof byronConfigSchema>;
