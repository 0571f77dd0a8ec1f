import { describeMachine, today } from '../support/measure.ts';
import { table, whole } from '../support/table.ts';
import type { Allowance } from './allowances.ts';
import { rulesOf } from './rules.ts';
import { KINDS, type Kind, type Settings, WORK } from './sample.ts';
import { format, type Trend, type Verdict } from './verdict.ts';

export function formatReport(settings: Settings, verdict: Verdict): string {
  const { seconds, blocks, crashes, validators, interval, every } = settings;
  const { length_s, cores, disturbed, work, trends, faults } = verdict;
  const { kinds, allowances } = rulesOf(settings);
  const sections = kinds.map((kind) => formatKind(kind, trends));
  const explained = allowances.filter(({ kind }) => kinds.includes(kind));
  return `# Endurance, ${today()}

\`npm run bench -- endurance ${blocks ? `--blocks ${blocks}` : `--seconds ${seconds}`} --validators ${validators} --interval ${interval} --every ${every}${crashes ? ' --crashes' : ''}\` on ${describeMachine()}.
It ran for ${(length_s / 60).toFixed(0)} minutes. The nodes, their databases and the load used ${cores.toFixed(2)} cores on average.
${disturbed ? 'Other programs were busier at the end, so the time per block is reported but not judged.\n' : ''}
## Faults

${faults.length === 0 ? 'None.' : faults.map((fault) => `- ${fault}`).join('\n')}

## Work

${table(
  ['part of the load', 'total', 'last quarter'],
  work.map(({ part, total, last_quarter }) => [WORK[part], whole(total), whole(last_quarter)]),
)}
## Explained growth

${table(['kind', 'name', 'may grow', 'reason'], explained.map(allowanceRow))}
## Growth in the second half

Each row shows the node that came closest to a fault. The floors are those of ${blocks ? 'the third and the last quarter of the blocks' : 'the first and the last third of the second half'}. The
slope is a least-squares fit ± one standard error.

${sections.join('\n')}`;
}

function allowanceRow({ kind, name, rate, step, limit, reason }: Allowance): string[] {
  const growth = rate ? `${rate.bytes} bytes per ${rate.per.slice(0, -1)}` : `to ${format(limit!, kind)}`;
  return [KINDS[kind][0], name, step ? `${growth}, and one step of ${format(step, kind)}` : growth, reason];
}

function formatKind(kind: Kind, trends: readonly Trend[]): string {
  const closest = trends.filter((trend) => trend.kind === kind).sort((a, b) => severityOf(a) - severityOf(b));
  const rows = [...new Map(closest.map((trend) => [trend.name, trend])).values()]
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(({ name, node, from, to, max, slope, allowed, fault }) => [
      fault === null ? name : `**${name}**`,
      node,
      `${format(from, kind)} → ${format(to, kind)}`,
      allowed === null ? 'to its limit' : format(allowed, kind),
      format(max, kind),
      slope === null ? 'too few samples' : `${format(slope.slope, kind)} ± ${format(slope.error, kind)}`,
    ]);
  return `### ${KINDS[kind][0]}\n\n${table(['name', 'node', 'floor', 'allowed rise', 'max', 'slope per hour'], rows)}`;
}

function severityOf({ from, to, max, allowed, fault }: Trend): number {
  if (fault !== null) return Number.MAX_VALUE;
  return allowed === null ? max : to - from - allowed;
}
