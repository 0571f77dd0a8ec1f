import { describeMachine, today } from '../support/measure.ts';
import type { Slope } from '../support/slope.ts';
import { table } from '../support/table.ts';
import type { Change, ProcessSummary, Summary } from './summary.ts';
import { COUNTS, NODE_COUNTS } from './summary.ts';

export interface SoakResult {
  readonly command: string;
  readonly every_s: number;
  readonly storm_per_minute: number;
  /** The command's final report, or null if it was interrupted. */
  readonly report: Readonly<Record<string, unknown>> | null;
  readonly summary: Summary;
}

export function formatSoakReport(result: SoakResult, chart: string): string {
  const { command, every_s, report, summary, storm_per_minute } = result;
  const { restarts, processes, nodes } = summary;
  const minutes = (summary.length_s / 60).toFixed(0);
  return `# Soak, ${today()}

\`${command}\` for ${minutes} minutes on ${describeMachine()}. All processes share this machine. An external process took ${summary.samples}
samples, one every ${every_s} s.

${report === null ? 'The command was stopped before it wrote its report.\n' : reportTable(report)}
## Memory

![memory of every process over time](${chart})

Memory is the resident set size for nodes and the load driver. For a database it is the proportional set size of the server and its
backends. Start and end are the medians of the first and the last tenth of the run. The slope says how much more memory a process of
the same age uses an hour later, ± one standard error. The \`soak\` section of bench/README.md describes how it is fitted.

${table(['process', 'starts', 'longest uptime', 'start', 'end', 'max', 'slope'], processes.map(memoryRow))}
## Threads, descriptors, ports

Each cell shows start → end (maximum). Ports are listening TCP ports. Others are event loops, timers and similar descriptors.

${table(
  ['process', ...COUNTS],
  processes.map(({ name, counts }) => [name, ...COUNTS.map((key) => change(counts[key]))]),
)}
Descendant processes: ${change(summary.descendants)}. Stray database servers:
${change(summary.stray_servers)}.

## Restarts

${restarts.actors} actors and ${restarts.nodes} nodes were restarted between samples. That is ${restarts.per_minute} actors per
minute on average, and at most ${restarts.most_in_a_minute} in one minute. Minutes with a restart storm (more than ${storm_per_minute}): ${restarts.storms}.

## Files

${table(
  ['node', 'height', 'crash reports', 'dead letters', 'logs MB', 'database MB'],
  nodes.map((one) => [one.node, ...NODE_COUNTS.map((key) => change(one[key]))]),
)}`;
}

function reportTable(report: Readonly<Record<string, unknown>>): string {
  return table(
    ['localnet report', ''],
    Object.entries(report).map(([key, value]) => [key, JSON.stringify(value)]),
  );
}

function memoryRow({ name, lives, longest_life_s, memory_mb, slope }: ProcessSummary): (string | number)[] {
  const memory = [memory_mb.begin, memory_mb.end, memory_mb.most].map((mb) => `${mb} MB`);
  return [name, lives, `${(longest_life_s / 60).toFixed(1)} min`, ...memory, slopeText(slope)];
}

function slopeText(slope: Slope | null): string {
  return slope === null ? 'too few samples' : `${slope.slope.toFixed(1)} ± ${slope.error.toFixed(1)} MB/h`;
}

function change({ begin, end, most }: Change): string {
  return begin === end && end === most ? `${end}` : `${begin} → ${end} (${most})`;
}
