import { join } from 'node:path';
import { chooseComparison, type Pair, pairOf, SIDES } from '../support/comparison.ts';
import { table } from '../support/table.ts';
import { type Deployment, withDeployment } from './deployment.ts';
import { type Figures, measure, pickMedian } from './measure.ts';
import { CACHED, CONCURRENT, type Workload } from './workloads.ts';

interface Schedule {
  readonly count: number;
  readonly warmUp: number;
  readonly rounds: number;
}

/** Reports the CPU time of a paid call and of a cache hit, in another checkout and in this one. */
export async function compareBuilds(checkout: string, schedule: Schedule): Promise<string> {
  const builds = chooseComparison({ baseline: checkout, candidate: undefined, node: process.execPath });
  const measureRows = async (deployments: Pair<Deployment>): Promise<string[][]> => [
    formatRow('paid call', await measurePair(deployments, CONCURRENT.gateway, schedule)),
    formatRow('cache hit', await measurePair(deployments, CACHED.gateway, schedule)),
  ];
  const rows = await withDeployment((baseline) => withDeployment((candidate) => measureRows({ baseline, candidate })), {
    bin: join(builds.baseline.checkout, 'bin', 'potoroo'),
  });
  return `${builds.description}
CPU time of the gateway and the servicer per call, in µs: the median of ${schedule.rounds} rounds, and their range.

${table(['', ...SIDES, 'candidate ÷ baseline'], rows)}`;
}

/** The builds take turns at going first, so a change in the machine's speed affects both. */
async function measurePair(
  deployments: Pair<Deployment>,
  workload: Workload,
  { count, warmUp, rounds }: Schedule,
): Promise<Pair<Figures[]>> {
  const runs = pairOf((): Figures[] => []);
  for (const side of SIDES) await measure(deployments[side], workload, warmUp);
  for (let turn = 0; turn < rounds; turn++) {
    for (const side of turn % 2 === 0 ? SIDES : SIDES.toReversed())
      runs[side].push((await measure(deployments[side], workload, count)).figures);
  }
  return runs;
}

function formatRow(name: string, runs: Pair<Figures[]>): string[] {
  const median = pairOf((side) => pickMedian(runs[side]).cpu_us);
  const cells = SIDES.map((side) => {
    const all = runs[side].map(({ cpu_us }) => cpu_us);
    return `${median[side]} (${Math.min(...all)} to ${Math.max(...all)})`;
  });
  return [name, ...cells, (median.candidate / median.baseline).toFixed(2)];
}
