import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toHex } from '#chain/encoding/hex.ts';
import { BASE_TARGET, encodeTarget } from '#chain/pricing/relay-mining.ts';
import { homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, until } from '#test/support/command.ts';
import { StandInNode, testKey } from '#test/support/relays/relay-node.ts';
import { Processes, type Server } from './servers.ts';

export type Role = 'backend' | 'proxy' | 'servicer' | 'gateway';

export interface Deployment extends Readonly<Record<Role, Server>> {
  readonly node: StandInNode;
}

export const SERVICER_KEY = testKey(1);
/** A second service with the same backend, of whose relays a tenth count. */
export const MINED_SERVICE = '0010';
/** A third one, for which the gateway has a cache. */
export const CACHED_SERVICE = '0011';

interface DeploymentOptions {
  /** If set, the servicer and the gateway leave CPU profiles in its subdirectories of those names when they exit. */
  readonly profiles?: string;
  /** The `potoroo` command. By default it is this checkout's. */
  readonly bin?: string;
}

/** Runs a backend, a plain proxy, and the real servicer and gateway commands, each as a process of its own. */
export async function withDeployment<T>(
  use: (deployment: Deployment) => Promise<T>,
  { profiles, bin = BIN }: DeploymentOptions = {},
): Promise<T> {
  const directory = temporaryDirectory();
  const processes = new Processes();
  const node = await StandInNode.start();
  // Keep the node's only block from becoming stale.
  node.ageMs = -3_600_000;
  node.services.set(MINED_SERVICE, { compute_units: 1, methods: [], target: toHex(encodeTarget(BASE_TARGET / 10n)) });
  const start = async (role: 'servicer' | 'gateway', seed: Uint8Array, section: object): Promise<Server> => {
    const layout = homeLayout(join(directory, role));
    const [keys, addressFile] =
      role === 'servicer' ? [layout.servicerKeys, layout.relaysAddress] : [layout.gatewayKeys, layout.gatewayAddress];
    await createKey(keys, { seed, unencrypted: true });
    mkdirSync(layout.run, { recursive: true });
    writeFileSync(
      layout.config,
      JSON.stringify({ log: { level: 'error' }, [role]: { port: 0, node_url: node.url, ...section } }),
    );
    const profiling = profiles === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${join(profiles, role)}`];
    const { pid } = processes.run(process.execPath, ...profiling, bin, role, 'start', '--home', layout.home);
    const url = await until(addressFile, () => existsSync(addressFile) && readFileSync(addressFile, 'utf8').trim());
    return { url, pid };
  };
  try {
    const backend = await processes.startPlain();
    const proxy = await processes.startPlain(backend.url);
    const servicer = await start('servicer', SERVICER_KEY.seed, {
      services: Object.fromEntries(['0021', MINED_SERVICE, CACHED_SERVICE].map((id) => [id, { url: backend.url }])),
    });
    node.stakeServicer(SERVICER_KEY, servicer.url);
    const gateway = await start('gateway', node.delegate.seed, {
      applications: [{ address: toHex(node.application.address) }],
      services: { [CACHED_SERVICE]: { cache: true } },
    });
    return await use({ node, backend, proxy, servicer, gateway });
  } finally {
    await processes.end();
    await node.stop();
  }
}
