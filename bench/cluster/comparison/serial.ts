import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#test/support/command.ts';
import { scrape } from '../../support/exposition.ts';
import { table } from '../../support/table.ts';
import { Driver } from '../driver.ts';
import { type Network, urlsOf, withNetwork } from '../network.ts';
import type { System } from '../validator.ts';
import type { Workload } from '../workload.ts';
import { HeightTimes } from './height-times.ts';

const BLOCK_TRANSFERS = 4_000;
/** Long enough for a block's transfers to be admitted before it is proposed. */
const INTERVAL_MS = 2_500;
const WARM_UP_BLOCKS = 12;
const MEASURED_BLOCKS = 12;
const LIMIT_MS = 180_000;
/** The requests that a height waits for, one after the other. */
const STAGES = ['propose', 'execute', 'commit_db'] as const;

export interface SerialTime {
  readonly system: string;
  readonly transfers_per_block: number;
  /** Per transfer, in the order of the stages. */
  readonly stages_us: readonly number[];
  /** Per transfer, from the start of a proposal to the next height. It includes sending and voting. */
  readonly elapsed_us: number;
}

/**
 * Measures the part of a height that more cores cannot shorten. Two validators take turns, with long pauses, so a stage
 * rarely waits for a core. Each has a signature thread, as on a large machine.
 */
export function measureSerialTime(name: string, system: System, workload: Workload): Promise<SerialTime> {
  const entries = { block_interval_ms: INTERVAL_MS, empty_block_interval_ms: INTERVAL_MS };
  const config = { utility: { verify_threads: 1 } };
  return withNetwork({ system, workload, validators: 2, entries, config }, async (network) => {
    using driver = new Driver(network, workload.supply());
    using times = new HeightTimes(urlsOf(network));
    const readAfter = async (blocks: number) => {
      const height = driver.height + blocks;
      await until(`height ${height}`, () => driver.height >= height, LIMIT_MS);
      // Read in the pause, when both validators have the block.
      await sleep(INTERVAL_MS / 4);
      const transfers = driver.committed;
      return { height, transfers, seconds: await totals(network, 'sum'), requests: await totals(network, 'count') };
    };
    await driver.start('max', BLOCK_TRANSFERS);
    const before = await readAfter(WARM_UP_BLOCKS);
    const after = await readAfter(MEASURED_BLOCKS);
    const transfers = (after.transfers - before.transfers) / MEASURED_BLOCKS;
    const meanSeconds = (at: number): number =>
      (after.seconds[at]! - before.seconds[at]!) / (after.requests[at]! - before.requests[at]!);
    const stages_us = STAGES.map((_, at) => (1e6 * meanSeconds(at)) / transfers);
    const elapsed_us = await times.finish(before.height + 1, after.height);
    return { system: name, transfers_per_block: transfers, stages_us, elapsed_us };
  });
}

/** For each stage, the total of all validators. */
async function totals({ sites }: Network, part: 'sum' | 'count'): Promise<number[]> {
  const metric = `potoroo_consensus_phase_seconds_${part}`;
  const samples = (await Promise.all(sites.map(({ metrics }) => scrape(`http://${metrics}`, metric)))).flat();
  return STAGES.map((stage) =>
    samples.reduce((sum, { labels, value }) => sum + (labels.phase === stage ? value : 0), 0),
  );
}

export function formatSerialTimes(times: readonly SerialTime[]): string {
  const body = times.map(({ system, transfers_per_block, stages_us, elapsed_us }) => {
    const figures = [transfers_per_block, ...stages_us, stages_us.reduce((sum, one) => sum + one), elapsed_us];
    return [system, ...figures.map((figure) => figure.toFixed(0))];
  });
  return table(
    ['', 'transfers per block', 'leader, µs', 'replica, µs', 'commit, µs', 'sum of the stages, µs', 'elapsed, µs'],
    body,
  );
}
