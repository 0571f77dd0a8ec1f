import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { CodedError, hasCode } from '../../runtime/errors.ts';
import { note } from '../terminal/terminal.ts';
import type { NodeClient } from './node-client.ts';

const POLL_MS = 500;
const NOTE_EVERY_MS = 5_000;

const healthSchema = z.object({ ready: z.boolean(), reasons: z.array(z.string()), height: z.int() });
const stateSchema = z.object({ sync: z.object({ state: z.string(), target: z.int() }) });

export interface ReadinessTimeouts {
  /** How long to wait for the node's first response. */
  readonly startMs: number;
  /** How long to wait for it to become ready. */
  readonly syncingMs: number;
  /** If true, that time restarts with every new block, so a sync of any length is waited for. */
  readonly wait: boolean;
}

/**
 * Waits until the node reports that it is ready. A transaction that is signed at the height of a node that is behind may
 * already have expired.
 * @throws NODE_SYNCING, NODE_UNREACHABLE, and the node's own errors
 */
export async function waitUntilReady(
  client: NodeClient,
  { startMs, syncingMs, wait }: ReadinessTimeouts,
): Promise<void> {
  let deadline = performance.now() + startMs;
  let notedAt = Number.NEGATIVE_INFINITY;
  let height: number | null = null;
  for (;;) {
    let progress: string;
    try {
      const health = await client.requestJson('/v1/health', null, healthSchema);
      if (health.ready) return;
      if (height === null || (wait && health.height > height)) {
        deadline = performance.now() + syncingMs;
        height = health.height;
      }
      progress = await describeProgress(client, health);
      if (performance.now() >= deadline) {
        const fix = `Send this to another node with --node <url>${wait ? '' : ', or repeat it with --wait'}`;
        throw new CodedError('NODE_SYNCING', `${progress} ${fix}`, { url: client.url, height });
      }
    } catch (error) {
      const isAway = hasCode(error, 'NODE_UNREACHABLE') || hasCode(error, 'NODE_TIMEOUT');
      if (!isAway || performance.now() >= deadline) throw error;
      progress = `No response from ${client.url} yet. Is the node running (potoroo start)?`;
    }
    if (performance.now() - notedAt > NOTE_EVERY_MS) {
      note(`${progress} Waiting …`);
      notedAt = performance.now();
    }
    await sleep(POLL_MS);
  }
}

async function describeProgress(
  client: NodeClient,
  { reasons, height }: z.infer<typeof healthSchema>,
): Promise<string> {
  if (!reasons.includes('consensus: SYNCING')) return `${client.url} is not ready (${reasons.join('; ')}).`;
  const sync = (await client.requestJson('/v1/consensus/state', null, stateSchema).catch(() => null))?.sync;
  const target = sync?.state === 'sync_mode' ? ` of ${sync.target}` : ', and has not found a peer with more blocks';
  return `${client.url} is still syncing, at height ${height}${sync === undefined ? '' : target}.`;
}
