/** The workload of a wiped validator that fetches and executes a chain. */
import { setTimeout as sleep } from 'node:timers/promises';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { type Network, reachHeight } from '../network.ts';
import { stopTethered } from '../process.ts';
import { submit } from '../submit.ts';
import { measureDuring } from '../window.ts';
import type { Workload } from '../workload.ts';
import { type Contender, runRound, type Settings, type Turn } from './turns.ts';

/** For each second of `--warm-up`. */
const BLOCKS = 50;
/** As in a chain with the default block interval at 50 transfers per second. */
const TRANSFERS_PER_BLOCK = 25;
/** Two of four validators are no quorum, so they build no blocks that would take CPU time from the sync. */
const PEERS = 2;
const ROUNDS = 3;
const FEED_MS = 10;
const LIMIT_MS = 600_000;

/** Blocks come as fast as consensus allows, and there is no snapshot that would spare the validator its work. */
export const CATCH_UP_CHAIN = {
  entries: { block_interval_ms: 20, empty_block_interval_ms: 20 },
  config: { database: { snapshot_interval_blocks: 0 }, rpc: { submit_interval_ms: 0 } },
  tuning: 'hurry',
} as const;

export async function measureCatchUp(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const blocks = Math.ceil(BLOCKS * settings.warmUp);
  await runRound(contenders, async ({ network }) => {
    await buildChain(network, settings.workload, blocks);
    await restartPeers(network, blocks);
  });
  const turns: Turn[] = [];
  for (let round = 0; round < ROUNDS; round++) turns.push(...(await runRound(contenders, (one) => sync(one, blocks))));
  return turns;
}

function buildChain({ validators }: Network, workload: Workload, blocks: number): Promise<void> {
  const [supply, endMs] = [workload.supply(), performance.now() + LIMIT_MS];
  return withClient(validators[0]!.url, async (client) => {
    for (let height = 0, sent = 0; height < blocks; height = await latestHeight(client)) {
      if (performance.now() > endMs) throw new Error(`only ${height} of ${blocks} blocks within ${LIMIT_MS} ms`);
      const transfers = Array.from({ length: TRANSFERS_PER_BLOCK * height - sent }, () => supply.next(BigInt(height)));
      sent += transfers.length;
      await Promise.all([submit(client, transfers), sleep(FEED_MS)]);
    }
  });
}

/** Stops all validators, and starts the peers again with their normal settings. */
async function restartPeers({ validators, processes }: Network, height: number): Promise<void> {
  // A block is verified with the signatures in the next one.
  await Promise.all(validators.map(({ url }) => reachHeight(url, height + 2, processes, LIMIT_MS)));
  await Promise.all(processes.splice(0).map(stopTethered));
  const peers = validators.slice(0, PEERS);
  processes.push(...peers.map((peer) => peer.start()));
  await Promise.all(peers.map(({ url }) => reachHeight(url, height, processes, LIMIT_MS)));
}

/** Measures only the last validator, from its first block until it has them all. */
async function sync({ system, network }: Contender, height: number): Promise<Turn> {
  const late = network.validators.at(-1)!;
  late.wipe();
  network.processes.push(late.start());
  const alone = { ...network, validators: [late], processes: network.processes.slice(-1) };
  await reachHeight(late.url, 1, alone.processes, LIMIT_MS);
  const [metrics] = await measureDuring(alone, null, () => reachHeight(late.url, height, alone.processes, LIMIT_MS));
  await stopTethered(network.processes.pop()!);
  return { measurement: 'catch-up', system, ...metrics };
}
