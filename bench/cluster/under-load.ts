import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { LoadDriver, type LoadSupply } from '#local-network/load/driver.ts';
import { type Network, urlsOf } from './network.ts';
import { type Driver, deductUnindexed, type LoadMetrics, measureDuring } from './window.ts';
import type { Workload } from './workload.ts';

/** The interval and the limit of the wait for the event that starts or ends a window. */
const EDGE_TICK_MS = 10;
const EDGE_LIMIT_MS = 120_000;

export interface Load {
  /** Transfers per second. 0 means no load. */
  readonly rate: number | 'max';
  /** The number of competing CPU-bound processes. */
  readonly others: number;
}

/** The options of the benchmark that apply to every load. */
interface Run {
  /** The bytes that the validators have sent to each other so far. */
  readonly sentBytes?: () => number;
  readonly workload: Workload;
  /** The number of uncommitted transfers that an unthrottled load maintains. */
  readonly pending: number;
  /** In seconds after the load starts, in ascending order. */
  readonly windows: readonly { readonly from: number; readonly to: number }[];
}

/** Applies the load to one network without a pause, and measures each window. */
export async function measureUnderLoad(
  network: Network,
  { rate, others }: Load,
  { workload, pending, windows, sentBytes }: Run,
): Promise<LoadMetrics[]> {
  const { validators } = network;
  const driver = createDriver(network, rate, { source: workload.supply(), open: pending });
  const busy = Array.from({ length: others }, endlessLoop);
  try {
    const diskBefore = validators[0]!.diskBytes();
    if (rate !== 0) await driver.start();
    const startMs = performance.now();
    const measured: LoadMetrics[] = [];
    for (const { from, to } of windows) {
      await sleep(Math.max(0, startMs + from * 1_000 - performance.now()));
      const metrics = await measureWindow(network, rate === 0 ? null : driver, to - from, sentBytes);
      const disk = (validators[0]!.diskBytes() - diskBefore) / driver.figures().committed;
      measured.push({ ...metrics, ...(rate === 'max' && { disk_bytes_per_payment: disk }) });
    }
    return measured;
  } finally {
    driver.close();
    for (const one of busy) one.kill('SIGKILL');
  }
}

export function createDriver(network: Network, rate: Load['rate'], supply: LoadSupply): LoadDriver {
  return new LoadDriver({ ...network.signer, urls: urlsOf(network), rate, remember: false }, supply);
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
