import * as z from 'zod';
import { consensusConfigSchema } from '#actors/pocket/consensus/config.ts';
import { fishermanConfigSchema } from '#actors/pocket/fisherman/config.ts';
import { gatewayConfigSchema } from '#actors/pocket/gateway/config.ts';
import { p2pConfigSchema } from '#actors/pocket/p2p/config.ts';
import { databaseConfigSchema } from '#actors/pocket/persistence/config.ts';
import { rpcConfigSchema } from '#actors/pocket/rpc/config.ts';
import { servicerConfigSchema } from '#actors/pocket/servicer/config.ts';
import { signerConfigSchema } from '#actors/pocket/signer/config.ts';
import { utilityConfigSchema } from '#actors/pocket/utility/config.ts';
import { telemetryConfigSchema } from '#actors/telemetry/config.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { userHexSchema } from '#chain/encoding/schemas.ts';
import { checkOwner } from '#chain/state/param-value.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import { extensionsSchema } from './extensions.ts';
import { bufferedBytes, memoryLimits, USUAL_BUFFERED_BYTES, USUAL_LIMIT_MB } from './machine-defaults.ts';

const file = (standard: string, meaning: string) =>
  z.string().min(1).default(standard).describe(`${meaning}. Relative to the home`);

export const logSchema = z.strictObject({
  level: z
    .enum(['trace', 'debug', 'info', 'warn', 'error', 'silent'])
    .default('info')
    .describe('Minimum severity to log'),
  file: z
    .string()
    .default('')
    .describe(
      'Log file that all threads append to. If empty, the log goes to standard error. While the disk is full or the reader has paused, each thread buffers up to 1 MB and drops newer lines. It then writes the buffer, unless it has ended, and reports the loss',
    ),
  format: z
    .enum(['auto', 'text', 'json'])
    .default('auto')
    .describe(
      'Log format. `auto` selects `text` on a terminal and `json` (one object per line) elsewhere. Only terminals get colours, and NO_COLOR=1 disables them',
    ),
});

/** The references show the usual default, whatever machine generates them. */
const memoryLimit = (key: 'max_heap_mb' | 'max_external_mb') =>
  z
    .int()
    .min(64)
    .max(65_536)
    .default(() => memoryLimits(thisMachine().memory_mb)[key])
    .meta({ default: USUAL_LIMIT_MB });

/** Gives a role's `max_buffered_bytes` the default of this machine. */
const bufferLimit = (usual: z.ZodDefault<z.ZodInt>) => ({
  max_buffered_bytes: usual
    .unwrap()
    .default(() => bufferedBytes(thisMachine()))
    .meta({
      default: USUAL_BUFFERED_BYTES,
      description: `${usual.description} The default is a tenth of the memory, from 32 to 256 MiB.`,
    }),
});

export const supervisionSchema = z.strictObject({
  stall_timeout_ms: z
    .int()
    .min(1_000)
    .max(600_000)
    .default(5_000)
    .describe('An actor whose event loop is blocked for this long is restarted'),
  max_heap_mb: memoryLimit('max_heap_mb').describe(
    'JavaScript heap limit per actor. An actor that exceeds it is restarted. Typical use is tens of MB. The default is a quarter of the memory, from 64 to 1,024 MiB. An actor gets more if its caches or the state need it',
  ),
  max_external_mb: memoryLimit('max_external_mb').describe(
    'Limit per actor for buffers and WebAssembly memory, which are outside the heap. An actor that exceeds it is restarted. The default is half of the memory, from 64 to 1,024 MiB. An actor gets more if its buffers or the state need it',
  ),
  max_restarts: z
    .int()
    .min(1)
    .max(1_000)
    .default(10)
    .describe(
      'Maximum number of crashes of an actor within restart_period_ms. Beyond it, the node exits (chain actors) or the group of the actor backs off',
    ),
  restart_period_ms: z
    .int()
    .min(1_000)
    .max(3_600_000)
    .default(60_000)
    .describe('Time window for max_restarts. Time in which the actor was stalled or down does not count'),
});

const upgradeV2Schema = z.strictObject({
  height: z.int().min(1).max(Number.MAX_SAFE_INTEGER).describe('First height of version 2. It must be a session start'),
  owner: z
    .string()
    .overwrite(normalizeHex)
    .refine((address) => checkOwner(address) === null, { error: ({ input }) => checkOwner(String(input))! })
    .describe('Address that takes over every parameter that still has the built-in default owner'),
});

/** A section that may be omitted. */
export const section = <T extends z.ZodObject>(schema: T) => schema.prefault({} as z.input<T>);

/**
 * The configuration of a node, composed of its actors' sections. The types, errors, JSON Schema and reference page are
 * all generated from it.
 */
