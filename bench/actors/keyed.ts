/** The throughput of keyed objects with a file, beside hand-written SQL in piscina. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type Comparison, compare, rowOf } from './comparison.ts';
import { KEYED_WORKLOADS } from './keyed-workloads.ts';

const SAMPLE = fileURLToPath(import.meta.resolve('./keyed-sample.ts'));
const SAMPLE_TIMEOUT_MS = 600_000;
/** With the default of `--calls`, a sample warms up for 1.5 s, and measures for as long. */
const MS_PER_CALL = 0.15;

const OWN = '`spawnKeyed`';
const COLUMNS = [
  { title: OWN, library: 'potoroo' },
  { title: 'piscina, a statement each', library: 'deposit' },
  { title: 'piscina, a group commit', library: 'depositInGroup' },
];

export function measureKeyed(
  workloads: readonly string[],
  { runs, calls }: { runs: number; calls: number },
): Comparison {
  const samples = new Map<string, number[]>();
  for (let run = 0; run < runs; run += 1) {
    for (const workload of workloads) {
      for (const { library } of run % 2 === 0 ? COLUMNS : COLUMNS.toReversed()) {
        const parameters = [SAMPLE, library, workload, `${calls * MS_PER_CALL}`];
        const output = execFileSync(process.execPath, parameters, { encoding: 'utf8', timeout: SAMPLE_TIMEOUT_MS });
        samples.getOrInsert(`${workload} ${library}`, []).push(Number(output));
      }
    }
  }
  const ratios = COLUMNS.slice(1).map(({ title }) => ({ title: `÷ ${title}`, own: OWN, peers: [title] }));
  const rows = workloads.map((workload) => {
    const cells = COLUMNS.map(({ title, library }) => ({
      library: title,
      samples: samples.get(`${workload} ${library}`)!,
    }));
    return rowOf(`${KEYED_WORKLOADS[workload]!.title}, calls a second`, cells, ratios, Math.max);
  });
  return compare('Deposits to 1,000 accounts in a SQLite file, on one thread', rows);
}
