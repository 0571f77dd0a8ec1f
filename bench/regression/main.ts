import { WORKLOAD_OPTIONS, Workload } from '../cluster/workload.ts';
import { chooseComparison } from '../support/comparison.ts';
import { resultJson, saveResult } from '../support/measure.ts';
import { parseOptions, wholeNumber } from '../support/options.ts';
import { fillCodeCaches, measureNetwork, type NetworkRun } from './network.ts';
import { hasEnoughNetworks, placeBuilds } from './plan.ts';
import { computeReport, formatFigures, formatReport, type Report } from './report.ts';

const flags = parseOptions({
  /** These two are built checkouts. The defaults are the last release and this checkout. */
  baseline: undefined,
  candidate: undefined,
  node: process.execPath,
  accounts: WORKLOAD_OPTIONS.accounts,
  /** The number of networks. The default is as many as the verdict needs. */
  runs: undefined,
  /** These two apply to each load. */
  'warm-up': 30,
  seconds: 60,
  json: false,
});
const { accounts, seconds, 'warm-up': warmUp } = flags;
const fixedCount = flags.runs === undefined ? undefined : wholeNumber('runs', flags.runs);
const builds = chooseComparison(flags);

async function measure(): Promise<Report> {
  const plan = { builds, workload: new Workload(accounts), window: { from: warmUp, to: warmUp + seconds } };
  await fillCodeCaches(builds);
  const runs: NetworkRun[] = [];
  for (;;) {
    const places = placeBuilds(runs.length);
    process.stderr.write(`network ${runs.length + 1}: ${places.join(', ')}\n`);
    runs.push(await measureNetwork(places, plan));
    const soFar = computeReport(runs);
    const isEnough = hasEnoughNetworks(runs.length, soFar.resolved);
    if (fixedCount === undefined ? isEnough : runs.length === fixedCount) return soFar;
    process.stderr.write(`${formatFigures(soFar)}\n`);
  }
}

const report = await measure();
const text = `# Regression

${builds.description}
Each network has two validators of each build. The figures are from \`--runs ${report.runs.length} --seconds ${seconds} --warm-up ${warmUp} --accounts ${accounts}\`.

${formatReport(report)}`;
if (builds.isUsual) saveResult(flags.out, 'regression', report, text);
process.stdout.write(flags.json ? resultJson(report) : text);
if (report.regression) process.exitCode = 1;
