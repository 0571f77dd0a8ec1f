import { sleep } from '#api/client/abort.ts';
import type { RequestOptions } from '#api/client/connection.ts';
import { hasReason } from '#api/health-reason.ts';
import { getConsensusState } from '#api/routes/node.ts';
import { hasCode } from '#runtime/errors.ts';
import { errorWithFix } from '../errors.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { Health } from '../queries/types.ts';

const POLL_MS = 500;
/** Enough for a node that is a few blocks behind. */
const CATCH_UP_MS = 10_000;

export interface ReadinessOptions extends RequestOptions {
  /** How long to wait for the node's first response. Default: no longer than one request. */
  readonly startMs?: number | undefined;
  /** How long to wait for it to become ready. Default: 10 s. */
  readonly syncingMs?: number | undefined;
  /** If true, that time restarts with every new block, so a sync of any length is waited for. */
  readonly followsSync?: boolean | undefined;
  /** Called twice a second while waiting, with the node's health (null without a response) and a sentence about it. */
  readonly onWait?: ((health: Health | null, progress: string) => void) | undefined;
}

/**
 * Waits until the node reports that it is ready. A transaction that is signed at the height of a node that is behind
 * may already have expired.
 * @throws NODE_SYNCING, and the errors of Connection
 */
export async function waitUntilReady(node: QueryClient, options: ReadinessOptions = {}): Promise<Health> {
  const { startMs = 0, syncingMs = CATCH_UP_MS, followsSync = false, onWait } = options;
  let deadline = performance.now() + startMs;
  let height: bigint | null = null;
  // The first request also looks for another node that is ready.
  const anyReady = {
    ...options,
    isInsufficient: (result: unknown) => height === null && Object(result).ready === false,
  };
  for (;;) {
    const health = await node.health(anyReady).catch((error: unknown) => {
      const isAway = hasCode(error, 'NODE_UNREACHABLE') || hasCode(error, 'NODE_TIMEOUT');
      if (!isAway || performance.now() >= deadline) throw error;
      return null;
    });
    if (health?.ready) return health;
    if (health !== null && (height === null || (followsSync && health.height > height))) {
      deadline = performance.now() + syncingMs;
      height = health.height;
    }
    const progress = await describeProgress(node, health, options);
    if (health !== null && performance.now() >= deadline)
      throw errorWithFix('NODE_SYNCING', progress, 'Retry later, or use another node.', { url: node.url, height });
    onWait?.(health, progress);
    await sleep(POLL_MS, options.signal);
  }
}

async function describeProgress(node: QueryClient, health: Health | null, options: RequestOptions): Promise<string> {
  if (health === null) return `No response from ${node.url} yet.`;
  const { reasons, height } = health;
  if (!hasReason(reasons, { code: 'SYNCING' })) return `${node.url} is not ready (${reasons.join('; ')}).`;
  const sync = (await node.call(getConsensusState, undefined, { ...options, retries: 0 }).catch(() => null))?.sync;
  const target = sync?.state === 'sync_mode' ? ` of ${sync.target}` : ', and has not found a peer with more blocks';
  return `${node.url} is still syncing, at height ${height}${sync === undefined ? '' : target}.`;
}
