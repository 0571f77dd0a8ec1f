/** The workload of a wiped validator that fetches and executes a chain: first small blocks, and then full ones. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { TransferSupply } from '#load/generator/plan.ts';
import { MAX_BATCH } from '#load/generator/submitter.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { until } from '#test/support/command.ts';
import { Driver } from '../driver.ts';
import { type Network, reachHeight } from '../network.ts';
import { stopTethered } from '../process.ts';
import { submit } from '../submit.ts';
import { waitForEdge } from '../under-load.ts';
import { measureDuring } from '../window.ts';
import { AMPLE_PENDING } from './limit.ts';
import { type Contender, runRound, type Settings, type Turn } from './turns.ts';

/** The small blocks, and the transfers in full blocks, for each second of `--warm-up`. */
const SMALL_BLOCKS = 50;
const BULK_TRANSFERS = 4_000;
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

/** The two parts of a chain. Each system fills its full blocks as it does when it is saturated. */
interface BuiltChain {
  readonly lastSmallHeight: number;
  readonly lastFullHeight: number;
  /** In the full blocks. */
  readonly transfers: number;
}

export async function measureCatchUp(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const chains = await runRound(contenders, ({ network }) => buildChain(network, settings));
  const turns: Turn[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    turns.push(...(await runRound(contenders, (one, at) => sync(one, chains[at]!))).flat());
  }
  return turns;
}

async function buildChain(network: Network, { warmUp }: Settings): Promise<BuiltChain> {
  const [supply, lastSmallHeight] = [network.supply(), Math.ceil(SMALL_BLOCKS * warmUp)];
  await addSmallBlocks(network, supply, lastSmallHeight);
  const full = await addFullBlocks(network, supply, BULK_TRANSFERS * warmUp);
  await restartPeers(network, full.lastFullHeight);
  return { lastSmallHeight, ...full };
}

function addSmallBlocks({ validators }: Network, supply: TransferSupply, blocks: number): Promise<void> {
  const endMs = performance.now() + LIMIT_MS;
  return withClient(validators[0]!.url, async (client) => {
    for (let height = 0, sent = 0; height < blocks; height = await latestHeight(client)) {
      if (performance.now() > endMs) throw new Error(`only ${height} of ${blocks} blocks within ${LIMIT_MS} ms`);
      const transfers = Array.from({ length: TRANSFERS_PER_BLOCK * height - sent }, () => supply.next(BigInt(height)));
      sent += transfers.length;
      await Promise.all([submit(client, transfers), sleep(FEED_MS)]);
    }
  });
}

async function addFullBlocks(
  network: Network,
  supply: TransferSupply,
  least: number,
): Promise<Omit<BuiltChain, 'lastSmallHeight'>> {
  using driver = new Driver(network, supply, { connections: Math.ceil(AMPLE_PENDING / MAX_BATCH) });
  await driver.start('max', AMPLE_PENDING);
  await until('the full blocks', () => driver.included + driver.uncommitted >= least, LIMIT_MS);
  driver.pause();
  await waitForEdge('the last full block', () => driver.uncommitted === 0);
  return { lastFullHeight: driver.height, transfers: driver.included };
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
async function sync({ system, network }: Contender, chain: BuiltChain): Promise<Turn[]> {
  const late = network.validators.at(-1)!;
  late.wipe();
  network.processes.push(late.start());
  const alone = { ...network, validators: [late], processes: network.processes.slice(-1) };
  const reach = (height: number): Promise<number> => reachHeight(late.url, height, alone.processes, LIMIT_MS);
  await reach(1);
  const [small] = await measureDuring(alone, null, () => reach(chain.lastSmallHeight));
  const [full] = await measureDuring(alone, null, () => reach(chain.lastFullHeight));
  await stopTethered(network.processes.pop()!);
  const payments_per_s = chain.transfers / full.seconds;
  const cpu_us_per_payment = (1e6 * full.cores) / payments_per_s;
  return [
    { measurement: 'catch-up', system, ...small },
    { measurement: 'catch-up on full blocks', system, ...full, payments_per_s, cpu_us_per_payment },
  ];
}
