/** What an operator does with a node, on a state of a given size. */

import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { getRetention } from '#api/routes/node.ts';
import { genesisStatePath } from '#config/home-layout.ts';
import { AdminClient } from '#nodes/admin.ts';
import { BIN, outputOf, pauseBetweenPolls, retryUntil } from '#test/support/command.ts';
import type { StateSize } from '#test/support/networks/large-genesis.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { scrape } from '../../support/exposition.ts';
import { pssMb } from '../../support/resource-usage.ts';
import { table } from '../../support/table.ts';
import {
  type Cost,
  commitBlocks,
  costOf,
  restartActor,
  SNAPSHOT_HEIGHT,
  STEP_LIMIT_MS,
  withLargeChain,
} from './large-chain.ts';
import { measureRoutes, type RouteCosts } from './routes.ts';

const WARM_UP_BLOCKS = 10;
const BLOCKS = 20;
const POLL_MS = 500;

export interface LifeCycle extends StateSize {
  readonly steps: Readonly<Record<string, Cost>>;
  readonly routes: RouteCosts;
  /** Of the validator without its database, after a start. */
  readonly memory_mb: number;
}

export function measureLifeCycle(size: StateSize): Promise<LifeCycle> {
  const steps: Record<string, Cost> = {};
  const step = async (name: string, work: () => Promise<unknown>): Promise<void> => {
    steps[name] = await costOf(work);
    process.stderr.write(`${size.accounts} accounts: ${name}: ${JSON.stringify(steps[name])}\n`);
  };
  return withLargeChain(size, async (network) => {
    const { home } = network.node(1);
    await step('first start, from the genesis file', () => network.control('start', 1));
    await network.json('referendum', 'submit', network.accounts[0]!, 'A poll', '--wait');
    await step('first blocks, and the index of addresses', () => commitBlocks(network, size.accounts, WARM_UP_BLOCKS));
    await step(`${BLOCKS} blocks`, () => commitBlocks(network, size.accounts, BLOCKS));
    const routes = await measureRoutes(network, size.accounts);
    await assertNoRestarts(network, 1);
    for (const { name } of await new AdminClient(home).status()) {
      await step(`restart of ${name}`, () => restartActor(network, name));
    }
    await commitBlocks(network, size.accounts, 1);
    await network.control('kill', 1);
    await step('start after `kill -9`', () => network.control('start', 1));
    const memory_mb = pssMb(network.node(1).pid!);
    const backup = [process.execPath, BIN, 'db', 'backup', '--home', home, '--out', join(network.directory, 'backup')];
    await step('backup', () => outputOf(backup));
    await network.advanceTo(SNAPSHOT_HEIGHT - 2);
    await step('snapshot', () => writeSnapshot(network));
    await step('join: genesis file and snapshot', () => joinFromSnapshot(network));
    for (const number of network.numbers) await assertNoRestarts(network, number);
    return { ...size, steps, routes, memory_mb };
  });
}

async function writeSnapshot(network: TestNetwork): Promise<void> {
  await network.advanceTo(SNAPSHOT_HEIGHT + 2);
  await untilMetric(network, 1, 'potoroo_persistence_snapshot_height', SNAPSHOT_HEIGHT);
}

async function joinFromSnapshot(network: TestNetwork): Promise<void> {
  const [from, to] = [network.home(1).genesis, network.home(2).genesis];
  copyFileSync(from, to);
  copyFileSync(genesisStatePath(from), genesisStatePath(to));
  await network.control('start', 2);
  await untilMetric(network, 2, 'potoroo_persistence_height', SNAPSHOT_HEIGHT + 2);
  const { blocks_from } = await network.client(2).call(getRetention);
  if (blocks_from <= 1) throw new Error('the node fetched all blocks instead of the snapshot');
}

async function untilMetric(network: TestNetwork, number: number, metric: string, least: number): Promise<void> {
  const hasReached = async (): Promise<boolean> =>
    (await scrape(network.node(number).metrics_url, metric)).some(({ value }) => value >= least);
  await retryUntil(`${metric} of node ${number}`, hasReached, STEP_LIMIT_MS, pauseBetweenPolls(POLL_MS));
}

async function assertNoRestarts(network: TestNetwork, number: number): Promise<void> {
  const crashed = (await new AdminClient(network.node(number).home).status()).find(({ restarts }) => restarts > 0);
  if (crashed) throw new Error(`${crashed.name} of node ${number} was restarted: ${crashed.lastDeath?.message}`);
  if (network.exits.length > 0) throw new Error(network.output);
}

export function lifeCycleTable(small: LifeCycle, large: LifeCycle): string {
  const cells = ({ wall_s, cpu_s }: Cost): string[] => [wall_s.toFixed(1), cpu_s.toFixed(1)];
  return table(
    ['step', 'a tenth: s', 'CPU s', 'all: s', 'CPU s', 'ratio of CPU time'],
    Object.entries(large.steps).map(([name, cost]) => {
      const tenth = small.steps[name]!;
      return [name, ...cells(tenth), ...cells(cost), (cost.cpu_s / tenth.cpu_s).toFixed(1)];
    }),
  );
}
