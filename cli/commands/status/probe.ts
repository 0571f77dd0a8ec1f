import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import type { HomeLayout } from '../../../runtime/files/home-layout.ts';
import { leaseHolder } from '../../../runtime/files/lease.ts';
import type { ActorStatus, LastDeath } from '../../../runtime/supervision/child-spec.ts';
import { NodeClient } from '../../client/node-client.ts';
import { AdminClient } from '../../process/admin.ts';
import { remoteHostName } from '../../process/lock.ts';
import { sumMetric } from '../localnet/node-observer.ts';

/** Timeout of each request to the node. */
const LOOK_TIMEOUT_MS = 3_000;

const nodeFileSchema = z.object({
  pid: z.int(),
  started: z.string(),
  rpc_url: z.string().nullable(),
  metrics_url: z.string().nullable(),
});
const standbySchema = z.object({
  address: z.string(),
  state: z.string(),
  height: z.number().nullable(),
  lag_blocks: z.number().nullable(),
  lag_seconds: z.number(),
  error: z.string(),
});
export const healthSchema = z.object({
  ready: z.boolean(),
  degraded: z.boolean(),
  reasons: z.array(z.string()),
  warnings: z.array(z.string()).optional(),
  height: z.number(),
  block_time: z.string(),
  peers: z.number(),
  sync_state: z.string(),
  state_size: z.object({ bytes: z.number(), max_bytes: z.number(), byte_price: z.string() }).optional(),
  standbys: z.array(standbySchema).optional(),
});
export const syncSchema = z.object({
  sync: z.object({ target: z.number(), rate_blocks_per_s: z.number(), eta_s: z.number().nullable() }),
});
const retentionSchema = z.object({
  pruned: z.boolean(),
  from_snapshot: z.boolean().optional(),
  blocks_from: z.number(),
});

export type Health = z.infer<typeof healthSchema>;
export type StandbySummary = z.infer<typeof standbySchema>;
type Sync = z.infer<typeof syncSchema>['sync'];

/** The fields of an actor that `status` shows. */
export interface ActorSummary extends Pick<ActorStatus, 'name' | 'restarts'> {
  readonly lastDeath: Pick<LastDeath, 'at_ms' | 'code'> | null;
}

/** The raw observations that a status is built from. */
export interface NodeProbe {
  /** False for a home that has only relay roles. */
  readonly hasNode: boolean;
  /** The process that holds the home, or null if none is running. */
  readonly pid: number | null;
  /** The host name of that process, if it runs in another container or on another machine. */
  readonly host: string | null;
  /** When the node finished starting, in ms since the epoch. Null while it is starting. */
  readonly startedMs: number | null;
  readonly health: Health | null;
  /** Why the health request failed, as `CODE: message`. */
  readonly silence: string;
  readonly sync: Sync | null;
  readonly retention: z.infer<typeof retentionSchema> | null;
  readonly actors: readonly ActorSummary[];
  readonly rssBytes: number | null;
}

/** Probes the node of a home through its files, HTTP API and supervisor. Sources that do not respond are left out. */
export async function probeNode(layout: HomeLayout): Promise<NodeProbe> {
  const holder = await leaseHolder(layout.lock);
  const [pid, host] = holder === null ? [null, null] : [holder.pid, remoteHostName(holder)];
  const node = pid === null ? null : readNodeFile(layout);
  if (node === null) {
    const unknown = { startedMs: null, health: null, sync: null, retention: null, rssBytes: null };
    const hasNode = pid !== null || [layout.genesis, layout.validatorKey, layout.signer].some(existsSync);
    return { ...unknown, hasNode, pid, host, silence: '', actors: [] };
  }
  const [health, sync, retention, actors, metrics] = await Promise.all([
    ask(node.rpc_url, '/v1/health', healthSchema),
    ask(node.rpc_url, '/v1/consensus/state', syncSchema),
    ask(node.rpc_url, '/v1/query/retention', retentionSchema),
    new AdminClient(layout.home).status().catch((): ActorStatus[] => []),
    text(node.metrics_url, '/metrics').catch(() => ''),
  ]);
  return {
    hasNode: true,
    pid,
    host,
    startedMs: Date.parse(node.started),
    health: 'answer' in health ? health.answer : null,
    silence: 'answer' in health ? '' : health.silence,
    sync: 'answer' in sync ? sync.answer.sync : null,
    retention: 'answer' in retention ? retention.answer : null,
    actors,
    rssBytes: sumMetric(metrics, 'process_resident_memory_bytes') || null,
  };
}

export function readNodeFile({ nodeFile }: HomeLayout): z.infer<typeof nodeFileSchema> | null {
  try {
    return nodeFileSchema.parse(JSON.parse(readFileSync(nodeFile, 'utf8')));
  } catch {
    // The file is written once the node is up.
    return null;
  }
}

async function ask<T>(
  url: string | null,
  path: string,
  shape: z.ZodType<T>,
): Promise<{ answer: T } | { silence: string }> {
  try {
    return { answer: shape.parse(JSON.parse(await text(url, path))) };
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    return { silence: `${code}: ${message}` };
  }
}

async function text(url: string | null, path: string): Promise<string> {
  if (url === null) throw new CodedError('NODE_UNREACHABLE', 'the node is not listening yet');
  const client = new NodeClient(url, { timeoutMs: LOOK_TIMEOUT_MS, retries: 0 });
  try {
    return await client.get(path);
  } finally {
    client.close();
  }
}
