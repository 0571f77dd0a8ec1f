/** The CPU time of a call to one thread, beside that of piscina and comlink. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { endlessLoop } from '../cluster/under-load.ts';
import { ROOT } from '../support/measure.ts';
import { versionOfCheckout } from '../support/options.ts';
import { type Comparison, compare, summarize } from './comparison.ts';
import type { Sample } from './sample.ts';
import { WORKLOADS } from './workloads.ts';

const SAMPLE = fileURLToPath(import.meta.resolve('./sample.js'));
const SAMPLE_TIMEOUT_MS = 600_000;
const START = 'start and first call, ms';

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
  const title = `Potoroo ${versionOfCheckout(checkout)}`;
  const path = createRequire(resolve(checkout, 'package.json')).resolve('potoroo/actors');
  return { title, library: 'potoroo', bundle: pathToFileURL(path).href };
}

function sample({ library, bundle }: Column, workload: string, calls: number): Sample {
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

export function measureCalls(
  workloads: readonly string[],
  flags: { runs: number; calls: number; beside: string | undefined },
): Comparison {
  const own: Column = { title: '`potoroo/actors`', library: 'potoroo' };
  const peers = [dependency('piscina'), dependency('comlink')];
  const columns = [own, ...(flags.beside === undefined ? [] : [otherBuild(flags.beside)]), ...peers];

  // Fills the file and code caches.
  for (const column of columns) sample(column, 'serial', 1);
  const figures: { row: string; column: Column; value: number }[] = [];
  for (let run = 0; run < flags.runs; run += 1) {
    for (const workload of workloads) {
      for (const column of run % 2 === 0 ? columns : columns.toReversed()) {
        const { startMs, callUs } = sample(column, workload, flags.calls);
        const { title, machine } = WORKLOADS[workload]!;
        figures.push({ row: title, column, value: callUs });
        if (machine === undefined) figures.push({ row: START, column, value: startMs });
      }
    }
  }

  const rows = [...workloads.map((workload) => WORKLOADS[workload]!.title), START].map((row) => {
    const libraries = columns.map((column) =>
      summarize(
        column.title,
        figures.filter((figure) => figure.row === row && figure.column === column).map(({ value }) => value),
      ),
    );
    const best = Math.min(...libraries.slice(-peers.length).map(({ median }) => median));
    return { row, libraries, beside_peers: Number((libraries[0]!.median / best).toFixed(2)) };
  });
  return compare('CPU time of the whole process for an echo on one worker thread', rows);
}
