import * as z from 'zod';
import { hasHttpScheme } from '#actors/pocket/relay/chain/role-config.ts';
import { MAX_BATCH_CALLS } from '#actors/pocket/relay/wire/json-rpc.ts';
import { namePatternsSchema } from '#actors/pocket/relay/wire/name-patterns.ts';
import { hexSchema } from '#chain/encoding/schemas.ts';
import { MAX_COMPUTE_UNITS } from '#chain/pricing/price.ts';

/** The most entries of a list of servicers. */
const MAX_ENTRIES = 1_000;

export const addressSchema = hexSchema(20);
const servicersSchema = z.array(addressSchema).max(MAX_ENTRIES).default([]);

export const timeoutSchema = z.int().min(100).max(600_000);
export const batchCallsSchema = z.int().min(1).max(MAX_BATCH_CALLS);
export const computeUnitsSchema = z.int().min(1).max(Number(MAX_COMPUTE_UNITS));

/** An entry of `gateway.services`. */
export const serviceConfigSchema = z.strictObject({
  timeout_ms: timeoutSchema.optional().describe('Overrides gateway.timeout_ms.'),
  try_timeout_ms: timeoutSchema.optional().describe('Overrides gateway.try_timeout_ms.'),
  max_batch_calls: batchCallsSchema.optional().describe('Overrides gateway.max_batch_calls.'),
  max_compute_units: computeUnitsSchema.optional().describe('Overrides gateway.max_compute_units.'),
  allowed_methods: namePatternsSchema.describe(
    'If not empty, only these methods and paths are relayed: ["eth_*", "net_version", "/status"]. A method that is not known to read or to submit something already signed is relayed only if it is named, and so are administrative paths, DELETE, PUT and PATCH: ["*", "/*", "eth_sendTransaction", "anvil_*", "DELETE"].',
  ),
  denied_methods: namePatternsSchema.describe('Methods and paths that are never relayed: ["debug_*", "/genesis"].'),
  read_methods: namePatternsSchema.describe(
    'Methods and paths that change nothing, in addition to the built-in ones. Only reads are retried and hedged. Such a method is also relayed without allowed_methods.',
  ),
  allowed_headers: z
    .array(z.string().regex(/^[0-9a-z_.-]{1,128}$/, 'must be a header name in lower case'))
    .max(MAX_ENTRIES)
    .optional()
    .describe(
      'If set, the only request headers that reach a servicer, besides content-type and sec-websocket-protocol.',
    ),
  allowed_servicers: servicersSchema.describe('If not empty, only these servicers (or output addresses) are used.'),
  denied_servicers: servicersSchema.describe('Servicers (or output addresses) that are never used.'),
  preferred_servicers: servicersSchema.describe(
    'Servicers (or output addresses) that are used first, in this order, while they are healthy. The first healthy one in the session gets all requests.',
  ),
  fallback_url: z
    .string()
    .refine((text) => text === '' || hasHttpScheme(text), 'must be a URL such as http://127.0.0.1:8545')
    .default('')
    .describe(
      "Your own endpoint of the service. It is called directly, unpaid, when no servicer answers, and is checked like any backend. A third of a read's timeout_ms is kept for it. It carries up to 32 streams, and no WebSockets.",
    ),
  hedge: z
    .boolean()
    .default(false)
    .describe(
      'If true, a read that takes longer than usual is also sent to a second servicer. Both may be paid, which happens for about one read in twenty.',
    ),
  chain_id: z
    .int()
    .min(0)
    .optional()
    .describe(
      "The Ethereum chain ID. If set, a paid probe checks each servicer's backend before it gets traffic. Otherwise the majority decides, which takes at least three owners.",
    ),
  track_chain: z
    .boolean()
    .default(true)
    .describe(
      'If false, calls, filters and WebSockets reach a backend as they were written, and answers are not checked against the chain or shared. Use it for a development node. A service with cache is always tracked.',
    ),
  coalesce: z.boolean().default(true).describe('If true, equal JSON-RPC reads that are in progress share one relay.'),
  cache: z.boolean().default(false).describe('If true, Ethereum answers that cannot change are cached.'),
  cache_ttl_ms: z
    .int()
    .min(100)
    .max(30 * 86_400_000)
    .default(3_600_000)
    .describe('How long an answer is cached once two owners have given it. With one owner, it is at most 60 s.'),
  cache_tip_ms: z
    .int()
    .min(0)
    .max(60_000)
    .default(0)
    .describe(
      'Answers about blocks that are not final are cached until the gateway sees the next head, and at most this long.',
    ),
  head_refresh_ms: z
    .int()
    .min(100)
    .max(10_000)
    .default(1_000)
    .describe(
      'A call at a tag such as latest waits for a paid probe if no backend has reported that block for this long.',
    ),
  partial_ranges: z
    .boolean()
    .default(false)
    .describe('If true, a range of logs that ends past the head returns the logs up to the head instead of an error.'),
  finality_depth: z.int().min(1).default(64).describe('A block with this many blocks after it counts as final.'),
  subscription_check_ms: z
    .int()
    .min(100)
    .max(300_000)
    .default(60_000)
    .describe("The longest time between two paid comparisons of a subscription with another servicer's chain."),
  sync_check: z
    .boolean()
    .default(false)
    .describe(
      'If true, paid probes find servicers whose backend is behind the others, and those are avoided. `gateway local` always checks its URLs.',
    ),
  sync_allowance: z
    .int()
    .min(0)
    .default(5)
    .describe(
      'How many blocks a backend may be behind or ahead of the others. `gateway local` also judges the lag in time.',
    ),
  height_method: z
    .string()
    .min(1)
    .default('eth_blockNumber')
    .describe('JSON-RPC method that returns the height, such as getSlot, getblockcount or status (CometBFT).'),
  check_interval_ms: z
    .int()
    .min(100)
    .max(3_600_000)
    .default(5_000)
    .describe(
      'Time between height probes, while the service has traffic. Without traffic, `gateway local` checks its URLs a seventh as often.',
    ),
  archival_check: z
    .boolean()
    .default(false)
    .describe('If true, paid probes find the Ethereum backends that keep old state, and calls for it go only to them.'),
  archival_depth: z
    .int()
    .min(1)
    .default(128)
    .describe('Every backend keeps this many blocks (Nethermind: 64). Older state, logs and receipts are archival.'),
});
export type ServiceConfig = z.infer<typeof serviceConfigSchema>;
