import * as z from 'zod';
import type { BackendConfig } from '#actors/pocket/relay/backend/config.ts';
import { nodeUrlSchema } from '#actors/pocket/relay/chain/config.ts';
import { metricsPortSchema, passwordFileSchema, type RoleStart } from '#actors/pocket/relay/chain/role-config.ts';
import { namePatternsSchema } from '#actors/pocket/relay/wire/name-patterns.ts';
import { isValidMemo } from '#chain/encoding/memo.ts';
import { serviceIdSchema } from '#chain/encoding/schemas.ts';
import { parseAddressRule } from '#runtime/formats/ip-address.ts';
import { valkeyUrlSchema } from '#runtime/io/valkey/url.ts';
import {
  addressSchema,
  batchCallsSchema,
  computeUnitsSchema,
  serviceConfigSchema,
  timeoutSchema,
} from './service-config.ts';

/** @param what is limited */
const keyLimitSchema = (what: string) =>
  z.int().min(0).optional().describe(`Maximum number of ${what} for each API key. By default there is no such limit.`);

const applicationSchema = z.strictObject({
  address: addressSchema.describe('Address of the application that pays for the relays.'),
  name: z
    .string()
    .max(64)
    .refine(isValidMemo, 'must not contain control characters')
    .default('')
    .describe('Shown beside the accounts of these API keys by `potoroo gateway usage`.'),
  api_keys: z
    .array(z.string().regex(/^[0-9A-Za-z_-]{16,128}$/, 'must be 16 to 128 letters, digits, - or _'))
    .max(1_000)
    .optional()
    .describe(
      'API keys that select this application. Without this setting, the application pays for requests without a key. With an empty list, it pays for nobody.',
    ),
  requests_per_s: z
    .number()
    .min(0)
    .default(0)
    .describe('Rate limit for each API key of this application. Each call of a batch counts. 0 means no limit.'),
  burst: z
    .int()
    .min(0)
    .default(0)
    .describe(
      'The most calls that an API key can make at once. 0 means requests_per_s. A larger batch is always rejected, so raise it for clients that send large batches at a low rate.',
    ),
  budget_units: z
    .int()
    .min(0)
    .optional()
    .describe('Compute units that each API key may spend in a budget_period. By default there is no budget.'),
  budget_period: z
    .enum(['day', 'month'])
    .default('month')
    .describe('When budgets start again: each day or each month, in UTC.'),
  max_in_flight: keyLimitSchema('requests and WebSocket messages in progress'),
  max_sockets: keyLimitSchema('WebSockets'),
  max_streams: keyLimitSchema('streamed responses, including short ones that were merely slow,'),
  max_filters: z
    .int()
    .min(0)
    .default(1_024)
    .describe('Maximum number of Ethereum filters for each API key. One more gets the JSON-RPC error -32005.'),
  allowed_methods: namePatternsSchema.describe(
    "If not empty, this application's keys may call only these methods and paths. Naming a restricted method allows it for these keys.",
  ),
  denied_methods: namePatternsSchema.describe("Methods and paths that this application's keys may not call."),
});

