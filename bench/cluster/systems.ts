import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { goProgram } from '../support/go-program.ts';
import { ROOT } from '../support/measure.ts';
import { choices, wholeNumber } from '../support/options.ts';
import { VALIDATORS } from './network.ts';
import { type Build, cometBft, potoroo, type System } from './validator.ts';

export const BASELINE = 'CometBFT';

/** The options that choose what a benchmark compares. bench/README.md describes them. */
export const SYSTEM_OPTIONS = {
  systems: 'potoroo,cometbft',
  node: process.execPath,
  builds: undefined,
  'protocol-version': String(LATEST_VERSION),
};

/** Potoroo on each runtime and protocol version, the build of `--baseline`, and CometBFT if it is available, by name. */
export function chooseSystems(flags: {
  systems: string;
  node: string;
  builds: string | undefined;
  baseline?: string | undefined;
  'protocol-version': string;
}): Map<string, System> {
  const wanted = choices('systems', flags.systems, ['potoroo', 'cometbft']);
  const protocols = protocolVersions(flags);
  const systems = new Map<string, System>();
  for (const node of wanted.includes('potoroo') ? flags.node.split(',') : []) {
    const builds = flags.builds === undefined ? [findBuild(ROOT, node)] : parseBuilds(flags.builds, node);
    const versions = new Set(builds.map(({ version }) => version));
    for (const protocolVersion of protocols) {
      const suffix = protocols.length > 1 ? `, protocol ${protocolVersion}` : '';
      const system = Object.assign(potoroo(builds), { protocolVersion });
      systems.set(`Potoroo on Node.js ${[...versions].join(' and ')}${suffix}`, system);
    }
  }
  if (flags.baseline !== undefined) {
    const build = findBuild(flags.baseline, flags.node.split(',')[0]!);
    const { version } = JSON.parse(readFileSync(join(build.checkout, 'package.json'), 'utf8')) as { version: string };
    const system = Object.assign(potoroo([build]), { protocolVersion: Math.min(...protocols) });
    systems.set(`Baseline ${version} on Node.js ${build.version}`, system);
  }
  const program = wanted.includes('cometbft') ? goProgram('cometbft', BASELINE, 'pebbledb') : null;
  if (program !== null) systems.set(BASELINE, cometBft(program));
  return systems;
}

export function protocolVersions(flags: { 'protocol-version': string }): number[] {
  return flags['protocol-version'].split(',').map((text) => wholeNumber('protocol-version', text));
}

/** Only a complete run writes a result, and it measures three times by default. Partial runs are for development. */
export function planRuns(
  flags: { systems: string; runs: string | undefined; builds: string | undefined; 'protocol-version': string },
  systems: ReadonlyMap<string, System>,
  hasAllWorkloads: boolean,
): { isComplete: boolean; runCount: number } {
  const isCurrent = flags.builds === undefined && flags['protocol-version'] === String(LATEST_VERSION);
  const hasBoth = systems.has(BASELINE) && flags.systems.split(',').includes('potoroo');
  const isComplete = hasAllWorkloads && hasBoth && isCurrent;
  return { isComplete, runCount: wholeNumber('runs', flags.runs ?? (isComplete ? '3' : '1')) };
}

function parseBuilds(list: string, defaultNode: string): Build[] {
  const entries = list.split(',').map((entry) => entry.split(':'));
  if (entries.length > VALIDATORS) throw new Error(`--builds takes at most ${VALIDATORS} builds`);
  return entries.map(([checkout = '', node = defaultNode]) => findBuild(checkout, node));
}

/** @param node the path of a Node.js binary, or its name on the PATH */
export function findBuild(checkout: string, node: string): Build {
  if (!existsSync(join(checkout, 'dist', 'threads', 'main.js'))) {
    throw new Error(`${checkout} is not a built checkout: run \`npm run build\` there`);
  }
  const { stdout } = spawnSync(node, ['-p', "process.versions.node + '\\n' + process.execPath"], { encoding: 'utf8' });
  const [version = '', path = ''] = (stdout ?? '').split('\n');
  // The launcher finds its runtime by this name.
  if (basename(path) !== 'node') throw new Error(`${node} is not a Node.js binary named \`node\``);
  return { checkout: resolve(checkout), node: path, version };
}
