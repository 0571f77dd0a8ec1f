import * as z from 'zod';
import { MAX_DRY_RUNS } from '#actors/pocket/utility/protocol.ts';
import type { PinnedText } from '#runtime/io/files/pinned-text.ts';
import { printable } from '#runtime/logging/printable.ts';
import type { LogoFormat } from './core/chain-identity.ts';

/** The limit of the copy of all balances: 2.3 million accounts. Those of a larger state are read from persistence. */
export const BALANCE_COPY_BYTES = 128 * 2 ** 20;

const timeoutMs = (standard: number, meaning: string) =>
  z.int().min(10).max(600_000).default(standard).describe(meaning);

/** Browsers send origins without a path or a trailing slash. Any other form would never match. */
function isOrigin(text: string): boolean {
  return text === '*' || (URL.canParse(text) && new URL(text).origin === text);
}

export const MAX_LOGO_BYTES = 128 * 1024;

const label = z
  .string()
  .trim()
  .min(1)
  .max(40)
  .refine((text) => printable(text) === text, 'must not have control or invisible characters');

/** Any other scheme could run a script, and a login can disguise the host. */
function isWebUrl(text: string): boolean {
  if (!/^https?:\/\/\S+$/i.test(text) || printable(text) !== text || !URL.canParse(text)) return false;
  const { username, password } = new URL(text);
  return username === '' && password === '';
}

const chainSchema = z.strictObject({
  name: label.optional().describe("The chain's name in the web page's header and title. Default: the token's name."),
  logo_file: z
    .string()
    .optional()
    .describe(
      `The page's logo and icon: a square PNG, JPEG or WebP image of at most ${MAX_LOGO_BYTES / 1024} KiB. Relative to the home. Default: the first letter of the name.`,
    ),
  links: z
    .array(
      z.strictObject({
        name: label.describe('The text of the link.'),
        url: z
          .string()
          .max(500)
          .refine(isWebUrl, 'must be a URL like https://example.org/forum, without a login')
          .describe('An `https` or `http` URL.'),
      }),
    )
    .max(8)
    .optional()
    .describe('Up to 8 links at the foot of the page, such as a website and a forum.'),
});

