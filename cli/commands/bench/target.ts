/** The network that a run loads: one that it starts itself, or a running one. */
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readNetwork } from '#load/funds/network.ts';
import { loadAccount } from '#load/generator/accounts.ts';
import type { Target } from '#load/measure.ts';
import { checkCrashPlan } from '#load/observer/crashes.ts';
import { checkMetricsUrl } from '#load/observer/observer.ts';
import { type LocalnetLayout, localnetLayout, readLoadSeed, readStatus } from '#local-network/files.ts';
import { withLocalnet } from '#local-network/open.ts';
import { findOwnLocation, isInside } from '#runtime/io/postgres/embedded/location.ts';
import { removeLocation } from '#runtime/io/postgres/embedded/orphans.ts';
import { splitUrls } from '#sdk/node/node-client.ts';
import { localNetwork, resolveHome, resolveNode, targetLocalnet } from '../../client/resolve-node.ts';
import { readPublishedUrl } from '../../process/run-files.ts';
import { SCRIPT } from '../../script.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import type { Flags } from './options.ts';

/** The referendum of the votes must stay open for any run. */
const GENESIS = { params: { referendum_blocks: '10000000' } };

/** A funded key of a network that the run has started, and a directory that is removed with that network. */
export interface LocalPayer {
  readonly seed: Uint8Array;
  readonly directory: string;
}

/** Starts a network in the run's directory, and afterwards removes all of it but the nodes' logs. */
export async function withOwnNetwork<T>(
  flags: Flags,
  use: (target: Target, payer: LocalPayer) => Promise<T>,
): Promise<T> {
  // The system's temporary directory may be in memory, where a flush is free.
  const directory = mkdtempSync(join(flags.out, 'network-'));
  const layout = localnetLayout(join(directory, 'localnet'));
  const genesis = join(directory, 'genesis.json');
  writeFileSync(genesis, JSON.stringify(GENESIS));
  try {
    const options = { validators: flags.validators, genesis, relays: false };
    return await withLocalnet(layout, options, { script: SCRIPT, note }, async (network) => {
      note(`starting a local network of ${network.status.validators} validators`);
      await network.start();
      const { seed } = loadAccount(readLoadSeed(layout), 0);
      return use(await describeLocalnet(layout, flags.kill), { seed, directory });
    });
  } finally {
    for (const { number, home, log } of existsSync(layout.status) ? readStatus(layout).nodes : []) {
      if (existsSync(log)) cpSync(log, join(flags.out, `node-${number}.log`));
      // Under root, a database is outside its home.
      const location = findOwnLocation(home);
      if (location !== undefined && !isInside(location)) removeLocation(location);
    }
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Checks all that the flags say about a running network. */
export async function findRunningNetwork(flags: Flags): Promise<Target> {
  const { node, home, kill: actors } = flags;
  const selected = resolveNode(flags);
  const urls = splitUrls(selected.url);
  await Promise.all(flags.metrics.map(checkMetricsUrl));
  const published = selected.home && readPublishedUrl(selected.home.metricsAddress);
  const metrics = (flags.metrics.length === 0 && published ? [published] : flags.metrics).map((url) => ({
    name: new URL(url).host,
    url,
  }));
  const layout = targetLocalnet(flags);
  if (layout !== null) {
    const target = await describeLocalnet(layout, actors, node === undefined ? undefined : urls);
    return metrics.length > 0 ? { ...target, metrics } : target;
  }
  const network = await readNetwork(urls);
  if (actors.length === 0) return { network, isLocal: false, metrics, crashes: { nodes: [], actors } };
  if (home === undefined) throw usageError('--kill needs --home, the directory of a node on this machine');
  if ((await localNetwork({ home }))?.networkId !== network.id)
    throw usageError(`--kill would crash the node in ${home}, which is not a node of ${network.id}`);
  const crashes = { nodes: [{ name: home, home: resolveHome({ home }).home }], actors };
  await checkCrashPlan(crashes);
  return { network, isLocal: false, metrics, crashes };
}

/** A local network's status file has the homes and metrics URLs of its nodes. @param urls by default, of all nodes */
async function describeLocalnet(layout: LocalnetLayout, actors: string[], urls?: string[]): Promise<Target> {
  const running = readStatus(layout).nodes.filter(({ state }) => state === 'running');
  const nodes = running.map(({ number, metrics_url }) => ({
    name: `node ${number}`,
    home: layout.home(number),
    url: metrics_url,
  }));
  const network = await readNetwork(urls ?? running.map(({ rpc_url }) => rpc_url));
  await checkCrashPlan({ nodes, actors });
  return { network, isLocal: true, metrics: nodes, crashes: { nodes, actors } };
}
