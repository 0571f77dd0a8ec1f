/** The result of `cluster` as the page that `potoroo bench` writes. */
import { type Bar, type Card, formatValue, type Line, type Point, type Tile } from '#load/report/content.ts';
import { renderPage } from '#load/report/html.ts';
import { capitalize } from '#web/text/format.ts';
import { tabulateRatios } from '../ratios.ts';
import { COSMOS_SDK, PEERS } from '../systems.ts';
import { coresOf, FIGURES, partsOf, type Row, tabulateRows } from '../table.ts';
import { describeCeilings } from './limit.ts';
import { COMPARED, RATIOS_NOTE, type Result } from './report.ts';

export function renderClusterPage({ rows, turns, ratios }: Result, setup: string): string {
  const order = new Set([...Object.keys(COMPARED), ...rows.map(({ measurement }) => measurement)]);
  const measurements = [...order].filter((name) => select(rows, name).length > 0);
  const [lead = 'serial'] = measurements;
  const [name = 'CPU time'] = COMPARED[lead] ?? [];
  const [unit, value] = FIGURES[name];
  const leading = select(rows, lead).filter(({ system }, at) => at === 0 || system !== COSMOS_SDK);
  const ends = leading.filter((_, at, all) => at === 0 || at === all.length - 1);
  const values = ends.map((row) => `${formatValue(value(row), unit)} with ${row.system}`);
  const tiles = measurements.flatMap((measurement): Tile[] => {
    const found = ratios.find(({ figure }) => figure === `${measurement}, ${COMPARED[measurement]?.[0]}`);
    const error = found?.spread ? ` ± ${found.spread.standard_error.toFixed(2)}` : '';
    return found === undefined ? [] : [[found.figure, found.ratio.toFixed(2) + error, found.systems]];
  });
  const loaded = turns.filter(({ measurement, latency_ms }) => latency_ms !== undefined && measurement !== 'alone');
  const lines = linesOf(loaded, 'dots', (turn) => [turn.payments_per_s!, turn.latency_ms!.p99]);
  const workloads = measurements.map((one) => [`Workload: ${one}`, describe(select(rows, one), select(turns, one))]);
  return renderPage({
    title: 'Potoroo benchmark: cluster',
    sentence:
      values.length === 0
        ? 'No workload was compared.'
        : `${capitalize(name)} in the workload “${lead}”: ${values.join(', and ')}.`,
    notes: [setup.replaceAll(/`(.*?)`/g, '“$1”'), ...describeCeilings(rows).split('\n').filter(Boolean)],
    tiles: tiles.slice(0, 4),
    sections: {
      Overview: [
        {
          title: 'Latency against rate',
          note: 'The p99 of each turn of four validators.',
          plot: { x: 'tx/s', y: 'ms', lines },
        },
      ],
      ...Object.fromEntries(workloads),
      Ratios: [{ title: 'All compared figures', note: RATIOS_NOTE, table: tabulateRatios(ratios) }],
    },
  });
}

function select(rows: readonly Row[], name: string): Row[] {
  return rows.filter(({ measurement }) => measurement === name);
}

/** The cards of one measurement. */
function describe(rows: readonly Row[], turns: readonly Row[]): Card[] {
  const first = rows[0]!;
  const names = new Set([COMPARED[first.measurement]?.[0] ?? 'transfers', 'latency p99', 'CPU time'] as const);
  const plotted = [...names].filter((name) => FIGURES[name][1](first) !== undefined).slice(0, 2);
  const plots = plotted.map((name): Card => {
    const [y, value] = FIGURES[name];
    const lines = linesOf(turns, 'line', (turn, at) => [at + 1, value(turn) ?? null]);
    return { title: `${capitalize(name)} in each round`, plot: { x: 'round', y, lines } };
  });
  const bars = partsOf(PEERS.includes(first.system) ? [] : [first]).map(
    (part): Bar => [part, 100 * coresOf(first, part), 0],
  );
  const note = `${first.system}, all validators. 100 % is one core. The helpers compile code and collect garbage.`;
  const profile = { title: 'CPU time by actor', note, bars: bars.sort(([, one], [, other]) => other - one) };
  return [...plots, { title: 'All figures', table: tabulateRows(rows) }, profile];
}

function linesOf(turns: readonly Row[], shape: Line['shape'], point: (turn: Row, at: number) => Point): Line[] {
  return [...new Set(turns.map(({ system }) => system))].map((label, color) => {
    return { label, color, shape, points: turns.filter(({ system }) => system === label).map(point) };
  });
}
