import * as z from 'zod';
import { backendSchema } from '#actors/pocket/relay/backend/config.ts';
import { nodeUrlSchema } from '#actors/pocket/relay/chain/config.ts';
import { metricsPortSchema, passwordFileSchema, type RoleStart } from '#actors/pocket/relay/chain/role-config.ts';
import { valkeyUrlSchema } from '#runtime/io/valkey/url.ts';

const backendNameSchema = z
  .string()
  .regex(
    /^[0-9A-Za-z]{4}(?:\/[0-9a-f]{40})?$/,
    'must be a service ID: four letters or digits, or ID/ADDRESS for one key',
  );

/** The `servicer` section of the configuration. */
export const servicerConfigSchema = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .describe('If true, `potoroo start` also runs a servicer. `potoroo servicer start` ignores this setting.'),
  host: z.string().min(1).default('127.0.0.1').describe('Address to listen on. Gateways must be able to reach it.'),
  port: z.int().min(0).max(65_535).default(8_900).describe('TCP port for relays. 0 selects a free port.'),
  metrics_port: metricsPortSchema('servicer'),
  node_url: nodeUrlSchema('to query for sessions and to submit claims to'),
  password_file: passwordFileSchema.describe(
    "File that contains the keys' password (mode 0600), relative to the home. Leave empty if the keys are not encrypted.",
  ),
  services: z
    .record(backendNameSchema, backendSchema)
    .refine(
      (services) => Object.keys(services).every((name) => name.slice(0, 4) in services),
      'needs an entry ID beside each ID/ADDRESS',
    )
    .default({})
    .describe(
      'The backend of each service, by service ID: {"0021": {"url": "http://127.0.0.1:8545"}}. A further entry "0021/ADDRESS" gives the key with that hex address a backend of its own.',
    ),
  valkey_url: valkeyUrlSchema.describe(
    'URL of a Valkey server or cluster through which several relayers serve the same keys. If empty, relays are logged to files, and only one process may serve a key.',
  ),
  max_connections: z.int().min(1).max(100_000).default(4_096).describe('Maximum number of incoming connections.'),
  max_body_bytes: z
    .int()
    .min(1_024)
    .max(256 * 2 ** 20)
    .default(10 * 2 ** 20)
    .describe('Maximum size of a batch of relays.'),
  max_buffered_bytes: z
    .int()
    .min(1_024)
    .default(256 * 2 ** 20)
    .describe(
      'Maximum total size of the batches in memory; further batches are rejected. It separately limits the answers and stream data in memory, and the unread responses.',
    ),
  drain_timeout_ms: z
    .int()
    .min(0)
    .max(600_000)
    .default(30_000)
    .describe('How long a servicer that is shutting down waits for the relays and streams in progress.'),
  max_chain_age_ms: z
    .int()
    .min(1_000)
    .default(30_000)
    .describe(
      "Relays are rejected while the node's latest block is older than this, because its sessions may be out of date. Use at least twice the network's empty_block_interval_ms.",
    ),
  relay_mining_volume_accuracy: z
    .number()
    .min(0)
    .max(10)
    .default(0.2)
    .describe(
      "Where only some relays count, how much more than a session's cap is served, as a fraction of it. The excess is unpaid. It makes up for sessions in which fewer relays count than expected.",
    ),
  claim_below_fee: z
    .boolean()
    .default(false)
    .describe('If true, claims are submitted even if their pay does not exceed their fees.'),
});
export type ServicerConfig = z.infer<typeof servicerConfigSchema>;

/** The actor's start parameters. */
export interface ServicerStart extends RoleStart {
  /** `output_addresses` of the configuration. */
  readonly outputAddresses?: readonly string[] | undefined;
  readonly servicer: ServicerConfig;
  /** File to which the servicer writes its URL. */
  readonly addressFile: string;
}
