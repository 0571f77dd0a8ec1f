/** An SVG chart of ratios. Its scale is logarithmic, so twice and half have bars of the same length. */

const WIDTH = 900;
const LABELS = 330;
const NOTES = 190;
const TOP = 56;
const ROW = 26;
const BAR = 16;
const COLORS = { good: '#0072b2', bad: '#d55e00', even: '#999999' };

/** All texts are the benchmarks' own, and contain no markup. */
export interface RatioBar {
  readonly label: string;
  /** Above 1 is better. */
  readonly ratio: number;
  readonly verdict: keyof typeof COLORS;
  /** Ratios at which a line crosses the row. */
  readonly marks: readonly number[];
  readonly note: string;
}

/** @param entries a string is the heading of the bars after it */
export function renderRatioChart(caption: string, entries: readonly (RatioBar | string)[]): string {
  const bars = entries.filter((entry) => typeof entry !== 'string');
  const logs = [0, ...bars.flatMap(({ ratio, marks }) => [ratio, ...marks].map(Math.log2))];
  const low = Math.floor(Math.min(...logs));
  const high = Math.max(low + 1, Math.ceil(Math.max(...logs)));
  const x = (ratio: number): number =>
    Math.round(LABELS + ((Math.log2(ratio) - low) / (high - low)) * (WIDTH - LABELS - NOTES));
  const bottom = TOP + entries.length * ROW;
  const grid = Array.from({ length: high - low + 1 }, (_, at) => low + at).map((power) => {
    const at = x(2 ** power);
    return `<path d="M${at} ${TOP - 6}V${bottom}" stroke="${power === 0 ? 'black' : '#dddddd'}"/>
<text x="${at}" y="${TOP - 12}" text-anchor="middle">${power === 0 ? 'equal' : `${2 ** Math.abs(power)} ×`}</text>`;
  });
  const rows = entries.map((entry, at) => {
    const y = TOP + at * ROW;
    const place = `x="${LABELS - 12}" y="${y + 13}" text-anchor="end"`;
    if (typeof entry === 'string') return `<text ${place} font-weight="bold">${entry}</text>`;
    const { label, ratio, verdict, marks, note } = entry;
    return `<text ${place}>${label}</text>
<path d="M${x(1)} ${y}H${x(ratio)}v${BAR}H${x(1)}z" fill="${COLORS[verdict]}"/>
<path d="${marks.map((mark) => `M${x(mark)} ${y + 3}v${BAR - 6}`).join('')}" stroke="black"/>
<text x="${WIDTH - NOTES + 12}" y="${y + 13}">${note}</text>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${bottom + 6}" font-family="sans-serif" font-size="13">
<title>${caption}</title>
<rect width="100%" height="100%" fill="white"/>
<text x="${WIDTH / 2}" y="20" text-anchor="middle" font-weight="bold">${caption}</text>
${[...grid, ...rows].join('\n')}
</svg>
`;
}
