/** The CPU time of a call to one thread, beside that of piscina, tinypool and comlink. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { endlessLoop } from '../cluster/under-load.ts';
import { ROOT } from '../support/measure.ts';
import { versionOfCheckout } from '../support/options.ts';
import { type Comparison, compare, rowOf } from './comparison.ts';
import type { Sample, StageTime } from './sample.ts';
import { WORKLOADS, type Workload } from './workloads.ts';

const SAMPLE = fileURLToPath(import.meta.resolve('./sample.ts'));
const SAMPLE_TIMEOUT_MS = 600_000;

export function canRun(workload: string): boolean {
  if (WORKLOADS[workload]!.machine !== 'one core' || spawnSync('taskset', ['--version']).status === 0) return true;
  console.error(`Skipping ${workload}, which needs the program taskset.`);
  return false;
}

/** The first core that this process may use. */
function firstCore(): string {
  return /^Cpus_allowed_list:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))![1]!;
}

interface Column {
  readonly title: string;
  readonly library: string;
  /** The URL of `potoroo/actors` in another checkout. */
  readonly bundle?: string;
}

function dependency(library: string): Column {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'node_modules', library, 'package.json'), 'utf8'));
  return { title: `${library} ${version}`, library };
}

function otherBuild(checkout: string): Column {
  const title = `\`supervise\` of ${versionOfCheckout(checkout)}`;
  const path = createRequire(resolve(checkout, 'package.json')).resolve('potoroo/actors');
  return { title, library: 'supervise', bundle: pathToFileURL(path).href };
}

function sample({ library, bundle }: Column, workload: string, calls: number): Sample | null {
  const env = { ...process.env, ACTORS_BUNDLE: bundle };
  const options = { env, encoding: 'utf8', timeout: SAMPLE_TIMEOUT_MS } as const;
  const { machine } = WORKLOADS[workload]!;
  const pinning = machine === 'one core' ? ['taskset', '-c', firstCore()] : [];
  const [program, ...parameters] = [...pinning, process.execPath, SAMPLE, library, workload, `${calls}`];
  const rivals = Array.from({ length: machine === 'busy cores' ? availableParallelism() : 0 }, endlessLoop);
  try {
    return JSON.parse(execFileSync(program!, parameters, options));
  } finally {
    for (const rival of rivals) rival.kill();
  }
}

interface Measured {
  readonly workload: Workload;
  readonly column: Column;
  readonly sample: Sample;
}

function takeSamples(
  names: readonly string[],
  columns: readonly Column[],
  flags: { runs: number; calls: number },
): Measured[] {
  // Fills the file and code caches.
  for (const column of columns) sample(column, 'serial', 1);
  const measured: Measured[] = [];
  for (let run = 0; run < flags.runs; run += 1) {
    for (const name of names) {
      const workload = WORKLOADS[name]!;
      for (const column of run % 2 === 0 ? columns : columns.toReversed()) {
        const result = sample(column, name, flags.calls);
        if (result !== null) measured.push({ workload, column, sample: result });
      }
    }
  }
  return measured;
}

/** A row of the table: which samples it has, and which of their figures. */
interface Figure {
  readonly title: string;
  has(workload: Workload): boolean;
  read(sample: Sample): number;
}

const START: Figure = {
  title: 'start and first call, ms',
  has: ({ machine, large }) => machine === undefined && large === undefined,
  read: ({ startMs }) => startMs,
};

function figuresOf(workload: Workload): Figure[] {
  const { title, stages, large } = workload;
  const units: [string, keyof StageTime][] = [['µs', 'cpuUs']];
  if (large === 'transferred') units.push(['elapsed µs', 'elapsedUs']);
  return stages.flatMap(({ label }, stage) =>
    (label === undefined ? [] : units).map(([unit, field]) => ({
      title: `${title}, ${label}, ${unit}`,
      has: (other: Workload) => other === workload,
      read: (sample: Sample) => sample.stages[stage]![field],
    })),
  );
}

export function measureCalls(
  names: readonly string[],
  flags: { runs: number; calls: number; beside: string | undefined },
): Comparison {
  const own = ['spawn', 'supervise'].map((library): Column => ({ title: `\`${library}\``, library }));
  const peers = ['piscina', 'tinypool', 'comlink'].map(dependency);
  const columns = [...own, ...(flags.beside === undefined ? [] : [otherBuild(flags.beside)]), ...peers];
  const measured = takeSamples(names, columns, flags);
  const workloads = names.map((name) => WORKLOADS[name]!);
  const figures = [...workloads.flatMap(figuresOf), ...(workloads.some(START.has) ? [START] : [])];
  const ratios = own.map(({ title }) => ({
    title: `${title} ÷ the best peer`,
    own: title,
    peers: peers.map((peer) => peer.title),
  }));
  const rows = figures.map(({ title, has, read }) => {
    const cells = columns.map((column) => ({
      library: column.title,
      samples: measured.filter((one) => has(one.workload) && one.column === column).map((one) => read(one.sample)),
    }));
    return rowOf(title, cells, ratios, Math.min);
  });
  return compare('CPU time of the whole process for an echo on one worker thread', rows);
}
