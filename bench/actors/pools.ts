/** The throughput of a pool, beside that of piscina and tinypool in each of their useful settings. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type Comparison, compare, rowOf } from './comparison.ts';
import type { PoolSample } from './pool-sample.ts';
import { measureStepsPerMs, POOL_WORKLOADS } from './pool-workloads.ts';

const SAMPLE = fileURLToPath(import.meta.resolve('./pool-sample.ts'));
const SAMPLE_TIMEOUT_MS = 600_000;

/** `tasks` is a peer's `concurrentTasksPerWorker`. Above 1, a job may wait behind a slow one. */
const COLUMNS = [
  { title: '`spawn`', library: 'potoroo', tasks: 0 },
  ...['piscina', 'tinypool'].flatMap((library) =>
    [1, 128].map((tasks) => ({ title: `${library}, ${tasks} per worker`, library, tasks })),
  ),
];

const RATIO = { title: '÷ the best peer', own: '`spawn`', peers: COLUMNS.slice(1).map(({ title }) => title) };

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
      const cells = COLUMNS.map(({ title }) => ({
        library: title,
        samples: samples.filter((one) => one.workload === workload && one.title === title).map((one) => one[field]),
      }));
      return rowOf(`${POOL_WORKLOADS[workload]!.title}, ${unit}`, cells, [RATIO], best);
    }),
  );
  return compare('A pool with one thread for each core, and 256 callers', rows);
}
