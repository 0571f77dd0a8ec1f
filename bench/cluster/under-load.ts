import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { latestHeight } from '../../cli/client/block-hashes.ts';
import { NodeClient } from '../../cli/client/node-client.ts';
import { LoadDriver } from '../../cli/load/driver.ts';
import type { SignedTransaction } from '../../cli/load/transactions.ts';
import { until } from '../../test/support/command.ts';
import { ProcessTable } from '../processes.ts';
import { pssMb } from '../soak/resource-usage.ts';
import { coresBetween, threadTimes } from './threads.ts';
import { type Accounts, supplyOf } from './transfers.ts';
import type { Validator } from './validator.ts';

/**
 * Time for caches to fill, mempools to stabilize and V8 to optimize hot code, as on a long-running validator. On two
 * cores Potoroo needs two minutes, and longest under light load.
 */
export const WARM_UP_SECONDS = 120;
/** Maximum uncommitted transfers. CometBFT's mempool holds 5,000. */
const OPEN = 4_000;
/** The resolution at which pauses between blocks are measured. */
const TICK_MS = 50;
/** Reading a process's memory usage stalls it for a few milliseconds. */
const MEMORY_EVERY_MS = 5_000;
const START_MS = 60_000;

export interface Load {
  /** Transfers per second. 0 means no load. */
  readonly rate: number | 'max';
  /** The number of competing CPU-bound processes. */
  readonly others: number;
}

/** The metrics of one window. CPU and memory include the databases but not the load generator. */
export interface LoadMetrics extends Partial<LoadFigures> {
  readonly blocks_per_s: number;
  /** Total of all validators. */
  readonly cores: number;
  readonly largest_node_mb: number;
  /** Cores by node thread and by database process. */
  readonly threads: Readonly<Record<string, number>>;
}

/** Figures that exist only under load. */
interface LoadFigures {
  readonly payments_per_s: number;
  readonly cpu_us_per_payment: number;
  readonly latency_ms: { readonly p50: number; readonly p99: number };
  /** The longest time without a new block. */
  readonly pause_s: number;
}

/** Resolves when all validators run and the first has a block. */
export async function startCluster(validators: readonly Validator[]): Promise<void> {
  await Promise.all(validators.map((validator) => validator.start()));
  const client = new NodeClient(validators[0]!.url);
  const hasBlocks = async (): Promise<boolean> => (await latestHeight(client).catch(() => 0)) > 0;
  await until('the first block', hasBlocks, START_MS);
  client.close();
}

/** Applies the load, waits for the warm-up and measures one window. */
export async function measureUnderLoad(
  validators: readonly Validator[],
  { rate, others }: Load,
  { accounts, payments, seconds }: { accounts: Accounts; payments: readonly SignedTransaction[]; seconds: number },
): Promise<LoadMetrics> {
  await startCluster(validators);
  const urls = validators.map(({ url }) => url);
  const options = { ...accounts, urls, rate, remember: false };
  const driver = new LoadDriver(options, { source: supplyOf(payments), open: OPEN });
  const busy = Array.from({ length: others }, endlessLoop);
  try {
    if (rate !== 0) await driver.start();
    await sleep(WARM_UP_SECONDS * 1_000);
    return await look(validators, driver, seconds);
  } finally {
    driver.close();
    for (const one of busy) one.kill('SIGKILL');
  }
}

/** A CPU-bound process that exits with this one. It runs in its own session, like the validators. */
function endlessLoop() {
  const script = 'const parent = process.ppid; while (process.ppid === parent);';
  return spawn(process.execPath, ['-e', script], { stdio: 'ignore', detached: true });
}

async function look(validators: readonly Validator[], driver: LoadDriver, seconds: number): Promise<LoadMetrics> {
  const pids = validators.map(({ pid }) => pid);
  const client = new NodeClient(validators[0]!.url);
  const read = async () => ({
    at_ms: performance.now(),
    height: await latestHeight(client),
    payments: driver.figures().committed,
    cpu_s: cpuOf(pids),
    threads: threadTimes(pids),
  });
  driver.forgetLatencies();
  const before = await read();
  const { pause_ms, memory_mb } = await watch(driver, pids, before.at_ms + seconds * 1_000);
  const after = await read();
  client.close();
  const { latency_ms, refused, submitted } = driver.figures();
  if (Object.keys(refused).length > 0) process.stderr.write(`refused: ${JSON.stringify(refused)}\n`);
  const windowSeconds = (after.at_ms - before.at_ms) / 1_000;
  const cpuSeconds = after.cpu_s - before.cpu_s;
  const payments = after.payments - before.payments;
  return {
    blocks_per_s: (after.height - before.height) / windowSeconds,
    cores: cpuSeconds / windowSeconds,
    largest_node_mb: memory_mb,
    threads: coresBetween(before.threads, after.threads, windowSeconds),
    ...(submitted > 0 && {
      payments_per_s: payments / windowSeconds,
      cpu_us_per_payment: (cpuSeconds * 1e6) / payments,
      latency_ms,
      pause_s: pause_ms / 1_000,
    }),
  };
}

/** Tracks the longest pause between blocks that the load generator sees, and the peak memory of any node. */
async function watch(driver: LoadDriver, pids: readonly number[], endMs: number) {
  let [pauseMs, memoryMb, height] = [0, 0, driver.height];
  let [changedMs, measuredMs] = [performance.now(), 0];
  while (performance.now() < endMs) {
    await sleep(TICK_MS);
    const nowMs = performance.now();
    pauseMs = Math.max(pauseMs, nowMs - changedMs);
    if (driver.height > height) [height, changedMs] = [driver.height, nowMs];
    if (nowMs - measuredMs < MEMORY_EVERY_MS) continue;
    measuredMs = nowMs;
    memoryMb = Math.max(memoryMb, ...withDatabases(pids).map(memoryOf));
  }
  return { pause_ms: pauseMs, memory_mb: memoryMb };
}

function memoryOf(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + pssMb(pid), 0);
}

/** The processes of each node. */
function withDatabases(pids: readonly number[]): number[][] {
  const table = new ProcessTable();
  return pids.map((pid) => [pid, ...table.descendants(pid)]);
}

function cpuOf(pids: readonly number[]): number {
  const table = new ProcessTable();
  return pids.reduce((sum, pid) => sum + table.cpuOf(pid) + table.cpuOfDescendants(pid), 0);
}
