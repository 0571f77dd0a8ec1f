import { formatSerialTimes, measureSerialTime, type SerialTime } from './cluster/comparison/serial.ts';
import { medianOf } from './cluster/median.ts';
import { WORKLOAD_OPTIONS, Workload } from './cluster/workload.ts';
import { COMPARISON_OPTIONS, chooseComparison, comparedSystem, pairOf, SIDES } from './support/comparison.ts';
import { writeResult } from './support/measure.ts';
import { parseOptions } from './support/options.ts';

const flags = parseOptions({ ...COMPARISON_OPTIONS, accounts: WORKLOAD_OPTIONS.accounts, runs: 3 });
const builds = chooseComparison(flags);
const workload = new Workload(flags.accounts);

const runs: SerialTime[] = [];
for (let left = flags.runs; left > 0; left--) {
  for (const side of SIDES) {
    const run = await measureSerialTime(side, comparedSystem([builds[side]]), workload);
    process.stderr.write(`${formatSerialTimes([run])}\n`);
    runs.push(run);
  }
}
const { baseline, candidate } = pairOf((side) => medianOf(runs.filter(({ system }) => system === side)));
const ratio = candidate.elapsed_us / baseline.elapsed_us;
const text = `# Serial time per transfer

${builds.description}
The figures are medians of \`--runs ${flags.runs} --accounts ${flags.accounts}\`.

${formatSerialTimes([baseline, candidate])}
Elapsed time, candidate ÷ baseline: ${ratio.toFixed(2)}.
`;
if (builds.isUsual) writeResult(flags.out, 'serial', { baseline, candidate, ratio, runs }, text);
else process.stdout.write(text);
