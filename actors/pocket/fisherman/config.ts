import * as z from 'zod';
import { nodeUrlSchema } from '#actors/pocket/relay/chain/config.ts';
import {
  hasHttpScheme,
  metricsPortSchema,
  passwordFileSchema,
  type RoleStart,
} from '#actors/pocket/relay/chain/role-config.ts';
import { serviceIdSchema } from '#chain/encoding/schemas.ts';

const httpUrlSchema = z.string().refine(hasHttpScheme, 'must be a URL such as http://127.0.0.1:8800');

const requestSchema = z.strictObject({
  path: z
    .string()
    .regex(/^\/[!-~]*$/, 'must begin with / and contain no spaces')
    .default('/')
    .describe("Path and query, relative to the service's root."),
  body: z
    .record(z.string(), z.unknown())
    .optional()
    .describe('JSON object to send with POST. Without a body, the request is a GET.'),
  fields: z
    .array(z.string().min(1))
    .max(100)
    .default([])
    .describe('The parts of the JSON response that are read, such as "result.hash". If empty, all of it is.'),
});
export type RequestTemplate = z.infer<typeof requestSchema>;

const serviceSchema = z
  .strictObject({
    sampler: z
      .enum(['ethereum', 'pocket', 'custom'])
      .default('ethereum')
      .describe("Built-in requests for Ethereum JSON-RPC or for this network's own API, or only `requests`."),
    confirmations: z
      .int()
      .min(0)
      .optional()
      .describe("How far below the servicers' latest block a sample is pinned. Default: 0 for pocket, otherwise 12."),
    height: requestSchema
      .refine(({ fields }) => fields.length === 1, 'needs exactly one entry in fields: where the height is')
      .optional()
      .describe("The request for a backend's latest height. It replaces that of the sampler."),
    requests: z
      .array(requestSchema)
      .max(1_000)
      .default([])
      .describe(
        'Requests that replace those of the sampler. {{height}}, {{height_string}} and {{height_hex}} stand for the pinned block.',
      ),
  })
  .refine(({ sampler, requests }) => sampler !== 'custom' || requests.length > 0, {
    error: 'a custom sampler needs at least one request',
    path: ['requests'],
  })
  .refine(
    ({ sampler, height, requests }) => sampler !== 'custom' || height || !/{{height/.test(JSON.stringify(requests)),
    {
      error: 'is required if a request names a height',
      path: ['height'],
    },
  );
export type SampledService = z.infer<typeof serviceSchema>;

const gatewaySchema = z.strictObject({
  application: z
    .string()
    .regex(/^[0-9a-fA-F]{40}$/, 'must be 40 hex digits')
    .toLowerCase()
    .describe('Address of the application.'),
  url: httpUrlSchema.describe("URL of the application's gateway, without /v1."),
  api_key: z
    .string()
    .regex(/^(?:[0-9A-Za-z_-]{16,128})?$/, 'must be 16 to 128 letters, digits, - or _')
    .default('')
    .describe('API key that selects the application. Leave empty if the gateway needs none.'),
});
export type GatewayEntry = z.infer<typeof gatewaySchema>;

/** The `fisherman` section of the configuration. */
export const fishermanConfigSchema = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .describe('If true, `potoroo start` also runs a fisherman. It must be false for `potoroo fisherman start`.'),
  metrics_port: metricsPortSchema('fisherman'),
  node_url: nodeUrlSchema('to query and to send reports to'),
  password_file: passwordFileSchema,
  gateways: z
    .array(gatewaySchema)
    .max(10_000)
    .default([])
    .describe('The gateways that you trust, by application. An application without one is not sampled.'),
  services: z
    .record(serviceIdSchema, serviceSchema)
    .default({ '0001': { sampler: 'pocket', requests: [] } })
    .describe('How each service is sampled, by service ID. A service that is not listed is not sampled.'),
  samples_per_session: z
    .int()
    .min(0)
    .max(100)
    .default(10)
    .describe('Samples for each servicer and session. With 0, the fisherman only completes its open reports.'),
  timeout_ms: z
    .int()
    .min(100)
    .max(600_000)
    .default(35_000)
    .describe("Timeout for a request to a gateway. Keep it above the gateway's own, or slow servicers go unreported."),
});
export type FishermanConfig = z.infer<typeof fishermanConfigSchema>;

/** The actor's start parameters. */
export interface FishermanStart extends RoleStart {
  readonly fisherman: FishermanConfig;
  /** Directory of the samples and the history. */
  readonly reports: string;
}
