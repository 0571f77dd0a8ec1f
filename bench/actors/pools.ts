/** The throughput of a pool, beside that of piscina in each of its useful settings. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type Comparison, compare, summarize } from './comparison.ts';
import type { PoolSample } from './pool-sample.ts';
import { measureStepsPerMs, POOL_WORKLOADS } from './pool-workloads.ts';

const SAMPLE = fileURLToPath(import.meta.resolve('./pool-sample.js'));
const SAMPLE_TIMEOUT_MS = 600_000;

/** `tasks` is piscina's `concurrentTasksPerWorker`. Above 1, a job may wait behind a slow one. */
const COLUMNS = [
  { title: '`potoroo/actors`', library: 'potoroo', tasks: 0 },
  ...[1, 4, 128].map((tasks) => ({ title: `piscina, ${tasks} per worker`, library: 'piscina', tasks })),
];

const FIGURES = [
  { field: 'jobsPerSecond', unit: 'jobs a second', best: Math.max },
  { field: 'jobUs', unit: 'CPU µs a job', best: Math.min },
] as const;

export function measurePools(
  workloads: readonly string[],
  { runs, calls }: { runs: number; calls: number },
): Comparison {
  const stepsPerMs = measureStepsPerMs();
  const samples: (PoolSample & { workload: string; title: string })[] = [];
  for (let run = 0; run < runs; run += 1) {
    for (const workload of workloads) {
      for (const { title, library, tasks } of run % 2 === 0 ? COLUMNS : COLUMNS.toReversed()) {
        const parameters = [SAMPLE, library, workload, calls, stepsPerMs, tasks].map(String);
        const output = execFileSync(process.execPath, parameters, { encoding: 'utf8', timeout: SAMPLE_TIMEOUT_MS });
        samples.push({ ...JSON.parse(output), workload, title });
      }
    }
  }
  const rows = FIGURES.flatMap(({ field, unit, best }) =>
    workloads.map((workload) => {
      const libraries = COLUMNS.map(({ title }) => {
        const own = samples.filter((sample) => sample.workload === workload && sample.title === title);
        return summarize(
          title,
          own.map((sample) => sample[field]),
        );
      });
      const [own, ...peers] = libraries.map(({ median }) => median);
      const row = `${POOL_WORKLOADS[workload]!.title}, ${unit}`;
      return { row, libraries, beside_peers: Number((own! / best(...peers)).toFixed(2)) };
    }),
  );
  return compare('A pool with one thread for each core, and 256 callers', rows);
}
