import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { Driver } from './driver.ts';
import type { Network } from './network.ts';
import { deductUnindexed, type LoadMetrics, measureDuring } from './window.ts';
import type { Workload } from './workload.ts';

/** The interval and the limit of the wait for the event that starts or ends a window. */
const EDGE_TICK_MS = 10;
const EDGE_LIMIT_MS = 120_000;

/** Transfers per second. 0 means no load. */
export type Rate = number | 'max';

/** The options of the benchmark that apply to every load. */
interface Run {
  /** The bytes that the validators have sent to each other so far. */
  readonly sentBytes?: () => number;
  readonly workload: Workload;
  /** The number of uncommitted transfers that an unthrottled load maintains. */
  readonly pending: number;
  /** In seconds after the load starts. */
  readonly window: { readonly from: number; readonly to: number };
}

/** Applies a load to one network, and measures a window of it. */
export async function measureUnderLoad(
  network: Network,
  rate: Rate,
  { workload, pending, window: { from, to }, sentBytes }: Run,
): Promise<LoadMetrics> {
  using driver = rate === 0 ? null : new Driver(network, workload.supply());
  await driver?.start(rate, rate === 'max' ? pending : undefined);
  await sleep(1_000 * from);
  return await measureWindow(network, driver, to - from, sentBytes);
}

/** A CPU-bound process that exits with this one. It runs in its own session, like the validators. */
export function endlessLoop(): ChildProcess {
  const script = 'const parent = process.ppid; while (process.ppid === parent);';
  return spawn(process.execPath, ['-e', script], { stdio: 'ignore', detached: true });
}

/** Polls without a backoff, which would add to the measured time. */
export async function waitForEdge(what: string, isReached: () => boolean): Promise<void> {
  const endMs = performance.now() + EDGE_LIMIT_MS;
  while (!isReached()) {
    if (performance.now() > endMs) throw new Error(`not within ${EDGE_LIMIT_MS} ms: ${what}`);
    await sleep(EDGE_TICK_MS);
  }
}

/** Under load, a window holds whole blocks: one full block can be a tenth of it. */
async function measureWindow(
  network: Network,
  driver: Driver | null,
  seconds: number,
  sentBytes: Run['sentBytes'],
): Promise<LoadMetrics> {
  const nextBlock = (): Promise<void> => {
    const height = driver?.height;
    return waitForEdge(`a block after height ${height}`, () => driver === null || driver.height !== height);
  };
  const unindexed = async (): Promise<number> =>
    Math.max(...(await Promise.all(network.validators.map(async (one) => (await one.readIndex()).unindexed))));
  const before = await unindexed();
  await nextBlock();
  const [metrics] = await measureDuring(network, driver, () => sleep(1_000 * seconds).then(nextBlock), { sentBytes });
  return deductUnindexed(metrics, before, await unindexed());
}
