import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { TransactionSource } from '#local-network/load/transactions.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { until } from '#test/support/command.ts';
import { scrape } from '../support/exposition.ts';
import { table } from '../support/table.ts';
import { medianOf } from './median.ts';
import { type Network, reachHeight, withNetwork } from './network.ts';
import { stopTethered } from './process.ts';
import { formatRatios } from './ratios.ts';
import { submit } from './submit.ts';
import { BASELINE } from './systems.ts';
import type { System } from './validator.ts';
import type { Workload } from './workload.ts';

const CATCH_UP = 'catch-up';
/** As in a chain with the default block interval at 50 transfers per second. */
export const TRANSFERS_PER_BLOCK = 25;
/** Produce blocks as fast as consensus allows. */
const QUICK = { block_interval_ms: 20, empty_block_interval_ms: 20 };
/** Two of four validators are no quorum, so they build no blocks that would take CPU time from the sync. */
const PEERS = 2;
const FEED_MS = 10;
const STALL_MS = 60_000;
const SYNC_MS = 600_000;
/** Time allowed for a background snapshot to finish. */
const SNAPSHOT_MS = 30_000;

export interface CatchUpPlan {
  readonly workload: Workload;
  readonly blocks: number;
  /** Transfers per second while the chain is built. If undefined, there are `TRANSFERS_PER_BLOCK` on average. */
  readonly load: number | undefined;
  /** Blocks between snapshots. With 0 there are none, and all blocks are fetched. */
  readonly snapshots: number;
  readonly runs: number;
}

interface Sync {
  readonly missed_blocks: number;
  /** From the start of the process until it has the missed blocks. */
  readonly seconds: number;
  /** Counted from its first block, or from the start of the process if it restores a snapshot. */
  readonly blocks_per_second: number;
  /** Height of the restored snapshot, or null. */
  readonly snapshot: number | null;
  /** Blocks served by each peer, in descending order. Empty for CometBFT. */
  readonly served: readonly number[];
}

export interface CatchUpRow extends Sync {
  readonly measurement: string;
  readonly system: string;
}

const stateSchema = z.object({ sync: z.object({ snapshot: z.number().nullable() }) });

/** Builds a chain on each system, and lets its last validator sync it from genesis. Each row is the median run. */
export async function compareCatchUp(systems: ReadonlyMap<string, System>, plan: CatchUpPlan): Promise<CatchUpRow[]> {
  const { workload, snapshots } = plan;
  const config = {
    database: { snapshot_interval_blocks: snapshots },
    consensus: { snapshot_threshold_blocks: snapshots },
    rpc: { submit_interval_ms: 0 },
  };
  const rows: CatchUpRow[] = [];
  for (const [name, system] of systems) {
    // The CometBFT application has no snapshots.
    if (name === BASELINE && snapshots > 0) continue;
    const syncs = await withNetwork({ system, workload, entries: QUICK, config, tuning: 'hurry' }, async (network) => {
      const startMs = performance.now();
      const built = await buildChain(network, plan);
      process.stderr.write(
        `${name}: built ${built} blocks in ${((performance.now() - startMs) / 1_000).toFixed(0)} s\n`,
      );
      if (snapshots > 0) await sleep(SNAPSHOT_MS);
      // The chain has grown meanwhile.
      const missed = await reachHeight(network.validators[0]!.url, built, network.processes, STALL_MS);
      await restartPeers(network, missed);
      const measured: Sync[] = [];
      while (measured.length < plan.runs) {
        const sync = await syncLast(network, missed, snapshots > 0);
        measured.push({ ...sync, served: name === BASELINE ? [] : await readServed(network) });
      }
      return measured;
    });
    rows.push({ measurement: CATCH_UP, system: name, ...medianOf(syncs) });
  }
  return rows;
}

