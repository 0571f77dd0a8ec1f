import { formatValue } from '#load/report/content.ts';
import { table } from '../../support/table.ts';
import { formatRatios, type Headline, type Ratio } from '../ratios.ts';
import { PEERS } from '../systems.ts';
import { FIGURES, formatValidators, type Row } from '../table.ts';
import { describeCeilings } from './limit.ts';
import { formatSerialTimes, type SerialTime } from './serial.ts';

/** The figures that are compared, by measurement, with the most important first. */
export const COMPARED: Readonly<Record<string, readonly (keyof typeof FIGURES)[]>> = {
  saturated: ['transfers', 'CPU time per transfer', 'memory'],
  wallets: ['transfers', 'CPU time per transfer'],
  quiet: ['latency p50', 'mean latency', 'latency p90', 'three in a row'],
  idle: ['memory', 'blocks', 'CPU time per block'],
  alone: ['transfers', 'CPU time per transfer', 'memory'],
  'first minute': ['transfers'],
  'balance reads': ['reads'],
  'transaction reads': ['reads'],
  light: ['latency p50', 'blocks', 'CPU time', 'CPU time per block'],
  'warm idle': ['CPU time per block'],
  busy: ['transfers'],
  'minutes 15 to 20': ['transfers', 'memory'],
  'catch-up': ['blocks', 'CPU time per block'],
  'catch-up on full blocks': ['transfers', 'CPU time per transfer'],
};

const compared = Object.entries(COMPARED).flatMap(([measurement, names]) =>
  names.map((name) => ({
    title: `${measurement}, ${name}`,
    measurement,
    unit: FIGURES[name][0],
    value: FIGURES[name][1],
  })),
);
export const HEADLINES = compared.map(({ title, measurement, value }): Headline<Row> => [title, measurement, value]);

export const RATIOS_NOTE =
  'The systems take turns. A ratio is followed by its standard error, and by the range of the single rounds.';

export interface Result {
  /** The medians of the runs. */
  readonly rows: readonly Row[];
  /** What the runs are made of, in the order of time. */
  readonly turns: readonly Row[];
  readonly ratios: readonly Ratio[];
  readonly serial: readonly SerialTime[];
}

/** The short result, in Markdown. @param setup sentences about the machine and the options */
export function formatReport({ rows, turns, serial }: Result, setup: string, hasBuilds: boolean): string {
  const systems = [...new Set(rows.map(({ system }) => system))];
  const figures = compared.flatMap(({ title, measurement, unit, value }) => {
    const own = rows.filter((row) => row.measurement === measurement);
    const cells = systems.map((name) => {
      const row = own.find(({ system }) => system === name);
      return formatValue(row && value(row), unit);
    });
    return own.length === 0 ? [] : [[title, ...cells]];
  });
  const sections = [
    `# Cluster\n\n${setup}\n${RATIOS_NOTE}\n\n${table(['Figure', ...systems], figures)}${formatRatios(rows, HEADLINES, turns)}`,
  ];
  const add = (introduction: string, text: string) => sections.push(`${introduction}\n\n${text}`);
  if (describeCeilings(rows) !== '')
    add('**These rows met a ceiling, so they have no ratio:**', describeCeilings(rows));
  if (serial.length > 0)
    add(
      'The serial time per transfer is the part of a height that more cores cannot shorten:',
      formatSerialTimes(serial),
    );
  for (const { measurement, system, validators = [] } of hasBuilds ? rows : []) {
    if (!PEERS.includes(system)) add(`## ${measurement}`, formatValidators(validators));
  }
  return sections.join('\n');
}
