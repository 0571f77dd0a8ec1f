import { describeMachine, today } from '../../support/measure.ts';
import { formatRatios, type Headline } from '../ratios.ts';
import { BASELINE } from '../systems.ts';
import {
  computeCpuShares,
  formatPayments,
  formatReads,
  formatRefusals,
  formatTable,
  formatValidators,
  type Row,
} from '../table.ts';
import { describeCeilings } from './limit.ts';
import { READ_LOAD } from './reads.ts';
import { FIRST_MINUTE } from './saturation.ts';
import { formatSerialTimes, type SerialTime } from './serial.ts';

export const HEADLINES: readonly Headline<Row>[] = [
  ['saturated, transfers/s', 'saturated', (row) => row.payments_per_s],
  ['saturated, CPU time per transfer', 'saturated', (row) => row.cpu_us_per_payment],
  ['saturated, memory', 'saturated', (row) => row.largest_node_mb],
  ['alone, transfers/s', 'alone', (row) => row.payments_per_s],
  ['alone, CPU time per transfer', 'alone', (row) => row.cpu_us_per_payment],
  ['alone, memory', 'alone', (row) => row.largest_node_mb],
  ['first minute, transfers/s', 'first minute', (row) => row.payments_per_s],
  ['wallets, transfers/s', 'wallets', (row) => row.payments_per_s],
  ['wallets, CPU time per transfer', 'wallets', (row) => row.cpu_us_per_payment],
  ['balance reads/s', 'balance reads', (row) => row.reads_per_s],
  ['transaction reads/s', 'transaction reads', (row) => row.reads_per_s],
  ['busy, transfers/s', 'busy', (row) => row.payments_per_s],
  ['minutes 15 to 20, transfers/s', 'minutes 15 to 20', (row) => row.payments_per_s],
  ['minutes 15 to 20, memory', 'minutes 15 to 20', (row) => row.largest_node_mb],
  ['quiet, mean latency', 'quiet', (row) => row.payment_ms?.mean],
  ['quiet, median latency', 'quiet', (row) => row.payment_ms?.p50],
  ['quiet, p90 latency', 'quiet', (row) => row.payment_ms?.p90],
  ['quiet, three in a row', 'quiet', (row) => row.three_in_a_row_ms],
  ['light, blocks/s', 'light', (row) => row.blocks_per_s],
  ['light, CPU time', 'light', (row) => row.cores],
  ['light, CPU time per block', 'light', (row) => row.cpu_ms_per_block],
  ['light, median latency', 'light', (row) => row.latency_ms?.p50],
  ['idle, blocks/s', 'idle', (row) => row.blocks_per_s],
  ['idle, CPU time per block', 'idle', (row) => row.cpu_ms_per_block],
  ['idle, memory', 'idle', (row) => row.largest_node_mb],
  ['warm idle, CPU time per block', 'warm idle', (row) => row.cpu_ms_per_block],
];

interface Result {
  /** The medians of `runs`. */
  readonly rows: readonly Row[];
  readonly runs: readonly Row[];
  /** What `runs` are made of, in the order of time. */
  readonly turns: readonly Row[];
  readonly serial: readonly SerialTime[];
}

interface Setup {
  readonly accounts: number;
  readonly builds: string | undefined;
  /** Sentences about the windows. */
  readonly method: string;
}

/** The Markdown page of `cluster`. */
export function formatReport({ rows, runs, turns, serial }: Result, { accounts, builds, method }: Setup): string {
  const profiled = rows.filter(({ system }) => system !== BASELINE);
  const sections = [
    `# Cluster

Four validators (one in \`alone\`) and ${accounts.toLocaleString('en')} accounts on one machine: ${describeMachine()}; ${today()}. ${method}
The systems take turns. A ratio is followed by its standard error, and by the range of the single rounds.

${formatTable(rows)}${formatRatios(rows, HEADLINES, turns)}`,
  ];
  const add = (introduction: string, table: string) => sections.push(`${introduction}\n\n${table}`);
  if (describeCeilings(rows) !== '') {
    add('**These rows met a ceiling, so they have no ratio:**', describeCeilings(rows));
  }
  if (formatRefusals(runs) === '') sections.push('No system refused a request in a measured turn.\n');
  else add('These requests were refused. A transfer counts each time that it is sent.', formatRefusals(runs));
  if (formatPayments(rows) !== '') {
    add(
      'The time from a request to its commit on a quiet chain. CometBFT makes blocks on demand, with no limit on their rate.',
      formatPayments(rows),
    );
  }
  if (formatReads(rows) !== '') {
    add(
      `Reads during ${READ_LOAD.rate} transfers per second. The first table shows their effect on blocks.`,
      formatReads(rows),
    );
  }
  const trials = turns.filter(({ measurement }) => measurement === FIRST_MINUTE);
  if (new Set(trials.map(({ pending }) => pending)).size > 1) {
    add('The turns of the first minute, which chose `--pending` for each system:', formatTable(trials));
  }
  if (serial.length > 0) {
    add(
      'The serial time per transfer is the part of a height that more cores cannot shorten:',
      formatSerialTimes(serial),
    );
  }
  if (builds !== undefined) {
    for (const { measurement, validators = [] } of profiled) add(`## ${measurement}`, formatValidators(validators));
  } else if (profiled.length > 0) {
    add(
      'The CPU time of Potoroo by thread, in percent. The helpers compile code and collect garbage for all actors.',
      computeCpuShares(profiled),
    );
  }
  if (runs.length > rows.length) {
    add(
      'Each figure above is the median of these runs:',
      `${formatTable(runs)}\n${formatReads(runs)}\n${formatPayments(runs)}`,
    );
  }
  return sections.join('\n');
}
