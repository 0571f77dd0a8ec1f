import { describeMachine, type Machine } from '../support/measure.ts';
import type { FullStep } from './full.ts';

export interface FullResult {
  readonly date: string;
  readonly machine: Machine;
  readonly command: string;
  readonly state_bytes: number;
  readonly steps: readonly FullStep[];
}

export function fullMarkdown({ date, machine, command, state_bytes, steps }: FullResult): string {
  const rows = steps.map(({ step, wall_s, cpu_s, rss_mb, peak_rss_mb, restarts }) => {
    return `| ${step} | ${[wall_s, cpu_s, rss_mb, peak_rss_mb, restarts].map((value) => value.toFixed(0)).join(' | ')} |`;
  });
  return `# A full state, ${date}

\`${command}\` on ${describeMachine(machine)}. The state has ${state_bytes.toLocaleString('en')} bytes of accounts. See [the method](../README.md#state).

| step | wall time, s | CPU time, s | resident memory after it, MB | peak so far, MB | actor restarts |
| --- | --- | --- | --- | --- | --- |
${rows.join('\n')}
`;
}
