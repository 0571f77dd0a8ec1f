import type { FastifyInstance } from 'fastify';
import type { BroadcastRecord, PlannedTree } from '#actors/pocket/p2p/protocol.ts';
import { listTreeBroadcasts, type TreeBroadcast, type TreeBroadcasts } from '#api/routes/diagnostics.ts';
import { cached } from '../../core/cached.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';
import { diagnosticGuard } from './diagnostic-routes.ts';

/** However many clients ask, p2p is asked for the list at most four times a second. */
const CACHE_MS = 250;

/** The diagnostic route for tree broadcasts. */
export function registerBroadcastRoutes(app: FastifyInstance, { clock, config, p2p }: ApiContext): void {
  const read = cached(clock, CACHE_MS, () => p2p.ask('broadcasts', {}));
  /** By message id. p2p reconstructs the tree of a listed message at most once. */
  const trees = new Map<string, () => Promise<{ tree: PlannedTree | null }>>();
  const treeOf = async (id: string): Promise<TreeBroadcasts['tree']> => {
    const ask = trees.getOrInsertComputed(id, () =>
      cached(clock, Number.POSITIVE_INFINITY, () => p2p.ask('plannedTree', { id })),
    );
    const { tree } = await ask();
    return tree && { id, ...tree };
  };
  register(
    app,
    listTreeBroadcasts,
    async (request) => {
      const { self, mode, broadcasts: records } = await read();
      const broadcasts = records.map(renderBroadcast);
      const wanted = request.id?.toLowerCase();
      const chosen = broadcasts.findLast(({ id }) => wanted === undefined || id === wanted);
      for (const id of trees.keys()) if (!broadcasts.some((one) => one.id === id)) trees.delete(id);
      return { address: self, mode, broadcasts, tree: chosen ? await treeOf(chosen.id) : null };
    },
    { onRequest: diagnosticGuard(config) },
  );
}

function renderBroadcast(record: BroadcastRecord): TreeBroadcast {
  const { height, announcedAtMs, elapsedMs, copiesReceived, copiesSent, ...same } = record;
  return {
    ...same,
    height: Number(height),
    announced_ms: announcedAtMs,
    elapsed_ms: elapsedMs === null ? null : Math.round(elapsedMs),
    copies_received: copiesReceived,
    copies_sent: copiesSent,
  };
}
