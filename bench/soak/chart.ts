import { memoryOf } from '../long-run/process-sample.ts';
import type { Sample } from './sample.ts';

const WIDTH = 960;
const HEIGHT = 420;
const LEFT = 60;
const RIGHT = 150;
const TOP = 20;
const BOTTOM = 40;
const STEPS = 5;
/** The colour-blind-safe Okabe-Ito palette. Colours repeat if there are more lines. */
const COLOURS = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#e69f00', '#56b4e9', '#000000', '#999999'];

interface ChartPoint {
  readonly at_s: number;
  readonly pid: number;
  readonly mb: number;
}

/** An SVG chart of memory over time, with one line per process and a break at each restart. */
export function memoryChart(samples: readonly Sample[]): string {
  const lines = new Map<string, ChartPoint[]>();
  for (const { at_s, processes } of samples) {
    for (const one of processes) {
      lines.set(one.name, [...(lines.get(one.name) ?? []), { at_s, pid: one.pid, mb: memoryOf(one) }]);
    }
  }
  const points = [...lines.values()].flat();
  const lastSeconds = Math.max(1, ...points.map(({ at_s }) => at_s));
  const mostMb = Math.max(1, ...points.map(({ mb }) => mb));
  const x = (atSeconds: number): number => round(LEFT + (atSeconds / lastSeconds) * (WIDTH - LEFT - RIGHT));
  const y = (mb: number): number => round(HEIGHT - BOTTOM - (mb / mostMb) * (HEIGHT - TOP - BOTTOM));
  const drawn = [...lines.keys()].map((name, index) => {
    const colour = COLOURS[index % COLOURS.length]!;
    const dash = index < COLOURS.length ? '' : ' stroke-dasharray="4 3"';
    const parts = splitByProcess(lines.get(name)!).map((run) => {
      const points = run.map(({ at_s, mb }) => `${x(at_s)},${y(mb)}`).join(' ');
      return `<polyline fill="none" stroke="${colour}"${dash} points="${points}"/>`;
    });
    const legend = text(WIDTH - RIGHT + 30, TOP + 18 * index + 4, name);
    const key = `<line x1="${WIDTH - RIGHT + 8}" x2="${WIDTH - RIGHT + 24}" y1="${TOP + 18 * index}" y2="${TOP + 18 * index}" stroke="${colour}"${dash}/>`;
    return [...parts, key, legend].join('\n');
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="sans-serif" font-size="12">
<rect width="100%" height="100%" fill="white"/>
${axes(lastSeconds, mostMb, x, y)}
${drawn.join('\n')}
</svg>
`;
}

type Scale = (value: number) => number;

function axes(lastSeconds: number, mostMb: number, x: Scale, y: Scale): string {
  const steps = Array.from({ length: STEPS + 1 }, (_, index) => index / STEPS);
  return steps
    .flatMap((part) => [
      `<line x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${y(part * mostMb)}" y2="${y(part * mostMb)}" stroke="#dddddd"/>`,
      text(8, y(part * mostMb) + 4, `${Math.round(part * mostMb)} MB`),
      text(x(part * lastSeconds) - 12, HEIGHT - BOTTOM + 20, `${round((part * lastSeconds) / 60)} min`),
    ])
    .join('\n');
}

function splitByProcess(points: readonly ChartPoint[]): ChartPoint[][] {
  const runs: ChartPoint[][] = [];
  for (const point of points) {
    if (runs.at(-1)?.[0]?.pid === point.pid) runs.at(-1)!.push(point);
    else runs.push([point]);
  }
  return runs;
}

function text(x: number, y: number, content: string): string {
  return `<text x="${x}" y="${y}">${content}</text>`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
