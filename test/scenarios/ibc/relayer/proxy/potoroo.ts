import { getCheckpoint, getCheckpointValidators } from '#api/routes/checkpoints.ts';
import { getHealth } from '#api/routes/node.ts';
import { HEIGHT_HEADER } from '#api/routes/route.ts';
import { broadcastTxSync } from '#api/routes/transactions/broadcast.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { type Dialect, jsonReply, type Reply } from './proxy.ts';

const KEPT_REQUESTS = 1_000;
const KEPT_HEIGHTS = 8;
/** A node's cached health report can miss the latest block. The proxy makes that certain, and makes it last this long. */
const STALE_HEALTH_MS = 3_000;
/** The error of a node that lacks the block. */
const MISSING: Readonly<Record<string, string>> = {
  [getTx.path]: 'TX_NOT_FOUND',
  [getCheckpoint.path]: 'CHECKPOINT_NOT_FOUND',
  [getCheckpointValidators.path]: 'BLOCK_NOT_FOUND',
};

const heightOf = ({ headers }: Reply): number => Number(headers?.[HEIGHT_HEADER]);

/** A node serves only its latest IBC state, so a backend that is behind repeats an earlier response to the request. */
export function potorooDialect(): Dialect {
  const history = new BoundedMap<string, Reply[]>(KEPT_REQUESTS);
  let health: { reply: Reply; untilMs?: number } | undefined;
  const withCachedBody = (reply: Reply): Reply => {
    const nowMs = performance.now();
    if (health && heightOf(reply) > heightOf(health.reply)) health.untilMs ??= nowMs + STALE_HEALTH_MS;
    if (!health?.untilMs || nowMs >= health.untilMs) health = { reply };
    return { ...reply, body: health.reply.body };
  };
  return {
    transactionIn: ({ path, body }) => (path === broadcastTxSync.path ? JSON.parse(body).raw_hex_bytes : undefined),
    accepted: jsonReply({ code: 0, message: '' }),
    failure: jsonReply({ code: 'INTERNAL_ERROR', message: 'The database is restarting.' }, 500),
    async answer({ path, body, lagBlocks, forward }) {
      const latest = path === getHealth.path ? withCachedBody(await forward()) : await forward();
      const earlier = (history.get(path + body) ?? []).filter((reply) => heightOf(reply) < heightOf(latest));
      history.setNewest(path + body, [...earlier, latest].slice(-KEPT_HEIGHTS));
      if (lagBlocks === 0) return latest;
      const height = Math.max(1, heightOf(latest) - lagBlocks);
      const code = MISSING[path];
      if (code !== undefined && JSON.parse(path === getTx.path ? latest.body : body).height > height) {
        const headers = { ...latest.headers, [HEIGHT_HEADER]: String(height) };
        const searched = path === getTx.path && { searched: { from: 1, to: height } };
        return { ...jsonReply({ code, message: 'The node does not have it.', ...searched }, 404), headers };
      }
      return earlier.find((reply) => heightOf(reply) >= height) ?? earlier.at(-1) ?? latest;
    },
  };
}
