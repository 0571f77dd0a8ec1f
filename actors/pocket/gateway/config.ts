import * as z from 'zod';
import { parseAddressRule } from '../../../http/ip-address.ts';

const applicationSchema = z.strictObject({
  address: z
    .string()
    .regex(/^[0-9a-f]{40}$/, 'write 40 hex digits')
    .describe('Who pays.'),
  api_keys: z
    .array(z.string().regex(/^[0-9A-Za-z_-]{16,128}$/, 'write 16 to 128 letters, digits, - or _'))
    .max(1_000)
    .default([])
    .describe('Who shows one of them spends the stake of this application. Empty: everybody who names no key.'),
  requests_per_s: z.number().min(0).default(0).describe('For each of its keys; 0: no limit.'),
});
export type ApplicationConfig = z.infer<typeof applicationSchema>;

/** Section `gateway` of the configuration. */
export const gatewayConfigSchema = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .describe('True: `potoroo start` runs a gateway beside the node. `potoroo gateway start` does it in any case.'),
  host: z
    .string()
    .min(1)
    .default('127.0.0.1')
    .describe('Address to listen on. Who reaches it spends the stake of an application that asks for no key.'),
  port: z.int().min(0).max(65_535).default(8_800).describe('TCP port; 0 takes a free one.'),
  metrics_port: z
    .int()
    .min(0)
    .max(65_535)
    .default(0)
    .describe(
      'TCP port of /metrics of `potoroo gateway start`; 0 takes a free one. Beside a node they are with its own.',
    ),
  node_url: z
    .string()
    .default('')
    .describe('HTTP API of the node that is asked for sessions; empty: the one of this home.'),
  password_file: z
    .string()
    .default('')
    .describe('File with the password of the key, mode 0600; relative to the home; empty: it is not encrypted.'),
  applications: z
    .array(applicationSchema)
    .max(10_000)
    .default([])
    .describe('Who pays for the relays. Each has named this gateway, or its key is that of the gateway.'),
  allowed_private_addresses: z
    .array(
      z.string().refine((text) => parseAddressRule(text) !== null, 'use an IP address, address:port or a CIDR range'),
    )
    .max(1_000)
    .default([])
    .describe(
      'Loopback, private and link-local servicer addresses that the gateway may connect to on a public network, such as "127.0.0.1:8900" or "10.1.0.0/16". Not needed if no validator has a public address.',
    ),
  timeout_ms: z.int().min(100).max(600_000).default(30_000).describe('Longest time of a request, all tries together.'),
  try_timeout_ms: z.int().min(100).max(600_000).default(12_000).describe('Longest time of one try.'),
  batch_wait_ms: z
    .int()
    .min(0)
    .max(100)
    .default(1)
    .describe('Relays to one servicer within this time travel together, under one signature.'),
  max_connections: z.int().min(1).max(100_000).default(4_096).describe('Open connections of clients.'),
  max_body_bytes: z
    .int()
    .min(1_024)
    .max(64 * 2 ** 20)
    .default(8 * 2 ** 20)
    .describe('Largest body of a request.'),
  max_answer_bytes: z
    .int()
    .min(1_024)
    .max(256 * 2 ** 20)
    .default(64 * 2 ** 20)
    .describe('Largest batch of answers.'),
  max_buffered_bytes: z
    .int()
    .min(1_024)
    .default(256 * 2 ** 20)
    .describe('Bodies held in memory at once, all together; more are refused.'),
});
export type GatewayConfig = z.infer<typeof gatewayConfigSchema>;

/** What the actor is started with. */
export interface GatewayStart {
  /** True in a node, which goes on without it. */
  readonly isBesideNode: boolean;
  readonly gateway: GatewayConfig;
  /** File with the URL of the node, where `node_url` is empty. */
  readonly nodeAddressFile: string;
  /** Directory of the key that signs relays. */
  readonly keys: string;
  /** File that receives the URL of the gateway. */
  readonly addressFile: string;
}