/** Resolves to the height that the chain has reached. */
async function buildChain({ validators, signer }: Network, { blocks, load }: CatchUpPlan): Promise<number> {
  const source = new TransactionSource(signer);
  const clients = validators.map(({ url }) => new NodeClient(url));
  const startMs = performance.now();
  let [height, sent, changedMs] = [0, 0, startMs];
  try {
    while (height < blocks) {
      const nowMs = performance.now();
      if (nowMs - changedMs > STALL_MS) throw new Error(`no block after height ${height} within ${STALL_MS} ms`);
      const due = load === undefined ? TRANSFERS_PER_BLOCK * height : Math.floor((load * (nowMs - startMs)) / 1_000);
      const transfers = Array.from({ length: due - sent }, () => source.next(BigInt(height)));
      await Promise.all([submit(clients[height % clients.length]!, transfers), sleep(FEED_MS)]);
      sent = due;
      const latest = await latestHeight(clients[0]!);
      if (latest > height) [height, changedMs] = [latest, nowMs];
    }
    return height;
  } finally {
    for (const client of clients) client.close();
  }
}

/** Stops all validators, and starts the peers again with their normal settings. */
async function restartPeers({ validators, processes }: Network, height: number): Promise<void> {
  // A block is verified with the signatures in the next one.
  await Promise.all(validators.map(({ url }) => reachHeight(url, height + 2, processes, STALL_MS)));
  await Promise.all(processes.map(stopTethered));
  const peers = validators.slice(0, PEERS);
  const started = peers.map((peer) => peer.start());
  // The last validator keeps its entry.
  processes.splice(0, processes.length - 1, ...started);
  await Promise.all(peers.map(({ url }) => reachHeight(url, height, started, SYNC_MS)));
}

async function syncLast(
  { validators, processes }: Network,
  missed: number,
  hasSnapshots: boolean,
): Promise<Omit<Sync, 'served'>> {
  const late = validators.at(-1)!;
  await stopTethered(processes.at(-1)!);
  late.wipe();
  const startMs = performance.now();
  processes[processes.length - 1] = late.start();
  const snapshot = hasSnapshots ? await awaitSnapshot(late.url) : null;
  const first = await reachHeight(late.url, 1, processes, SYNC_MS);
  const firstMs = performance.now();
  const last = await reachHeight(late.url, missed, processes, SYNC_MS);
  const endMs = performance.now();
  const isTimedFromStart = snapshot !== null || first >= missed;
  const perMs = isTimedFromStart ? missed / (endMs - startMs) : (last - first) / (endMs - firstMs);
  return { missed_blocks: missed, seconds: (endMs - startMs) / 1_000, blocks_per_second: 1_000 * perMs, snapshot };
}

/** The height of the snapshot that a starting node restores, or null if it fetches its first block instead. */
function awaitSnapshot(url: string): Promise<number | null> {
  const client = new NodeClient(url);
  const poll = async (): Promise<number | null | undefined> => {
    const { snapshot } = stateSchema.parse(await client.getJson('/v1/consensus/state')).sync;
    return snapshot ?? ((await latestHeight(client)) > 0 ? null : undefined);
  };
  return until('a snapshot or a block', () => poll().catch(() => undefined), SYNC_MS).finally(() => client.close());
}

async function readServed({ sites }: Network): Promise<number[]> {
  const served = await scrape(`http://${sites.at(-1)!.metrics}`, 'potoroo_consensus_sync_blocks_fetched_total');
  return served.map(({ value }) => value).sort((a, b) => b - a);
}

export function formatCatchUp(rows: readonly CatchUpRow[]): string {
  const titles = ['', 'blocks missed', 'snapshot', 'seconds with the start', 'blocks/s', 'blocks served by each peer'];
  const body = rows.map(({ system, missed_blocks, snapshot, seconds, blocks_per_second, served }) => [
    system,
    `${missed_blocks}`,
    snapshot === null ? 'none' : `of height ${snapshot}`,
    seconds.toFixed(1),
    blocks_per_second.toFixed(1),
    served.join(', '),
  ]);
  return table(titles, body) + formatRatios(rows, [['blocks/s', CATCH_UP, (row) => row.blocks_per_second]]);
}
