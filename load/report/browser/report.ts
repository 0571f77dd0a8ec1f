/** The script of a report, which draws its plots. */
import uPlot from 'uplot';
import { COLORS, formatValue, type Line, type Plot } from '../content.ts';

const HEIGHT_PX = 220;

const color = (name: string): string => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

function seriesOf({ label, shape, points, color: index }: Line, unit: string): uPlot.Series {
  const stroke = (): string => color(`color-${index % COLORS}`);
  return {
    label,
    stroke,
    width: 1.75,
    value: (_plot, value) => (value == null ? '' : formatValue(value, unit)),
    points: { show: shape === 'dots' || (shape !== 'area' && points.length < 15), size: 6, fill: stroke },
    ...(shape === 'dashes' && { dash: [4 * devicePixelRatio, 4 * devicePixelRatio], width: 1.25 }),
    ...(shape === 'dots' && { paths: () => null }),
    ...(shape === 'area' && { paths: uPlot.paths.stepped!({ align: -1 }), fill: () => `${stroke()}22` }),
  };
}

/** Each label runs down the edge of its span, so that the labels of close restarts stay apart. */
function drawSpans(plot: uPlot, spans: Plot['spans'] = []): void {
  const { ctx, bbox } = plot;
  for (const [label, from, length, isFault] of spans) {
    const [left, right] = [plot.valToPos(from, 'x', true), plot.valToPos(from + length, 'x', true)];
    ctx.save();
    ctx.fillStyle = color(isFault ? 'down' : 'soft');
    if (isFault) ctx.fillRect(left, bbox.top, devicePixelRatio, bbox.height);
    ctx.globalAlpha = 0.13;
    ctx.fillRect(left, bbox.top, right - left, bbox.height);
    Object.assign(ctx, {
      globalAlpha: 1,
      font: `${11 * devicePixelRatio}px system-ui`,
      textAlign: 'left',
      textBaseline: 'bottom',
    });
    ctx.translate(left + 3 * devicePixelRatio, bbox.top + 4 * devicePixelRatio);
    ctx.rotate(Math.PI / 2);
    ctx.fillText(label, 0, 0, bbox.height);
    ctx.restore();
  }
}

function draw(box: HTMLElement, { x: xUnit, y: yUnit, lines, spans }: Plot): void {
  const axisOf = (unit: string): uPlot.Axis => ({
    stroke: () => color('soft'),
    font: '11px system-ui',
    ticks: { show: false },
    grid: { stroke: () => color('line'), width: 1 },
    values: (_plot, ticks) => ticks.map((tick) => formatValue(tick, unit)),
    ...(['nines', 'round'].includes(unit) && { incrs: [1, 2, 5, 10, 20, 50] }),
  });
  const fromZero = (margin: number): uPlot.Scale => ({ range: (_plot, _min, max) => [0, margin * max || 1] });
  const options: uPlot.Options = {
    width: box.clientWidth,
    height: HEIGHT_PX,
    padding: [8, 24, 0, 0],
    legend: { markers: { dash: (_plot, at) => (lines[at - 1]?.shape === 'dashes' ? 'dotted' : 'solid') } },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { x: { time: false, ...(xUnit !== 'round' && fromZero(1.02)) }, y: fromZero(1.15) },
    axes: [
      { ...axisOf(xUnit), size: 26, space: 64 },
      {
        ...axisOf(yUnit),
        size: (_plot, labels) => 12 + 6.5 * Math.max(1, ...(labels ?? []).map(({ length }) => length)),
      },
    ],
    series: [
      { label: ' ', value: (_plot, value) => (value == null ? '' : formatValue(value, xUnit)) },
      ...lines.map((line) => seriesOf(line, yUnit)),
    ],
    hooks: { draw: [(plot) => drawSpans(plot, spans)] },
  };
  const tables = lines.map(({ points }): uPlot.AlignedData => [points.map(([x]) => x), points.map(([, y]) => y)]);
  const plot = new uPlot(options, uPlot.join(tables), box);
  new ResizeObserver(() => plot.setSize({ width: box.clientWidth, height: HEIGHT_PX })).observe(box);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => plot.redraw());
}

for (const box of document.querySelectorAll<HTMLElement>('[data-plot]')) draw(box, JSON.parse(box.dataset.plot!));