/** Section `rpc` of the node's configuration. */
export const rpcConfigSchema = z.strictObject({
  host: z
    .string()
    .min(1)
    .default('127.0.0.1')
    .describe('Address to listen on. Keep it on loopback unless a proxy protects the API.'),
  port: z.int().min(0).max(65_535).default(50_832).describe('TCP port of the HTTP API. 0 picks a free port.'),
  address_file: z
    .string()
    .default('')
    .describe('File to write the URL to once the API is listening. Empty writes no file.'),
  page: z.boolean().default(true).describe('Serve the web page. Turning it off also turns off `rpc.diagnostics`.'),
  chain: chainSchema.optional().describe('How the web page presents the chain.'),
  diagnostics: z
    .boolean()
    .default(true)
    .describe(
      "Serve node diagnostics: `/v1/node`, the events `actor` and `node`, and the operator's views of the web page. A request that a proxy has forwarded never gets them.",
    ),
  cors_origins: z
    .array(z.string().refine(isOrigin, 'must be an origin like https://explorer.example, without a path, or *'))
    .max(100)
    .default([])
    .describe(
      'Origins that may call the API from a browser, such as `https://explorer.example`. `*` allows any website visited by someone who can reach the port.',
    ),
  max_connections: z
    .int()
    .min(1)
    .max(100_000)
    .default(512)
    .describe('Maximum open connections. A further one can make one health check. Any other request on it gets 503.'),
  max_concurrent_requests: z
    .int()
    .min(1)
    .max(100_000)
    .default(256)
    .describe(
      'Maximum requests in flight. Further requests get 503. Submissions beyond `max_concurrent_submits` leave an eighth for reads.',
    ),
  max_concurrent_submits: z
    .int()
    .min(1)
    .max(10_000)
    .default(64)
    .describe(
      'Maximum submissions in flight. Small ones that are validated together count as one. Further submissions get 503.',
    ),
  max_commit_waiters: z
    .int()
    .min(0)
    .max(100_000)
    .default(10_000)
    .describe(
      'Maximum connections on which `broadcast_tx_commit` waits, in addition to `max_connections` and `max_concurrent_requests`. On a further one, it responds without waiting. Each takes about 10 kB, and together they take at most half of the open files that `max_connections` leaves.',
    ),
  max_commit_wait_ms: timeoutMs(
    10_000,
    'Longest wait of `broadcast_tx_commit` for a block. It never exceeds half of `idle_timeout_ms`.',
  ),
  submit_interval_ms: z
    .int()
    .min(0)
    .max(1_000)
    .default(120)
    .describe(
      'Longest wait of a `broadcast_tx_commit` for others, with which it shares a disk flush. The first four submissions after a pause do not wait. Other submissions, and with 0 all, wait only while eight others are being validated.',
    ),
  max_concurrent_proofs: z
    .int()
    .min(1)
    .max(1_000)
    .default(8)
    .describe(
      'Maximum proof requests in flight. Further requests get 503. Proofs are built on the thread that also reads blocks for peers.',
    ),
  max_concurrent_dry_runs: z
    .int()
    .min(1)
    .max(MAX_DRY_RUNS)
    .default(8)
    .describe('Maximum running or queued dry runs. Further ones get 503. They run one at a time, between blocks.'),
  max_body_bytes: z
    .int()
    .min(1_024)
    .max(64 * 1024 * 1024)
    .default(8 * 1024 * 1024)
    .describe(
      'Maximum body size of a transaction batch. A single transaction is limited to 513 KB, and other bodies to 64 KB.',
    ),
  max_buffered_bytes: z
    .int()
    .min(1_024)
    .default(64 * 1024 * 1024)
    .describe('Maximum total size of request bodies in memory. Further requests get 503.'),
  max_subscribers: z
    .int()
    .min(0)
    .max(100_000)
    .default(256)
    .describe('Maximum concurrent `/v1/subscribe` clients. Further clients get `RPC_BUSY`.'),
  max_subscriber_bytes: z
    .int()
    .min(128 * 1024)
    .default(1024 * 1024)
    .describe('Maximum unsent bytes per subscriber. A subscriber that exceeds it is disconnected.'),
  request_timeout_ms: timeoutMs(30_000, 'Timeout for receiving a whole request.'),
  headers_timeout_ms: timeoutMs(10_000, 'Timeout for receiving the request headers.'),
  keep_alive_timeout_ms: timeoutMs(5_000, 'Idle timeout of a keep-alive connection between requests.'),
  idle_timeout_ms: timeoutMs(60_000, 'Timeout for a connection with no traffic.'),
  drain_timeout_ms: timeoutMs(1_500, 'Time that in-flight requests get to finish during shutdown.'),
  database_connections: z
    .int()
    .min(1)
    .max(32)
    .default(4)
    .describe('Size of the read-only connection pool for the database, and for each standby.'),
  max_concurrent_queries: z
    .int()
    .min(1)
    .max(10_000)
    .default(64)
    .describe('Maximum running or queued SQL queries. Further requests get 503.'),
  statement_timeout_ms: timeoutMs(5_000, 'Timeout of one SQL statement. The client gets 504.'),
});

export type RpcConfig = z.infer<typeof rpcConfigSchema>;

export interface Logo {
  readonly format: LogoFormat;
  readonly base64: string;
}

/** The start parameters of the actor. */
export interface RpcStart {
  readonly rpc: RpcConfig;
  /** The database that persistence writes, and its standbys. */
  readonly database: {
    readonly url: string;
    readonly schema: string;
    readonly read_url: string;
    readonly read_wait_ms: number;
  };
  /** The memory of persistence's SharedTip. Without it, every query uses SQL. */
  readonly sharedTip?: SharedArrayBuffer | undefined;
  /** The software version, served at /v1/version. */
  readonly version: string;
  /** The genesis file, served at /v1/genesis. */
  readonly genesis: PinnedText;
  readonly networkId: string;
  readonly addressPrefix: string;
  /** The name of the network's own token. */
  readonly token: string;
  /** The content of `rpc.chain.logo_file`. */
  readonly logo?: Logo | undefined;
  /** How far ahead the last valid height of a transaction may be. */
  readonly txWindowBlocks: number;
  readonly blockIntervalMs: number;
  readonly emptyBlockIntervalMs: number;
  /** Heights whose activations the node cancels. */
  readonly skipUpgrades?: readonly number[] | undefined;
  /** `output_addresses` of the configuration. */
  readonly outputAddresses?: readonly string[] | undefined;
  /** The secret that the node's extensions send. Their subscriptions do not count against `max_subscribers`. */
  readonly extensionToken?: string;
  /** The directory of crash reports, served at /v1/node/crashes. */
  readonly crashes: string;
  /** The node's home. Its servicer and gateway are reported at /v1/node/relays. */
  readonly home: string;
}
