import * as z from 'zod';
import { valkeyUrlSchema } from '../../../runtime/io/valkey/url.ts';
import { nodeUrlSchema } from '../relay/chain/config.ts';
import { hasHttpScheme, metricsPortSchema, passwordFileSchema, type RoleStart } from '../relay/chain/role-config.ts';
import { namePatternsSchema } from '../relay/wire/name-patterns.ts';

/** Without `timeout_ms`, a request that has been sent can outlast the first limit, up to the second. */
export const DEFAULT_TIMEOUT_MS = 10_000;
export const MAX_TIMEOUT_MS = 600_000;

const httpUrl = z.string().refine(hasHttpScheme, 'must be a URL such as http://127.0.0.1:8545');
const socketUrl = z
  .string()
  .refine(
    (text) => text === '' || (URL.canParse(text) && /^(?:ws|http)s?:$/.test(new URL(text).protocol)),
    'must be a URL such as ws://127.0.0.1:8546',
  );

const backendNameSchema = z
  .string()
  .regex(
    /^[0-9A-Za-z]{4}(?:\/[0-9a-f]{40})?$/,
    'must be a service ID: four letters or digits, or ID/ADDRESS for one key',
  );

const backendSchema = z.strictObject({
  url: httpUrl.describe(
    "URL of the backend. A relay's path is appended to its path and cannot leave it. Its query and login are sent with every request. A client cannot override that query. The login becomes basic authentication, unless `headers` has an authorization.",
  ),
  ws_url: socketUrl
    .default('')
    .describe(
      "URL of the backend's WebSocket. If empty, `url` is used. `headers` and `ca_file` apply to it too, and on the same host it inherits the login of `url`.",
    ),
  ca_file: z
    .string()
    .default('')
    .describe(
      "PEM file with the certificate authorities to trust for this backend, relative to the home. If empty, Node.js's own and NODE_EXTRA_CA_CERTS are trusted.",
    ),
  timeout_ms: z
    .int()
    .min(10)
    .max(MAX_TIMEOUT_MS)
    .optional()
    .describe(
      'Timeout for one backend request, or for the head of a stream. By default a request lasts as long as the gateway waits, up to 10 minutes, and half of `connections` can wait beyond 10 s.',
    ),
  max_answer_bytes: z
    .int()
    .min(1_024)
    .max(64 * 2 ** 20)
    .default(32 * 2 ** 20)
    .describe(
      'Maximum size of a backend response after decompression, and of a WebSocket message. A stream has no limit.',
    ),
  connections: z.int().min(1).max(10_000).default(64).describe('Maximum number of concurrent backend requests.'),
  max_queue: z
    .int()
    .min(1)
    .max(100_000)
    .default(1_024)
    .describe('Maximum number of backend requests in progress or queued. Further relays are rejected.'),
  max_streams: z
    .int()
    .min(0)
    .max(100_000)
    .default(1_024)
    .describe(
      'Maximum number of open streams and WebSockets to the backend, in addition to `connections`. Further HTTP streams may use half of those.',
    ),
  backend_batch: z
    .int()
    .min(0)
    .max(256)
    .default(32)
    .describe(
      'Maximum number of cheap JSON-RPC reads that are joined into one backend request. 0 or 1 turns joining off. Do that if a load balancer in front of the backend mishandles batches.',
    ),
  allowed_methods: namePatternsSchema.describe(
    'If not empty, only these methods and paths are served, for example ["eth_*", "net_version"].',
  ),
  denied_methods: namePatternsSchema.describe(
    'Methods and paths that are never served, for example ["admin_*", "debug_*"].',
  ),
  mask_results: z
    .boolean()
    .default(true)
    .describe(
      "If true, the backend's address and credentials are also masked in successful responses, except for a loopback address. Headers and error responses are always masked.",
    ),
  health_check: z
    .strictObject({
      path: z
        .string()
        .regex(/^\/[!-~]*$/, 'must begin with /')
        .default('/')
        .describe('Path of the request.'),
      body: z.string().default('').describe('JSON text to POST. If empty, the request is a GET.'),
    })
    .optional()
    .describe(
      'A request that must return a 2xx status, sent every 5 seconds. Without it, only the connection is checked.',
    ),
  headers: z
    .record(z.string().regex(/^[0-9A-Za-z-]+$/), z.string())
    .default({})
    .describe('Headers added to every backend request, for example {"authorization": "Bearer …"}.'),
});
export type BackendConfig = z.infer<typeof backendSchema>;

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
    .describe('If true, claims are submitted even if they are worth less than their fee.'),
});
type ServicerConfig = z.infer<typeof servicerConfigSchema>;

/** The actor's start parameters. */
export interface ServicerStart extends RoleStart {
  /** `output_addresses` of the configuration. */
  readonly outputAddresses?: readonly string[] | undefined;
  readonly servicer: ServicerConfig;
  /** File to which the servicer writes its URL. */
  readonly addressFile: string;
}