export const nodeConfigSchema = z
  .strictObject({
    version: z.literal(1).default(1).describe('Version of the configuration format'),
    genesis_file: file('genesis.json', 'Genesis file of the network'),
    relays_from_height: z
      .int()
      .min(1)
      .max(Number.MAX_SAFE_INTEGER)
      .optional()
      .describe(
        'Height at which relays are activated, for a network whose genesis file predates relays. Must be the same on all nodes and a multiple of blocks_per_session (60, unless the genesis file sets a value above 1)',
      ),
    halt_height: z
      .int()
      .min(1)
      .max(Number.MAX_SAFE_INTEGER)
      .optional()
      .describe('Commit the block of this height, then shut down. `potoroo start --halt-height` overrides it'),
    upgrade_v2: upgradeV2Schema
      .optional()
      .describe('Switch to protocol version 2, for a network that began at version 1. Must be the same on all nodes'),
    skip_upgrades: z
      .array(z.int().min(1).max(Number.MAX_SAFE_INTEGER))
      .max(1_000)
      .optional()
      .describe(
        'Heights at which the protocol upgrade and the feature switches that governance has scheduled are cancelled. Must be the same on all nodes',
      ),
    output_addresses: z
      .array(userHexSchema(20))
      .max(10_000)
      .optional()
      .describe(
        'Your output addresses, in hex. If the validator or a servicer key is staked with any other, apart from its own address, `potoroo status` reports a problem. If it is not set, only the log warns',
      ),
    extensions: extensionsSchema
      .optional()
      .describe('Your own actors, which run in the node with all its rights. See docs/develop/extensions.md'),
    log: section(logSchema),
    supervision: section(supervisionSchema),
    database: section(databaseConfigSchema),
    signer: section(
      signerConfigSchema.extend({
        key_file: file('keys/validator.json', 'Validator key file, mode 0600'),
        record_file: file(
          'signer/record',
          'Safety record that prevents double signing. Keep it with the key. Never delete it or copy it to a second node',
        ),
        remote_key_file: file(
          'keys/signer-link.key',
          'Key that authenticates this end of the connection between a node and its remote signer. Created on first use, mode 0600',
        ),
      }),
    ),
    p2p: section(
      p2pConfigSchema.extend({
        key_file: file('keys/node.key', 'Node key, which determines the peer id. It is not the validator key'),
        rules_file: file('peer-rules.json', 'File that keeps the peers and bans that `potoroo peer` has changed'),
        peers_file: z
          .string()
          .default('peers.json')
          .describe(
            'File that stores known peers across restarts. Relative to the home. If empty, peers are not stored',
          ),
      }),
    ),
    consensus: section(
      consensusConfigSchema.extend({
        journal_file: z
          .string()
          .default('consensus/journal')
          .describe(
            'Write-ahead log of the messages received at the current height, replayed after a restart. Relative to the home. If empty, no log is written',
          ),
      }),
    ),
    utility: section(utilityConfigSchema),
    rpc: section(rpcConfigSchema),
    telemetry: section(telemetryConfigSchema),
    servicer: section(servicerConfigSchema.safeExtend(bufferLimit(servicerConfigSchema.shape.max_buffered_bytes))),
    gateway: section(gatewayConfigSchema.safeExtend(bufferLimit(gatewayConfigSchema.shape.max_buffered_bytes))),
    fisherman: section(fishermanConfigSchema),
  })
  .superRefine(checkRelations);
export type NodeConfig = z.infer<typeof nodeConfigSchema>;
export type NodeConfigInput = z.input<typeof nodeConfigSchema>;

interface Related {
  consensus: { timeout_ms: number; timeout_cap_ms: number };
  rpc: { host: string; port: number; max_concurrent_submits: number; max_concurrent_requests: number };
  telemetry: { host: string; port: number };
}

/** Checks constraints that involve several keys. */
function checkRelations(config: Related, context: z.RefinementCtx): void {
  const { consensus, rpc, telemetry } = config;
  const refuse = (path: string[], message: string) => context.addIssue({ code: 'custom', path, message });
  if (consensus.timeout_cap_ms < consensus.timeout_ms) {
    refuse(['consensus', 'timeout_cap_ms'], `must be at least consensus.timeout_ms (${consensus.timeout_ms})`);
  }
  if (rpc.port !== 0 && rpc.port === telemetry.port && rpc.host === telemetry.host) {
    refuse(['telemetry', 'port'], `must differ from rpc.port (${rpc.port})`);
  }
  if (rpc.max_concurrent_submits > rpc.max_concurrent_requests) {
    refuse(
      ['rpc', 'max_concurrent_submits'],
      `must be at most rpc.max_concurrent_requests (${rpc.max_concurrent_requests})`,
    );
  }
}

/** The keywords that zod generates for the configuration. */
export type JsonSchema = {
  type?: string;
  description?: string;
  default?: unknown;
  minimum?: number;
  maximum?: number;
  enum?: unknown[];
  const?: unknown;
  properties?: Record<string, JsonSchema>;
  required?: string[];
  items?: JsonSchema;
  additionalProperties?: JsonSchema | boolean;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
};

/** JSON Schema (draft 2020-12) of config.json, for editors and the documentation. */
export function configJsonSchema(): JsonSchema {
  return z.toJSONSchema(nodeConfigSchema, { io: 'input' }) as JsonSchema;
}
