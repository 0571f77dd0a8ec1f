import { availableParallelism } from 'node:os';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { ProcessTable } from '../support/processes.ts';
import { pssMb } from '../support/resource-usage.ts';
import { mean, sum } from '../support/sums.ts';
import type { Driver } from './driver.ts';
import type { Network } from './network.ts';
import { coresBetween, readCpuTimes, readMachineTicks, sumByName } from './threads.ts';

/** The resolution at which pauses between blocks are measured. */
const TICK_MS = 50;
/** Reading a process's memory usage stalls it for a few milliseconds. */
const MEMORY_EVERY_MS = 5_000;
/** The indexer waits for 40,000 transactions, and one more block can arrive while it merges them. */
const INDEX_BATCH = 50_000;

/** The transfers or reads that were answered without a result, or not at all, by reason. A retry counts again. */
export type Refusals = Readonly<Record<string, number>>;

interface WindowOptions {
  /** What the validators have sent to each other so far. */
  readonly sentBytes?: (() => number) | undefined;
  /** Samples memory only after the window, so that the sampling delays no request. */
  readonly isUndisturbed?: boolean;
}

/** The metrics of one window. CPU and memory include the databases but not the load generator. */
export interface LoadMetrics extends Partial<LoadFigures> {
  readonly seconds: number;
  readonly blocks_per_s: number;
  /** At the end of the window. */
  readonly height: number;
  /** Total of all validators. */
  readonly cores: number;
  readonly cpu_ms_per_block: number;
  /** Of the load generator. */
  readonly generator_cores: number;
  /** The part of the available CPU time that any process used, from 0 to 1. */
  readonly machine_busy: number;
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
  readonly refused: Refusals;
  /** The growth of one validator's chain data since an unthrottled load started. */
  readonly disk_bytes_per_payment: number;
}

/**
 * Measures a network for as long as `work` takes. Also returns the result of `work`.
 * @param driver null if there is no load
 */
export async function measureDuring<T>(
  { validators, processes }: Network,
  driver: Driver | null,
  work: () => Promise<T>,
  { sentBytes, isUndisturbed = false }: WindowOptions = {},
): Promise<[LoadMetrics, T]> {
  const pids = processes.map(({ pid }) => pid);
  const client = new NodeClient(validators[0]!.url);
  const read = async () => ({
    height: driver === null ? await latestHeight(client) : driver.height,
    payments: driver?.included ?? 0,
    atMs: performance.now(),
    cpu: readCpuTimes(pids),
    generator: process.cpuUsage(),
    machine: readMachineTicks(),
    sent: sentBytes?.() ?? 0,
  });
  const before = await read();
  driver?.tally.reset();
  const { result, pauseMs, samplesMb } = await watch(driver, isUndisturbed ? null : pids, work);
  const after = await read();
  client.close();
  if (samplesMb.length === 0) samplesMb.push(sampleMemory(pids));
  const refused = driver?.tally.figures().refused ?? {};
  reportRefusals(validators[0]!.name, refused);
  const windowSeconds = (after.atMs - before.atMs) / 1_000;
  const usage = validators.map(({ name }, index): ValidatorUsage => {
    const [first, last] = [before.cpu[index]!, after.cpu[index]!];
    const memoryMb = samplesMb.map((sample) => sample[index]!);
    return {
      name,
      cores: (last.totalSeconds - first.totalSeconds) / windowSeconds,
      threads: coresBetween(first, last, windowSeconds),
      memory_mb: mean(memoryMb),
      peak_mb: Math.max(...memoryMb),
    };
  });
  const cores = sum(usage.map((one) => one.cores));
  const generatorUs = after.generator.user + after.generator.system - before.generator.user - before.generator.system;
  const generator_cores = generatorUs / 1e6 / windowSeconds;
  const idleShare =
    (after.machine.idle - before.machine.idle) / Math.max(1, after.machine.total - before.machine.total);
  const payments = after.payments - before.payments;
  const metrics: LoadMetrics = {
    seconds: windowSeconds,
    blocks_per_s: (after.height - before.height) / windowSeconds,
    height: after.height,
    cores,
    cpu_ms_per_block: (cores * windowSeconds * 1_000) / (after.height - before.height),
    generator_cores,
    // The benchmark may be confined to some of the machine's cores.
    machine_busy: Math.min(1, Math.max(1 - idleShare, (cores + generator_cores) / availableParallelism())),
    largest_node_mb: Math.max(...usage.map(({ peak_mb }) => peak_mb)),
    threads: sumByName(usage.flatMap(({ threads }) => Object.entries(threads))),
    validators: usage,
    ...(sentBytes && { sent_bytes_per_s: (after.sent - before.sent) / windowSeconds }),
    ...(driver !== null && {
      payments_per_s: payments / windowSeconds,
      cpu_us_per_payment: (cores * windowSeconds * 1e6) / payments,
      latency_ms: driver.tally.figures().latency_ms,
      pause_s: pauseMs / 1_000,
      refused,
    }),
  };
  return [metrics, result];
}

function reportRefusals(system: string, refused: Refusals): void {
  if (Object.keys(refused).length > 0)
    process.stderr.write(`${system} refused transfers: ${JSON.stringify(refused)}\n`);
}

/**
 * Indexing is part of the cost, so the transfers by which it fell behind do not count.
 * @param before the unindexed transfers, as is `after`
 */
export function deductUnindexed(metrics: LoadMetrics, before: number, after: number): LoadMetrics {
  if (metrics.payments_per_s === undefined) return metrics;
  const rate = metrics.payments_per_s - Math.max(0, after - Math.max(before, INDEX_BATCH)) / metrics.seconds;
  return { ...metrics, payments_per_s: rate, cpu_us_per_payment: (1e6 * metrics.cores) / rate };
}

/** Tracks the longest pause between blocks that the load generator sees, and samples the memory of `pids`. */
async function watch<T>(driver: Driver | null, pids: readonly number[] | null, work: () => Promise<T>) {
  const samplesMb: number[][] = [];
  let [pauseMs, height, changedMs] = [0, driver?.height, performance.now()];
  const ticks = setInterval(() => {
    const nowMs = performance.now();
    pauseMs = Math.max(pauseMs, nowMs - changedMs);
    if (driver?.height !== height) [height, changedMs] = [driver?.height, nowMs];
  }, TICK_MS);
  const samples = pids === null ? undefined : setInterval(() => samplesMb.push(sampleMemory(pids)), MEMORY_EVERY_MS);
  try {
    const result = await work();
    return { result, pauseMs, samplesMb };
  } finally {
    clearInterval(ticks);
    clearInterval(samples);
  }
}

/** Of each node with its database, in MB. */
function sampleMemory(pids: readonly number[]): number[] {
  const table = new ProcessTable();
  return pids.map((pid) => sum([pid, ...table.descendants(pid)].map(pssMb)));
}
