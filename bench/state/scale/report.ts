import { table } from '../../support/table.ts';
import type { Cost } from './cost.ts';
import type { LifeCycle } from './life-cycle.ts';

export function growthTable(small: LifeCycle, large: LifeCycle): string {
  return table(
    ['step', 'a tenth: s', 'CPU s', 'all: s', 'CPU s', 'ratio of CPU time'],
    Object.entries(large.steps).map(([name, cost]) => {
      const tenth = small.steps[name]!;
      return [name, ...cells(tenth), ...cells(cost), (cost.cpu_s / tenth.cpu_s).toFixed(1)];
    }),
  );
}

/** @param release the baseline's version */
export function comparisonTable({ steps, baseline_steps }: LifeCycle, release: string): string {
  return table(
    ['step', `${release}: s`, 'CPU s', 'this build: s', 'CPU s', 'ratio of wall time', 'ratio of CPU time'],
    Object.entries(baseline_steps).map(([name, baseline]) => {
      const own = steps[name]!;
      const ratios = [own.wall_s / baseline.wall_s, own.cpu_s / baseline.cpu_s];
      return [name, ...cells(baseline), ...cells(own), ...ratios.map((ratio) => ratio.toFixed(2))];
    }),
  );
}

function cells({ wall_s, cpu_s }: Cost): string[] {
  return [wall_s, cpu_s].map((seconds) => seconds.toFixed(seconds < 1 ? 2 : 1));
}
