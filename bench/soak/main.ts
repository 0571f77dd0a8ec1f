/**
 * Runs a local network for an hour, optionally with chaos, and watches for growth in memory, threads, descriptors,
 * ports, files and restarts. Samples are written immediately, so they survive an interrupted run.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { collectSamples, LONG_RUN_OPTIONS } from '../long-run/run.ts';
import { recordSamples } from '../long-run/sample-file.ts';
import { withLocalnet, writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { memoryChart } from './chart.ts';
import { formatSoakReport, type SoakResult } from './markdown.ts';
import { type Sample, takeSample } from './sample.ts';
import { summarize } from './summary.ts';

const flags = parseOptions({
  ...LONG_RUN_OPTIONS,
  load: '100',
  /** `off` injects no faults. */
  chaos: 'all',
  seed: undefined,
  /** Chaos pauses 2 s after each recovery. A sustained rate of one restart per second has another cause. */
  storm: 60,
});

const chaos = flags.chaos === 'off' ? [] : ['--chaos', flags.chaos];
const seed = flags.seed === undefined ? [] : ['--seed', flags.seed];
const parameters = [
  '--validators',
  `${flags.validators}`,
  '--seconds',
  `${flags.seconds}`,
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

/** The network's final report for the run that produced these samples, or null if it was interrupted. */
function reportBeside(samples: string): SoakResult['report'] {
  const file = samples.replace(/\.jsonl$/, '.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as SoakResult).report : null;
}

/** Sets the exit code to that of the network, and returns its report. */
function runNetwork(file: string, stop: AbortSignal): Promise<SoakResult['report']> {
  process.stderr.write(`${command}\n`);
  return withLocalnet([...parameters, '--json'], async (network) => {
    if (stop.aborted) void network.end();
    stop.addEventListener('abort', () => network.end());
    await watch(network, file);
    const code = (await network.exit) ?? 1;
    const line = network.command.stdout.trim().split('\n').at(-1);
    if (!line) process.stderr.write(`the local network ended with ${code} and without a report:\n${network.output}\n`);
    process.exitCode = line ? code : 1;
    return line ? JSON.parse(line) : null;
  });
}

let report = flags.from === undefined ? null : reportBeside(flags.from);
const samples = await collectSamples<Sample>('soak', flags, async (file, stop) => {
  report = await runNetwork(file, stop.signal);
});
const summary = summarize(samples, flags.storm);
const result = { command, every_s: flags.every, storm_per_minute: flags.storm, report, summary };
writeResult(flags.out, 'soak', result, formatSoakReport(result, 'soak.svg'));
writeFileSync(join(flags.out, 'soak.svg'), memoryChart(samples));
