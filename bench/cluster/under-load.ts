import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { LoadDriver, type LoadStats } from '../../local-network/load/driver.ts';
import { latestHeight } from '../../sdk/node/block-hashes.ts';
import { NodeClient } from '../../sdk/node/node-client.ts';
import { ProcessTable } from '../support/processes.ts';
import { pssMb } from '../support/resource-usage.ts';
import type { Network } from './network.ts';
import { coresBetween, readCpuTimes, sumByName } from './threads.ts';
import type { Workload } from './workload.ts';

/** The resolution at which pauses between blocks are measured. */
const TICK_MS = 50;
/** Reading a process's memory usage stalls it for a few milliseconds. */
const MEMORY_EVERY_MS = 5_000;
/** The indexer waits for 40,000 transactions, and one more block can arrive while it merges them. */
const INDEX_BATCH = 50_000;
/** The interval and the limit of the wait for the block that starts or ends a window. */
const EDGE_TICK_MS = 10;
const EDGE_LIMIT_MS = 60_000;

export interface Load {
  /** Transfers per second. 0 means no load. */
  readonly rate: number | 'max';
  /** The number of competing CPU-bound processes. */
  readonly others: number;
}

/** A load whose windows can be measured. Its height is 0 if it was not started. */
export interface Driver extends Pick<LoadDriver, 'height' | 'included' | 'forgetLatencies'> {
  figures(): Pick<LoadStats, 'latency_ms' | 'refused'>;
}

/** The metrics of one window. CPU and memory include the databases but not the load generator. */
export interface LoadMetrics extends Partial<LoadFigures> {
  readonly blocks_per_s: number;
  /** At the end of the window. */
  readonly height: number;
  /** Total of all validators. */
  readonly cores: number;
  readonly cpu_ms_per_block: number;
  /** Of the load generator. */
  readonly generator_cores: number;
  readonly largest_node_mb: number;
  /** Cores by node thread and by database process. */
  readonly threads: Readonly<Record<string, number>>;
  readonly validators: readonly ValidatorUsage[];
  /** Total of all validators, if their traffic is counted. */
  readonly sent_bytes_per_s?: number;
}

/** The resources of one validator and its database. */
export interface ValidatorUsage extends Pick<LoadMetrics, 'cores' | 'threads'> {
  readonly name: string;
  /** The mean of the samples. */
  readonly memory_mb: number;
  readonly peak_mb: number;
}

/** Figures that exist only under load. */
interface LoadFigures {
  readonly payments_per_s: number;
  readonly cpu_us_per_payment: number;
  readonly latency_ms: { readonly p50: number; readonly p99: number };
  /** The longest time without a new block. */
  readonly pause_s: number;
  /** The growth of one validator's chain data since an unthrottled load started. */
  readonly disk_bytes_per_payment: number;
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

/** Applies the load, and measures each window. */
export async function measureUnderLoad(
  network: Network,
  { rate, others }: Load,
  { workload, pending, windows, sentBytes }: Run,
): Promise<LoadMetrics[]> {
  const { validators, signer } = network;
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
      const metrics = await measureWindow(network, driver, to - from, sentBytes);
      const disk = (validators[0]!.diskBytes() - diskBefore) / driver.figures().committed;
      measured.push({ ...metrics, ...(rate === 'max' && { disk_bytes_per_payment: disk }) });
    }
    return measured;
  } finally {
    driver.close();
    for (const one of busy) one.kill('SIGKILL');
  }
}

/** A CPU-bound process that exits with this one. It runs in its own session, like the validators. */
export function endlessLoop(): ChildProcess {
  const script = 'const parent = process.ppid; while (process.ppid === parent);';
  return spawn(process.execPath, ['-e', script], { stdio: 'ignore', detached: true });
}

