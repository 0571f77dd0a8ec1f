import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { latestHeight } from '../../cli/client/block-hashes.ts';
import { NodeClient } from '../../cli/client/node-client.ts';
import { LoadDriver } from '../../cli/load/driver.ts';
import { until } from '../../test/support/command.ts';
import { ProcessTable } from '../processes.ts';
import { pssMb } from '../soak/resource-usage.ts';
import type { LoadSigner } from './network.ts';
import { coresBetween, threadTimes } from './threads.ts';
import type { Validator } from './validator.ts';
import type { Workload } from './workload.ts';

/** The resolution at which pauses between blocks are measured. */
const TICK_MS = 50;
/** Reading a process's memory usage stalls it for a few milliseconds. */
const MEMORY_EVERY_MS = 5_000;
/** The indexer waits for 40,000 transactions, and one more block can arrive while it merges them. */
const INDEX_BATCH = 50_000;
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
  /** The growth of one validator's chain data since the load started. */
  readonly disk_bytes_per_payment: number;
}

/** Resolves when all validators run and the first has a block. */
export async function startCluster(validators: readonly Validator[]): Promise<void> {
  await Promise.all(validators.map((validator) => validator.start()));
  const client = new NodeClient(validators[0]!.url);
  const hasBlocks = async (): Promise<boolean> => (await latestHeight(client).catch(() => 0)) > 0;
  await until('the first block', hasBlocks, START_MS);
  client.close();
}

/** The options of the benchmark that apply to every load. */
interface Run {
  readonly signer: LoadSigner;
  readonly workload: Workload;
  /** The number of uncommitted transfers that an unthrottled load maintains. */
  readonly pending: number;
  /** In seconds after the load starts, in ascending order. */
  readonly windows: readonly { readonly from: number; readonly to: number }[];
}

/** Applies the load from the first block on, and measures each window. */
export async function measureUnderLoad(
  validators: readonly Validator[],
  { rate, others }: Load,
  { signer, workload, pending, windows }: Run,
): Promise<LoadMetrics[]> {
  await startCluster(validators);
  const urls = validators.map(({ url }) => url);
  const options = { ...signer, urls, rate, remember: false };
  const driver = new LoadDriver(options, { source: workload.supply(), open: pending });
  const busy = Array.from({ length: others }, endlessLoop);
  try {
    const diskBefore = validators[0]!.diskBytes();
    if (rate !== 0) await driver.start();
    const startMs = performance.now();
    const measured: LoadMetrics[] = [];
    for (const { from, to } of windows) {
      await sleep(Math.max(0, startMs + from * 1_000 - performance.now()));
      const metrics = await look(validators, driver, to - from);
      const disk = (validators[0]!.diskBytes() - diskBefore) / driver.figures().committed;
      measured.push({ ...metrics, ...(rate !== 0 && { disk_bytes_per_payment: disk }) });
    }
    return measured;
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
    unindexed: Math.max(...(await Promise.all(validators.map((validator) => validator.unindexed())))),
    height: await latestHeight(client),
    at_ms: performance.now(),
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
  // Indexing is part of the cost, so transfers by which it fell behind do not count.
  const payments =
    after.payments - before.payments - Math.max(0, after.unindexed - Math.max(before.unindexed, INDEX_BATCH));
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
