/** Measures what the nodes use during a step. Whatever does not respond in time is left out. */
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import type { Usage } from '../record/run.ts';
import { sumOf } from '../verdict/step.ts';
import { readFullness, readMaxBlockBytes } from './block-fullness.ts';
import { nodeUsage, type Reading, toReading, totalCores } from './node-usage.ts';

const BLOCKS_REQUEST = { timeoutMs: 3_000, retries: 0 };
/**
 * A node's metrics have about 100 kB. It waits up to 4 s for its actors, and then for its main thread. On a machine
 * that is overloaded, as in a benchmark, it also waits for a core between those steps.
 */
const METRICS_REQUEST = { timeoutMs: 15_000, retries: 0, maxBytes: 2_000_000 };
/** A node serves the same metrics for this long, so an earlier reading could be that of the last step. */
const CACHE_MS = 1_000;
/** A killed actor takes its latest counts with it, so a step is read in parts. Each reading costs the node CPU time. */
const MAX_PARTS = 10;
const MIN_PART_MS = 3_000;

export interface ObserverOptions {
  readonly nodeUrls: readonly string[];
  readonly metrics: readonly { readonly name: string; readonly url: string }[];
  /** The nodes run on this machine. */
  readonly isLocal: boolean;
}

/** @throws METRICS_URL_INVALID */
export async function checkMetricsUrl(url: string): Promise<void> {
  await readMetrics(url).catch((error: unknown) => {
    const { code } = toErrorRecord(error);
    const shown = URL.canParse(url) ? new URL(url).host : '';
    const fix = "Give the URL in run/metrics.url of the node's home, and check telemetry.host";
    throw new CodedError('METRICS_URL_INVALID', `${shown || url} serves no metrics of a node (${code}). ${fix}`);
  });
}

export class Observer {
  readonly #options: ObserverOptions;
  readonly #maxBlockBytes: number;

  private constructor(options: ObserverOptions, maxBlockBytes: number) {
    this.#options = options;
    this.#maxBlockBytes = maxBlockBytes;
  }

  static async open(options: ObserverOptions): Promise<Observer> {
    // A node's first reading loads code, which would delay the requests of the first step.
    await Promise.allSettled(options.metrics.map(({ url }) => readMetrics(url)));
    return new Observer(
      options,
      await withClient(options.nodeUrls.join(), readMaxBlockBytes, BLOCKS_REQUEST).catch(() => Infinity),
    );
  }

  /** Observes a step that begins now. It never rejects, and ends at most four timeouts after the step or the signal. */
  async measure(seconds: number, signal?: AbortSignal): Promise<Usage> {
    const { nodeUrls, metrics, isLocal } = this.#options;
    const machineBusy = watchMachine();
    const firstMs = Math.min(CACHE_MS, 500 * seconds);
    const [fromMs, spanMs] = [performance.now() + firstMs, 1_000 * seconds - firstMs];
    const parts = Math.max(1, Math.min(MAX_PARTS, Math.floor(spanMs / MIN_PART_MS)));
    const nodes = metrics.map((node) => ({ ...node, readings: [] as Reading[] }));
    const cores_by_part: number[] = [];
    for (let part = 0; part <= parts && !signal?.aborted; part++) {
      const waitMs = Math.max(0, fromMs + (spanMs * part) / parts - performance.now());
      await sleep(waitMs, undefined, { signal }).catch(() => undefined);
      await Promise.allSettled(nodes.map(async ({ url, readings }) => readings.push(await readMetrics(url))));
      const cores = sumOf(nodes, ({ readings }) => totalCores(readings.slice(-2)));
      if (cores > 0) cores_by_part.push(cores);
    }
    const busy = machineBusy(sumOf(nodes, ({ readings }) => totalCores(readings)));
    const read = (node: NodeClient): Promise<number> => readFullness(node, seconds, this.#maxBlockBytes);
    return {
      block_fullness: await withClient(nodeUrls.join(), read, BLOCKS_REQUEST).catch(() => null),
      machine_busy: isLocal ? busy : null,
      cores_by_part,
      nodes: nodes.flatMap(({ name, readings }) => (readings.length > 1 ? nodeUsage(name, readings) : [])),
    };
  }
}

async function readMetrics(url: string): Promise<Reading> {
  const text = await withClient(url.replace(/\/metrics\/?$/, ''), (node) => node.get('/metrics'), METRICS_REQUEST);
  if (text.includes('\npotoroo_protocol_version')) return toReading(text, performance.now());
  throw new CodedError('NODE_ANSWER', 'the response has no metrics of a node');
}

/** The result gives the busy part of the machine since now. In a container, only the cores within its limit count. */
function watchMachine(): (nodeCores: number) => number {
  const ticks = (): [idle: number, all: number] => {
    const times = cpus().map((cpu) => cpu.times);
    return [sumOf(times, ({ idle }) => idle), sumOf(times.flatMap(Object.values), Number)];
  };
  const [[idle, all], cpu, startMs] = [ticks(), process.cpuUsage(), performance.now()];
  return (nodeCores) => {
    const [[idleNow, allNow], { user, system }] = [ticks(), process.cpuUsage(cpu)];
    const cores = nodeCores + (user + system) / 1_000 / (performance.now() - startMs);
    return Math.min(1, Math.max(1 - (idleNow - idle) / (allNow - all) || 0, cores / thisMachine().cores));
  };
}
