/**
 * Runs a local network for an hour, optionally with chaos, and watches for growth in memory, threads, descriptors,
 * ports, files and restarts. Samples are written immediately, so they survive an interrupted run.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { LocalNetwork } from '../test/support/local-network.ts';
import { memoryChart } from './soak/chart.ts';
import { formatSoakReport, type SoakResult } from './soak/markdown.ts';
import { type Sample, takeSample } from './soak/sample.ts';
import { summarize } from './soak/summary.ts';
import { machine, RESULTS, readLocalnetReport, today, withNetwork, writeResult } from './support/measure.ts';

const { values: flags } = parseArgs({
  options: {
    seconds: { type: 'string', default: '3600' },
    load: { type: 'string', default: '100' },
    validators: { type: 'string', default: '4' },
    /** `off` injects no faults. */
    chaos: { type: 'string', default: 'all' },
    seed: { type: 'string' },
    /** Seconds between samples. */
    every: { type: 'string', default: '10' },
    /** Chaos kills about one target every two seconds. A sustained rate of one per second has another cause. */
    storm: { type: 'string', default: '60' },
    out: { type: 'string', default: RESULTS },
    /** Build the report from an existing sample file instead of running a network. */
    from: { type: 'string' },
  },
});

const everySeconds = Number(flags.every);
const stormPerMinute = Number(flags.storm);
const chaos = flags.chaos === 'off' ? [] : ['--chaos', flags.chaos];
const seed = flags.seed === undefined ? [] : ['--seed', flags.seed];
const parameters = ['--validators', flags.validators, '--seconds', flags.seconds, '--load', flags.load];
const command = ['potoroo', 'localnet', ...parameters, ...chaos, ...seed].join(' ');

async function watch(network: LocalNetwork, file: string): Promise<void> {
  await network.allRunning();
  const beganMs = performance.now();
  const over = network.exit.then(() => 'over' as const);
  for (let count = 1; ; count++) {
    const atSeconds = Math.round((performance.now() - beganMs) / 100) / 10;
    const sample = await takeSample(network, atSeconds).catch((error) => {
      process.stderr.write(`no sample at ${atSeconds} s: ${error}\n`);
    });
    if (sample !== undefined) appendFileSync(file, `${JSON.stringify(sample)}\n`);
    const waitMs = Math.max(0, beganMs + count * everySeconds * 1_000 - performance.now());
    if ((await Promise.race([over, sleep(waitMs)])) === 'over') return;
  }
}

function conclude(file: string, report: SoakResult['report']): void {
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  const samples = lines.map((line) => JSON.parse(line) as Sample);
  const summary = summarize(samples, stormPerMinute);
  const result = {
    date: today(),
    machine: machine(),
    command,
    every_s: everySeconds,
    storm_per_minute: stormPerMinute,
    report,
    summary,
  };
  const name = 'soak';
  mkdirSync(flags.out, { recursive: true });
  writeFileSync(join(flags.out, `${name}.svg`), memoryChart(samples));
  writeResult(flags.out, name, result, formatSoakReport(result, `${name}.svg`));
}

/** The network's final report for the run that produced these samples, or null if it was interrupted. */
function reportBeside(samples: string): SoakResult['report'] {
  const file = samples.replace(/\.jsonl$/, '.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as SoakResult).report : null;
}

async function soak(): Promise<number> {
  const file = join(flags.out, 'soak.jsonl');
  mkdirSync(dirname(file), { recursive: true });
  rmSync(file, { force: true });
  process.stderr.write(`${command}\nsamples: ${file}\n`);
  return withNetwork([...parameters, ...chaos, ...seed, '--json'], async (network) => {
    // An interrupted run still writes its report.
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => network.end());
    await watch(network, file);
    const outcome = await readLocalnetReport(network).catch((error) => {
      process.stderr.write(`${error}\n`);
      return { code: 1, report: null };
    });
    conclude(file, outcome.report);
    return outcome.code;
  });
}

if (flags.from === undefined) process.exitCode = await soak();
else conclude(flags.from, reportBeside(flags.from));
