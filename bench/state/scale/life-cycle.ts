/** What an operator does with a node, on a state of a given size. */

import { getRetention } from '#api/routes/node.ts';
import { AdminClient } from '#nodes/admin.ts';
import { pauseBetweenPolls, retryUntil } from '#test/support/command.ts';
import type { StateSize } from '#test/support/networks/large-genesis.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { scrape } from '../../support/exposition.ts';
import { ROOT } from '../../support/measure.ts';
import { pssMb } from '../../support/resource-usage.ts';
import { type Costs, costOf, STEP_LIMIT_MS } from './cost.ts';
import {
  assertNoRestarts,
  commitBlocks,
  copyGenesis,
  createLargeChain,
  NODES,
  restartActor,
  SNAPSHOT_HEIGHT,
} from './large-chain.ts';
import { measureMaintenance } from './maintenance.ts';
import { measureRoutes, ROUTE_BLOCKS, type RouteCosts } from './routes.ts';
import { type Networks, Steps } from './steps.ts';

const WARM_UP_BLOCKS = 10;
const BLOCKS = 20;
/** A restart takes seconds, so a single one is noisy. */
const RESTARTS = 3;
const ACCOUNTS_PER_TRANSFER = 10;
const POLL_MS = 250;

export interface LifeCycle extends StateSize {
  /** Those that are committed before the maintenance steps. */
  readonly transfers: number;
  readonly steps: Costs;
  /** Empty without a baseline. */
  readonly baseline_steps: Costs;
  readonly routes: RouteCosts;
  /** Of the validator without its database, after a start. */
  readonly memory_mb: number;
}

/** @param baseline a built checkout, which runs the first starts, the restarts of persistence, the snapshot and the join */
export async function measureLifeCycle(size: StateSize, baseline?: string): Promise<LifeCycle> {
  const steps = new Steps(`${size.accounts} accounts`);
  const withNetworks = async <T>(isSorted: boolean, use: (networks: Networks) => Promise<T>): Promise<T> => {
    await using own = await createLargeChain(size, { checkout: ROOT, baseline, isSorted });
    await using other = baseline === undefined ? null : await createLargeChain(size, { checkout: baseline, isSorted });
    return await use({ own: own.network, baseline: other?.network });
  };
  const start = (network: TestNetwork): Promise<void> => network.control('start', 1);
  await withNetworks(false, (networks) => steps.compare('first start, unsorted state file', networks, start));
  return withNetworks(true, async (networks) => {
    const { own } = networks;
    await steps.compare('first start, sorted state file', networks, start);
    const routes = await measureBlocks(steps, networks, size.accounts);
    await measureRestarts(steps, networks, size.accounts);
    const memory_mb = pssMb(own.node(1).pid!);
    await measureSnapshot(steps, networks);
    await networks.baseline?.stop();
    if (baseline !== undefined) await measureJoin(steps, own, 'baseline');
    await measureJoin(steps, own, 'own');
    const transfers = Math.ceil(size.accounts / ACCOUNTS_PER_TRANSFER);
    await measureMaintenance(steps, own, { holders: size.accounts, transfers });
    return { ...size, transfers, steps: steps.own, baseline_steps: steps.baseline, routes, memory_mb };
  });
}

/** The baseline gets as many blocks, so that the later steps find the same history. */
async function measureBlocks(steps: Steps, networks: Networks, holders: number): Promise<RouteCosts> {
  const { own, baseline } = networks;
  const openPoll = (network: TestNetwork) =>
    network.json('referendum', 'submit', network.accounts[0]!, 'A poll', '--wait');
  await openPoll(own);
  await steps.measure('first blocks', networks, () => commitBlocks(own, holders, WARM_UP_BLOCKS));
  await steps.measure(`${BLOCKS} blocks`, networks, () => commitBlocks(own, holders, BLOCKS));
  const routes = await measureRoutes(own, holders);
  await assertNoRestarts(own, 1);
  if (baseline) {
    await openPoll(baseline);
    await commitBlocks(baseline, holders, WARM_UP_BLOCKS + BLOCKS + ROUTE_BLOCKS);
    await assertNoRestarts(baseline, 1);
  }
  return routes;
}

async function measureRestarts(steps: Steps, networks: Networks, holders: number): Promise<void> {
  const { own } = networks;
  const restartPersistence = (network: TestNetwork): Promise<void> => restartActor(network, 'persistence');
  await steps.compare('first restart of persistence', networks, restartPersistence);
  await steps.compare('restart of persistence', networks, restartPersistence, RESTARTS);
  for (const { name } of await new AdminClient(own.node(1).home).status()) {
    if (name !== 'persistence') await steps.measure(`restart of ${name}`, networks, () => restartActor(own, name));
  }
  await commitBlocks(own, holders, 1);
  await own.control('kill', 1);
  await steps.measure('start after `kill -9`', networks, () => own.control('start', 1));
}

async function measureSnapshot(steps: Steps, networks: Networks): Promise<void> {
  for (const network of [networks.own, networks.baseline]) await network?.advanceTo(SNAPSHOT_HEIGHT - 2);
  await steps.compare('snapshot', networks, async (network) => {
    await network.advanceTo(SNAPSHOT_HEIGHT + 2);
    await untilMetric(network, 1, 'potoroo_persistence_snapshot_height', SNAPSHOT_HEIGHT);
  });
}

/** Both builds join from the snapshot of this build's validator. */
async function measureJoin(steps: Steps, network: TestNetwork, build: 'own' | 'baseline'): Promise<void> {
  const number = build === 'own' ? NODES.joining : NODES.joiningBaseline;
  copyGenesis(network, number);
  const cost = await costOf(async () => {
    await network.control('start', number);
    await untilMetric(network, number, 'potoroo_persistence_height', SNAPSHOT_HEIGHT + 2);
  });
  const { blocks_from } = await network.client(number).call(getRetention);
  if (blocks_from <= 1) throw new Error('the node fetched all blocks instead of the snapshot');
  steps.record(build, 'join from a snapshot', cost);
  await assertNoRestarts(network, number);
  await network.control('stop', number);
}

async function untilMetric(network: TestNetwork, number: number, metric: string, least: number): Promise<void> {
  const hasReached = async (): Promise<boolean> =>
    (await scrape(network.node(number).metrics_url, metric)).some(({ value }) => value >= least);
  await retryUntil(`${metric} of node ${number}`, hasReached, STEP_LIMIT_MS, pauseBetweenPolls(POLL_MS));
}
