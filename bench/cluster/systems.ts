import { spawnSync } from 'node:child_process';
import { basename, resolve } from 'node:path';
import { FEATURES, LATEST_VERSION } from '#chain/governance/versions.ts';
import { goProgram } from '../support/go-program.ts';
import { ROOT } from '../support/measure.ts';
import { choices, UsageError, versionOfCheckout, wholeNumber } from '../support/options.ts';
import { createCosmosEncoder } from './cosmos-transfer.ts';
import { VALIDATORS } from './network.ts';
import { type Build, onCometBft, potoroo, type System } from './validator.ts';

export const BASELINE = 'CometBFT';
export const COSMOS_SDK = 'Cosmos SDK';
/** The systems that are not Potoroo. */
export const PEERS: readonly string[] = [BASELINE, COSMOS_SDK];

const SDK_TRAITS = {
  workloads: ['idle', 'light', 'quiet', 'saturated'],
  pendingShare: 1 / 8,
  createEncoder: createCosmosEncoder,
};

/** The options that choose what a benchmark compares. bench/cluster/README.md describes them. */
export const SYSTEM_OPTIONS = {
  systems: 'potoroo,cometbft',
  node: process.execPath,
  builds: undefined,
  'protocol-version': String(LATEST_VERSION),
};

/**
 * Potoroo on each runtime and protocol version, with `--features`, the build of `--baseline`, and the available peers, by name.
 * @param workloads the chosen ones of `cluster`. No other benchmark can run the Cosmos SDK
 */
export function chooseSystems(
  flags: {
    systems: string;
    node: string;
    builds: string | undefined;
    baseline?: string | undefined;
    features?: string | undefined;
    'protocol-version': string;
  },
  workloads?: readonly string[],
): Map<string, System> {
  const wanted = choices('systems', flags.systems, ['potoroo', 'cometbft', ...(workloads ? ['cosmos-sdk'] : [])]);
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
  if (flags.features !== undefined) {
    const features = choices('features', flags.features, Object.keys(FEATURES));
    const system = potoroo([findBuild(ROOT, flags.node.split(',')[0]!)]);
    systems.set(`Potoroo with ${features.join(' and ')}`, Object.assign(system, { features }));
  }
  if (flags.baseline !== undefined) {
    const build = findBuild(flags.baseline, flags.node.split(',')[0]!);
    const system = Object.assign(potoroo([build]), { protocolVersion: Math.min(...protocols) });
    systems.set(`Baseline ${build.release} on Node.js ${build.version}`, system);
  }
  const program = wanted.includes('cometbft') ? goProgram('cometbft', BASELINE, 'pebbledb') : null;
  if (program !== null) systems.set(BASELINE, onCometBft(BASELINE, program));
  const isSdkNeeded = wanted.includes('cosmos-sdk') && SDK_TRAITS.workloads.some((name) => workloads?.includes(name));
  const sdk = isSdkNeeded ? goProgram('cosmos-sdk', COSMOS_SDK, 'pebbledb') : null;
  if (sdk !== null) systems.set(COSMOS_SDK, Object.assign(onCometBft(COSMOS_SDK, sdk), SDK_TRAITS));
  return systems;
}

export function protocolVersions(flags: { 'protocol-version': string }): number[] {
  const known = Array.from({ length: LATEST_VERSION }, (_, at) => `${at + 1}`);
  return choices('protocol-version', flags['protocol-version'], known).map(Number);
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
  if (entries.length > VALIDATORS) throw new UsageError(`--builds takes at most ${VALIDATORS} builds`);
  return entries.map(([checkout = '', node = defaultNode]) => findBuild(checkout, node));
}

/** @param node the path of a Node.js binary, or its name on the PATH */
export function findBuild(checkout: string, node: string): Build {
  const release = versionOfCheckout(checkout);
  const { stdout } = spawnSync(node, ['-p', "process.versions.node + '\\n' + process.execPath"], { encoding: 'utf8' });
  const [version = '', path = ''] = (stdout ?? '').split('\n');
  // The launcher finds its runtime by this name.
  if (basename(path) !== 'node') throw new UsageError(`${node} is not a Node.js binary named \`node\``);
  return { checkout: resolve(checkout), release, node: path, version };
}