/** The `gateway` section of the configuration. */
export const gatewayConfigSchema = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .describe('If true, `potoroo start` also runs a gateway. `potoroo gateway start` ignores this setting.'),
  host: z
    .string()
    .min(1)
    .default('127.0.0.1')
    .describe('Address to listen on. Anyone who can reach it can spend the stake of an application without API keys.'),
  port: z.int().min(0).max(65_535).default(8_800).describe('TCP port to listen on. 0 selects a free port.'),
  metrics_port: metricsPortSchema('gateway'),
  node_url: nodeUrlSchema('to query for sessions'),
  password_file: passwordFileSchema,
  applications: z
    .array(applicationSchema)
    .max(10_000)
    .default([])
    .describe(
      'Applications that pay for relays. Each must have delegated to this gateway, or have its key in keys/gateway.',
    ),
  services: z
    .record(serviceIdSchema, serviceConfigSchema)
    .default({})
    .describe(
      'Settings for single services, by service ID. A service that is not listed is relayed with the defaults.',
    ),
  valkey_url: valkeyUrlSchema.describe(
    'Valkey or Redis server or cluster on which several gateways share their rate limits and budgets. It stores only hashes of the API keys. If empty, each gateway has its own limits.',
  ),
  cache_bytes: z
    .int()
    .min(65_536)
    .max(2 ** 30)
    .default(64 * 2 ** 20)
    .describe(
      'Memory for the cached answers of all services. The least recently used are dropped first, and an answer larger than an eighth of this is not kept.',
    ),
  cache_valkey_url: valkeyUrlSchema.describe(
    'Valkey or Redis server or cluster on which several gateways share cached answers of up to 4 MiB. Give it maxmemory and the policy allkeys-lru. Do not use the server of valkey_url, which must never evict keys.',
  ),
  cors_origins: z
    .array(
      z
        .string()
        .regex(/^(?:\*|[a-z][a-z0-9+.-]*:\/\/[^/\s*]+)$/i, 'must be * or an origin such as https://app.example.com'),
    )
    .max(1_000)
    .default([])
    .describe(
      'Origins of the web pages that may call the gateway. A request without an API key may also name their hosts in its Host header. `*` allows any website visited by someone who can reach the port.',
    ),
  allowed_private_addresses: z
    .array(
      z.string().refine((text) => parseAddressRule(text) !== null, 'use an IP address, address:port or a CIDR range'),
    )
    .max(1_000)
    .default([])
    .describe(
      'Loopback, private and link-local servicer addresses that the gateway may connect to on a public network, such as "127.0.0.1:8900" or "10.1.0.0/16". If no validator has a public address, only link-local ones need it.',
    ),
  timeout_ms: timeoutSchema.default(30_000).describe('Timeout for a request, including all retries.'),
  try_timeout_ms: timeoutSchema
    .default(12_000)
    .describe('Timeout for one attempt of a read with one servicer. A write has all of timeout_ms.'),
  drain_timeout_ms: z
    .int()
    .min(0)
    .max(600_000)
    .default(15_000)
    .describe('How long a gateway that is shutting down waits for the requests in progress.'),
  max_batch_calls: batchCallsSchema
    .default(1_000)
    .describe('Maximum number of calls in a JSON-RPC batch. Any JSON array counts as a batch.'),
  max_compute_units: computeUnitsSchema
    .default(10_000)
    .describe(
      "The most compute units that the gateway pays for one request. A service's owner can raise its prices at any session. The limit also applies to each WebSocket message, and to each interval of a stream, which then ends.",
    ),
  batch_wait_ms: z
    .int()
    .min(0)
    .max(100)
    .default(1)
    .describe('Relays for the same busy servicer that arrive within this time are sent as one signed batch.'),
  max_connections: z.int().min(1).max(100_000).default(4_096).describe('Maximum number of client connections.'),
  max_subscriptions: z
    .int()
    .min(0)
    .max(10_000)
    .default(100)
    .describe('Maximum number of Ethereum subscriptions on one client WebSocket.'),
  max_filters: z
    .int()
    .min(0)
    .max(100_000)
    .default(4_096)
    .describe('Maximum number of Ethereum filters of all API keys. Beyond it, the key that has the most loses one.'),
  max_body_bytes: z
    .int()
    .min(1_024)
    .max(64 * 2 ** 20)
    .default(8 * 2 ** 20)
    .describe('Maximum size of a request body.'),
  max_answer_bytes: z
    .int()
    .min(1_024)
    .max(256 * 2 ** 20)
    .default(64 * 2 ** 20)
    .describe("Maximum size of a servicer's answer to one relay, or of one WebSocket message."),
  max_buffered_bytes: z
    .int()
    .min(1_024)
    .default(256 * 2 ** 20)
    .describe(
      'Maximum memory of the requests in progress. A request counts with its copies and parsed values, at least seven times its body. Further ones get GATEWAY_FULL, large ones first. It separately limits WebSocket messages, the data in transit to and from servicers, and the unread responses. Subscriptions may keep half as much, and large filters a quarter.',
    ),
});
export type GatewayConfig = z.infer<typeof gatewayConfigSchema>;

/** The actor's start parameters. */
export interface GatewayStart extends RoleStart {
  readonly gateway: GatewayConfig;
  /** Directory of the usage files. */
  readonly usage: string;
  /** File to which the gateway writes its URL. */
  readonly addressFile: string;
  /** Only a local network and `gateway local` write the first file, and only the latter has the second. */
  readonly localServicersFile: string;
  readonly chainFile: string;
  /** `servicer.services` of the same home, which has the URLs of `gateway local`. */
  readonly backends: Readonly<Record<string, BackendConfig>>;
}
