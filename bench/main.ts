import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './support/measure.ts';
import { UsageError } from './support/options.ts';

/** Runs the named benchmark with the options that follow it, or lists the benchmarks. */
const BENCHMARKS: Readonly<Record<string, readonly [summary: string, run: () => Promise<unknown>]>> = {
  cluster: [
    'throughput, latency, CPU and memory of four validators, compared with CometBFT',
    () => import('./cluster/main.ts'),
  ],
  wan: ['block interval, latency and traffic on slow links, compared with CometBFT', () => import('./wan/main.ts')],
  regression: ['whether CPU time has risen by 3 % since the last release', () => import('./regression/main.ts')],
  state: [
    'cost of each message; blocks, restarts and requests with millions of accounts',
    () => import('./state/main.ts'),
  ],
  sql: ['time of the obvious SQL queries on a long chain, and the cost of their rows', () => import('./sql/main.ts')],
  actors: [
    'CPU time of a call to an actor, compared with piscina, tinypool and comlink',
    () => import('./actors/main.ts'),
  ],
  endurance: ['growth of each actor, table and file in an hour of mixed load', () => import('./endurance/main.ts')],
  relays: ['CPU cost of a relay, compared with a plain HTTP proxy', () => import('./relays/main.ts')],
  gateway: ['CPU time, memory and start of `gateway local`, compared with nginx', () => import('./gateway/main.ts')],
  overload: ['whether four starved validators survive three times their capacity', () => import('./overload/main.ts')],
  broadcast: ['bytes, copies and time of a broadcast to 4 to 1,000 validators', () => import('./broadcast/main.ts')],
  byron: ['validation speed of stored Byron blocks, compared with gouroboros', () => import('./byron/main.ts')],
  kernels: [
    'WebAssembly hashes, signatures and tries, compared with other libraries',
    () => import('./kernels/main.ts'),
  ],
};

/** The README that describes a benchmark with its options. */
function manual(name: string): string {
  return readFileSync(join(ROOT, 'bench', name, 'README.md'), 'utf8').trimEnd();
}

const [name = ''] = process.argv.splice(2, 1);
const found = Object.hasOwn(BENCHMARKS, name) ? BENCHMARKS[name] : undefined;
if (found === undefined) {
  const list = Object.entries(BENCHMARKS).map(([one, [summary]]) => `  ${one.padEnd(12)}${summary}\n`);
  process.stderr.write(`npm run bench -- NAME [--help or options]\n\n${list.join('')}`);
  process.exitCode = 2;
} else if (process.argv.includes('--help')) {
  process.stdout.write(`${manual(name)}\n`);
} else {
  await found[1]().catch((error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
    process.stderr.write(`error: ${error.message}\nSee \`npm run bench -- ${name} --help\`.\n`);
    process.exitCode = 2;
  });
}
