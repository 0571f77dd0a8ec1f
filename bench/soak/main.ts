/**
 * Runs a local network for an hour, optionally with chaos, and watches for growth in memory, threads, descriptors,
 * ports, files and restarts. Samples are written immediately, so they survive an interrupted run.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalNetwork } from '../../test/support/networks/local-network.ts';
import { withLocalnet, writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { readSamples, recordSamples } from '../support/sample-file.ts';
import { memoryChart } from './chart.ts';
import { formatSoakReport, type SoakResult } from './markdown.ts';
import { type Sample, takeSample } from './sample.ts';
import { summarize } from './summary.ts';

const flags = parseOptions({
  seconds: '3600',
  load: '100',
  validators: '4',
  /** `off` injects no faults. */
  chaos: 'all',
  seed: undefined,
  /** Seconds between samples. */
  every: 10,
  /** Chaos pauses 2 s after each recovery. A sustained rate of one restart per second has another cause. */
  storm: 60,
  /** Build the report from an existing sample file instead of running a network. */
  from: undefined,
});

const chaos = flags.chaos === 'off' ? [] : ['--chaos', flags.chaos];
const seed = flags.seed === undefined ? [] : ['--seed', flags.seed];
const parameters = [
  '--validators',
  flags.validators,
  '--seconds',
  flags.seconds,
  '--load',
  flags.load,
  ...chaos,
  ...seed,
];
const command = `potoroo localnet ${parameters.join(' ')}`;

function watch(network: LocalNetwork, file: string): Promise<void> {
  const over = new AbortController();
  void network.exit.then(() => over.abort());
  return recordSamples(file, flags.every, over.signal, (atSeconds) =>
    takeSample(network, atSeconds).catch((error) => {
      process.stderr.write(`no sample at ${atSeconds} s: ${error}\n`);
    }),
  );
}

function conclude(file: string, report: SoakResult['report']): void {
  const samples = readSamples<Sample>(file);
  const summary = summarize(samples, flags.storm);
  const result = { command, every_s: flags.every, storm_per_minute: flags.storm, report, summary };
  writeResult(flags.out, 'soak', result, formatSoakReport(result, 'soak.svg'));
  writeFileSync(join(flags.out, 'soak.svg'), memoryChart(samples));
}

/** The network's final report for the run that produced these samples, or null if it was interrupted. */
function reportBeside(samples: string): SoakResult['report'] {
  const file = samples.replace(/\.jsonl$/, '.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as SoakResult).report : null;
}

async function soak(): Promise<number> {
  const file = join(flags.out, 'soak.jsonl');
  process.stderr.write(`${command}\nsamples: ${file}\n`);
  return withLocalnet([...parameters, '--json'], async (network) => {
    // An interrupted run still writes its report.
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => network.end());
    await watch(network, file);
    const code = (await network.exit) ?? 1;
    const report = network.command.stdout.trim().split('\n').at(-1);
    if (!report)
      process.stderr.write(`the local network ended with ${code} and without a report:\n${network.output}\n`);
    conclude(file, report ? JSON.parse(report) : null);
    return report ? code : 1;
  });
}

if (flags.from === undefined) process.exitCode = await soak();
else conclude(flags.from, reportBeside(flags.from));
