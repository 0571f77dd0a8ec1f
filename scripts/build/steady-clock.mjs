/**
 * Gives some packages a clock that is never stepped. They measure durations with `Date.now()` and have no option for
 * another clock. After a step back, libp2p's ping timeout would be NaN for ever, and gossipsub's caches and backoff
 * would last for the length of the step.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Packages that compare the time only with their own earlier readings. */
const STEADY = [
  '@libp2p/gossipsub',
  '@libp2p/peer-store',
  '@libp2p/tcp',
  '@libp2p/utils',
  '@libp2p/yamux',
  '@multiformats/dns',
  'it-queue',
  'libp2p',
];

/** Packages that keep the wall clock, and why. */
const WALL = {
  '@assemblyscript/loader': 'a random seed',
  '@bufbuild/protobuf': 'a date',
  '@libp2p/peer-record': 'sequence numbers, which peers compare across restarts',
  '@noble/hashes': 'when to yield, which it checks for a step',
  '@opentelemetry/core': 'dates',
  '@opentelemetry/otlp-exporter-base': 'the date in Retry-After, and the few retries of one export',
  'atomic-sleep': 'a fallback for platforms without Atomics',
  avvio: 'the start-up times of plugins',
  debug: 'dates in logs',
  'hdr-histogram-js': 'the dates of intervals',
  'it-pushable': 'an example in a comment',
  pino: 'dates in logs',
  postgres: 'a date for logical replication',
  'prom-client': 'dates in metrics',
  'toad-cache': 'expiry, which Fastify does not turn on',
  undici: 'clientTtl, which we do not set',
  weald: 'dates in logs',
};

const CLOCK_READ = /\bDate\.now\b|\bnew Date\b(?!\([^)])/;
/** The wall-clock time at the start, plus the monotonic time since then. */
const STEADY_NOW = 'Math.floor(globalThis.performance.timeOrigin + globalThis.performance.now())';

const nameOf = (directory) => directory.split('node_modules/').at(-1);

/** @param directory of an installed package */
export const isSteady = (directory) => STEADY.includes(nameOf(directory));

export function useSteadyClock(source) {
  return source.replace(/\bDate\.now\(\)/g, STEADY_NOW).replace(/\bnew Date\(\)/g, `new Date(${STEADY_NOW})`);
}

/**
 * @param packages the bundled files of each package directory
 * @throws if a file still reads the wall clock, and its package is not known to need it
 */
export function checkClockReads(root, packages) {
  const unknown = [...packages]
    .filter(([directory]) => !(nameOf(directory) in WALL))
    .flatMap(([, files]) => files)
    .filter((file) => CLOCK_READ.test(readFileSync(join(root, file), 'utf8')));
  if (unknown.length === 0) return;
  const advice = 'Check what a step of the clock does there, and list the package in steady-clock.mjs';
  throw new Error(`A package reads the wall clock. ${advice}:\n${unknown.join('\n')}`);
}
