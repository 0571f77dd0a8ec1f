import { useEffect, useRef } from 'preact/hooks';
import type uPlot from 'uplot';
import { useLoaded } from '../../data/api.ts';
import { FIXED } from '../../data/refresh.ts';
import type { Point } from '../../data/samples.ts';
import { formatCount, formatDateTime, formatSpan, formatTime } from '../../text/format.ts';

/** File name of the bundle of plot.ts, next to this one. The build defines it. */
declare const PLOT: string;

export interface ChartProps {
  /** Oldest first. */
  readonly points: readonly Point[];
  readonly spanMs: number;
  readonly nowMs: number;
  /** The value as text, with its unit. */
  readonly text: (value: number) => string;
  readonly label: string;
}

const HEIGHT_PX = 132;
/** Labels of the time axis, in sixths of the span before the right edge. */
const X_LABELS = [5, 3, 1];
/** Over a longer span, the time of day is ambiguous. */
const DAY_MS = 86_400_000;
const CHARACTER_PX = 7;
/** Whole steps only: fractions would round to the same label. */
const Y_STEPS = Array.from({ length: 10 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
/** Minimum top of the scale, so that an idle network still has distinct labels. */
const MIN_TOP = 2;

const loadLibrary = (): Promise<typeof import('./plot.ts')> => import(new URL(PLOT, import.meta.url).href);

/** A line chart over a sliding time window. */
export function Chart({ points, spanMs, nowMs, text, label }: ChartProps) {
  const { value: library, error } = useLoaded(PLOT, loadLibrary, FIXED);
  const box = useRef<HTMLDivElement>(null);
  const readout = useRef<HTMLParagraphElement>(null);
  const plot = useRef<uPlot | null>(null);
  const rightMs = useRef(nowMs);
  rightMs.current = nowMs;

  // Created once; new points arrive through setData.
  useEffect(() => {
    if (library === undefined) return;
    const element = box.current!;
    const range = (): [number, number] => [(rightMs.current - spanMs) / 1_000, rightMs.current / 1_000];
    const formatAt = spanMs < DAY_MS ? formatTime : formatDateTime;
    const read = (of: uPlot): void => {
      const [at, value] = of.cursor.idx == null ? [] : of.data.map((values) => values[of.cursor.idx!]);
      readout.current!.textContent = at == null || value == null ? '' : `${text(value)} at ${formatAt(at * 1_000)}`;
    };
    const options = { ...optionsOf(element.clientWidth, spanMs, range, text), hooks: { setCursor: [read] } };
    const created = new library.Plot(options, [[], []], element);
    plot.current = created;
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT_PX }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [library]);

  useEffect(() => {
    plot.current?.setData([points.map(({ atMs }) => atMs / 1_000), points.map(({ value }) => value)]);
  }, [points, library]);

  const known = points.flatMap(({ value }) => (value === null ? [] : [value]));
  const summary =
    known.length === 0
      ? 'no values yet'
      : `${formatCount(known.length, 'value')}, latest ${text(known.at(-1)!)}, highest ${text(Math.max(...known))}`;
  return (
    <div class="chart" ref={box} role="img" aria-label={`${label} over the last ${formatSpan(spanMs)}: ${summary}`}>
      <p class="readout number" ref={readout} />
      {error !== undefined && <p class="soft">The chart did not load. Reload the page.</p>}
    </div>
  );
}

function optionsOf(
  width: number,
  spanMs: number,
  range: () => [number, number],
  text: (value: number) => string,
): uPlot.Options {
  const color = (name: string) => () => getComputedStyle(document.documentElement).getPropertyValue(name);
  const unitMs = [DAY_MS, 60_000, 1_000].find((unit) => 6 * unit <= spanMs)!;
  const agesMs = X_LABELS.map((sixths) => Math.round((sixths * spanMs) / 6 / unitMs) * unitMs);
  const axis = { stroke: color('--soft'), font: '11px system-ui', ticks: { show: false } };
  return {
    width,
    height: HEIGHT_PX,
    padding: [10, 4, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { size: 7 } },
    scales: { x: { time: true, range }, y: { range: (_plot, _min, max) => [0, Math.max(max * 1.15, MIN_TOP)] } },
    axes: [
      {
        ...axis,
        size: 22,
        grid: { show: false },
        splits: () => agesMs.map((ageMs) => range()[1] - ageMs / 1_000),
        values: () => agesMs.map((ageMs) => `−${formatSpan(ageMs)}`),
      },
      {
        ...axis,
        size: (_plot, labels) => 12 + CHARACTER_PX * Math.max(1, ...(labels ?? []).map(({ length }) => length)),
        incrs: Y_STEPS,
        space: 34,
        grid: { stroke: color('--line'), width: 1 },
        values: (_plot, ticks) => ticks.map(text),
      },
    ],
    series: [{}, { stroke: color('--wave'), fill: color('--wash'), width: 1.75, points: { show: false } }],
  };
}
