import { renderRatioChart } from '../support/ratio-chart.ts';
import type { Row } from './row.ts';

export function plotKernels(rows: readonly Row[]): string {
  return renderRatioChart(
    'Speed of each kernel beside its baseline. The mark is the target',
    rows.map(({ id, ratio, at_least }) => {
      const verdict = ratio < at_least ? 'bad' : 'good';
      return { label: id, ratio, verdict, marks: [at_least], note: `${ratio.toFixed(1)} ×` };
    }),
  );
}
