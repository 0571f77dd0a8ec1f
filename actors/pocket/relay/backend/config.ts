import * as z from 'zod';
import { hasHttpScheme } from '../chain/role-config.ts';
import { namePatternsSchema } from '../wire/name-patterns.ts';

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

/** An entry of `servicer.services`. */
export const backendSchema = z.strictObject({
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
      'Maximum number of cheap JSON-RPC reads, such as eth_getBalance, that are joined into one backend request. If it fails, they are sent singly. 0 or 1 turns joining off. Do that if a load balancer in front of the backend mishandles batches.',
    ),
  allowed_methods: namePatternsSchema.describe(
    'If not empty, only these methods and paths are served, for example ["eth_*", "net_version"]. A method that is not known to read or to submit something already signed is served only if it is named, and so are administrative paths, DELETE, PUT and PATCH: ["*", "/*", "eth_sendTransaction", "DELETE"].',
  ),
  denied_methods: namePatternsSchema.describe(
    'Methods and paths that are never served, for example ["debug_*", "txpool_*"].',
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
      'A request that must return a 2xx status, sent every 5 seconds. Without it, only the connection is checked, which uses no quota of a provider.',
    ),
  headers: z
    .record(z.string().regex(/^[0-9A-Za-z-]+$/), z.string())
    .default({})
    .describe(
      'Headers added to every backend request, for example {"authorization": "Bearer …"}. For a distant backend, add "accept-encoding": "gzip".',
    ),
});
export type BackendConfig = z.infer<typeof backendSchema>;