export async function measureWindow(
  { validators, processes }: Network,
  driver: Driver,
  seconds: number,
  sentBytes?: Run['sentBytes'],
): Promise<LoadMetrics> {
  const pids = processes.map(({ pid }) => pid);
  const client = new NodeClient(validators[0]!.url);
  const read = async () => ({
    payments: await includedAtNextBlock(driver),
    atMs: performance.now(),
    // A driver that was not started follows no blocks.
    height: Number(driver.height) || (await latestHeight(client)),
    cpu: readCpuTimes(pids),
    generator: process.cpuUsage(),
    sent: sentBytes?.() ?? 0,
    unindexed: Math.max(...(await Promise.all(validators.map((validator) => validator.unindexed())))),
  });
  const before = await read();
  driver.forgetLatencies();
  const { pauseMs, samplesMb } = await watch(driver, pids, before.atMs + seconds * 1_000);
  const after = await read();
  client.close();
  const { latency_ms, refused } = driver.figures();
  reportRefusals('transfers', refused);
  const windowSeconds = (after.atMs - before.atMs) / 1_000;
  const usage = validators.map(({ name }, index): ValidatorUsage => {
    const [first, last] = [before.cpu[index]!, after.cpu[index]!];
    const memoryMb = samplesMb.map((sample) => sample[index]!);
    return {
      name,
      cores: (last.totalSeconds - first.totalSeconds) / windowSeconds,
      threads: coresBetween(first, last, windowSeconds),
      memory_mb: memoryMb.reduce((sum, one) => sum + one) / memoryMb.length,
      peak_mb: Math.max(...memoryMb),
    };
  });
  const cores = usage.reduce((sum, one) => sum + one.cores, 0);
  const generatorUs = after.generator.user + after.generator.system - before.generator.user - before.generator.system;
  // Indexing is part of the cost, so transfers by which it fell behind do not count.
  const payments =
    after.payments - before.payments - Math.max(0, after.unindexed - Math.max(before.unindexed, INDEX_BATCH));
  return {
    blocks_per_s: (after.height - before.height) / windowSeconds,
    height: after.height,
    cores,
    cpu_ms_per_block: (cores * windowSeconds * 1_000) / (after.height - before.height),
    generator_cores: generatorUs / 1e6 / windowSeconds,
    largest_node_mb: Math.max(...usage.map(({ peak_mb }) => peak_mb)),
    threads: sumByName(usage.flatMap(({ threads }) => Object.entries(threads))),
    validators: usage,
    ...(sentBytes && { sent_bytes_per_s: (after.sent - before.sent) / windowSeconds }),
    ...(driver.height > 0n && {
      payments_per_s: payments / windowSeconds,
      cpu_us_per_payment: (cores * windowSeconds * 1e6) / payments,
      latency_ms,
      pause_s: pauseMs / 1_000,
    }),
  };
}

export function reportRefusals(what: string, refused: LoadStats['refused']): void {
  if (Object.keys(refused).length > 0) process.stderr.write(`refused ${what}: ${JSON.stringify(refused)}\n`);
}

/**
 * Waits for a new block, if there is a load, so that a window holds whole blocks: one full block can be a tenth of a
 * window.
 */
async function includedAtNextBlock(driver: Driver): Promise<number> {
  const [height, endMs] = [driver.height, performance.now() + EDGE_LIMIT_MS];
  while (height > 0n && driver.height === height) {
    if (performance.now() > endMs) throw new Error(`no block after height ${height} within ${EDGE_LIMIT_MS} ms`);
    await sleep(EDGE_TICK_MS);
  }
  return driver.included;
}

/** Tracks the longest pause between blocks that the load generator sees, and samples the memory of each node. */
async function watch(driver: Driver, pids: readonly number[], endMs: number) {
  const samplesMb: number[][] = [];
  let [pauseMs, height] = [0, driver.height];
  let [changedMs, measuredMs] = [performance.now(), -Infinity];
  do {
    await sleep(TICK_MS);
    const nowMs = performance.now();
    pauseMs = Math.max(pauseMs, nowMs - changedMs);
    if (driver.height > height) [height, changedMs] = [driver.height, nowMs];
    if (nowMs - measuredMs < MEMORY_EVERY_MS) continue;
    measuredMs = nowMs;
    samplesMb.push(withDatabases(pids).map(memoryOf));
  } while (performance.now() < endMs);
  return { pauseMs, samplesMb };
}

function memoryOf(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + pssMb(pid), 0);
}

/** The processes of each node. */
function withDatabases(pids: readonly number[]): number[][] {
  const table = new ProcessTable();
  return pids.map((pid) => [pid, ...table.descendants(pid)]);
}
