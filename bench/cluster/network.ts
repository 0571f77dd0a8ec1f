import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesisFile } from '#config/genesis-file.ts';
import { writeConfig } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import type { TransferSupply, WorkloadPlan } from '#load/generator/plan.ts';
import { type LocalnetLayout, localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { until } from '#test/support/command.ts';
import type { RunningProcess } from '#test/support/running-command.ts';
import { stopTethered } from './process.ts';
import type { Host, Site, System, Tuning, Validator } from './validator.ts';
import { NETWORK_ID, type Workload } from './workload.ts';

export const VALIDATORS = 4;
/** In uPOKT. Enough for the fees of any run. */
const BALANCE = '100000000000';
const START_MS = 120_000;

export const LOOPBACK: Host = { peerAddress: '127.0.0.1', apiAddress: '127.0.0.1', enter: [] };

/** One for each running network. A signal must remove all of them before this process exits. */
const removals = new Set<() => Promise<void>>();

export interface NetworkPlan {
  readonly system: System;
  /** Its accounts are funded. */
  readonly workload: Workload;
  readonly validators?: number;
  /** Other genesis entries. */
  readonly entries?: object;
  /** Additional configuration of Potoroo's nodes. */
  readonly config?: Pick<NodeConfigInput, 'database' | 'consensus' | 'rpc' | 'utility'>;
  readonly tuning?: Tuning;
  readonly hosts?: readonly Host[];
  /** Receives the logs, instead of the temporary directory. */
  readonly logs?: string | undefined;
}

/** Running validators. */
export interface Network {
  readonly validators: readonly Validator[];
  readonly sites: readonly Site[];
  /** The processes of the validators, in order. Whoever stops or restarts one updates this list. */
  readonly processes: RunningProcess[];
  /** What the load generator needs to sign transfers itself. */
  readonly signer: WorkloadPlan;
  readonly blockIntervalMs: number;
  /** The workload's transfers from the first on, in the format of the system. */
  supply(): TransferSupply;
}

/** Starts a new chain, calls `use` once every validator has a block, and removes it afterwards or on a signal. */
export async function withNetwork<T>(plan: NetworkPlan, use: (network: Network) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-bench-'));
  // Under root the databases run as another user. If that user cannot enter the directory, they are stored outside it.
  chmodSync(directory, 0o711);
  const processes: RunningProcess[] = [];
  const remove = async (): Promise<void> => {
    await Promise.all(processes.map(stopTethered));
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  };
  if (removals.add(remove).size === 1) process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    const { sites, ...chain } = await createHomes(localnetLayout(directory), plan);
    const validators = sites.map((site) => plan.system(site, sites));
    for (const validator of validators) processes.push(validator.start(plan.tuning));
    await Promise.all(validators.map(({ url }) => reachHeight(url, 1, processes, START_MS)));
    const supply = (): TransferSupply => plan.workload.supply(0, plan.system.createEncoder?.(plan.workload));
    const result = await use({ validators, sites, processes, supply, ...chain });
    for (const one of processes) one.assertRunning();
    return result;
  } finally {
    await remove();
    removals.delete(remove);
    if (removals.size === 0) process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}

function interrupt(): void {
  void Promise.allSettled([...removals].map((remove) => remove())).then(() => process.exit(1));
}

export function urlsOf({ validators }: Network): string[] {
  return validators.map(({ url }) => url);
}

/** Resolves to the first observed height of a validator that is at least the given one. Fails if a process exits. */
export function reachHeight(
  url: string,
  least: number,
  processes: readonly RunningProcess[],
  limitMs: number,
): Promise<number> {
  const client = new NodeClient(url);
  const poll = async (): Promise<number | false> => {
    for (const one of processes) one.assertRunning();
    const height = await latestHeight(client).catch(() => 0);
    return height >= least && height;
  };
  return until(`height ${least} at ${url}`, poll, limitMs).finally(() => client.close());
}

async function createHomes(
  layout: LocalnetLayout,
  plan: NetworkPlan,
): Promise<Omit<Network, 'validators' | 'processes' | 'supply'>> {
  // CometBFT has no equivalent of relays.
  const { nodes } = await prepareNetwork(layout, {
    validators: plan.validators ?? VALIDATORS,
    databaseUrl: undefined,
    relays: false,
    protocolVersion: plan.system.protocolVersion,
  });
  const hostOf = (number: number): Host => plan.hosts?.[number - 1] ?? LOOPBACK;
  // A local network is on loopback, where the port identifies the validator. This covers `host:port` and multiaddrs.
  const readRelocated = (file: string): unknown => {
    const text = readFileSync(file, 'utf8').replace(/127\.0\.0\.1(?=(?::|\/tcp\/)(\d+))/g, (loopback, port) => {
      const owner = nodes.find(({ ports }) => ports.p2p === Number(port));
      return owner === undefined ? loopback : hostOf(owner.number).peerAddress;
    });
    return JSON.parse(text);
  };
  const local = readRelocated(homeLayout(nodes[0]!.home).genesis) as { accounts: object[] };
  const funded = Array.from({ length: plan.workload.accounts }, (_, account) => ({
    address: plan.workload.address(account).toString('hex'),
    amount: BALANCE,
  }));
  const entries = { ...plan.entries, ...(plan.system.features && { features: plan.system.features }) };
  const file = { ...local, ...entries, chain_id: NETWORK_ID, accounts: [...local.accounts, ...funded] };
  const genesis = parseGenesisFile(JSON.stringify(file), 'genesis');
  const text = genesisJson(genesis);
  const sites = nodes.map(({ number, home, ports }): Site => {
    const { peerAddress, apiAddress: host, enter } = hostOf(number);
    const files = homeLayout(home);
    const config = readRelocated(files.config) as NodeConfigInput;
    const servers = { rpc: { ...config.rpc, ...plan.config?.rpc, host }, telemetry: { ...config.telemetry, host } };
    writeConfig(files, { ...config, ...plan.config, ...servers });
    writeFileSync(files.genesis, text);
    const log = join(plan.logs ?? layout.directory, `node-${number}.log`);
    const p2p = `${peerAddress}:${ports.p2p}`;
    return { number, home, log, enter, p2p, rpc: `${host}:${ports.rpc}`, metrics: `${host}:${ports.metrics}` };
  });
  const seed = Buffer.from(readFileSync(layout.loadSeed, 'utf8').trim(), 'hex');
  const signer = { seed, networkId: NETWORK_ID, txWindowBlocks: genesis.txWindowBlocks };
  return { sites, signer, blockIntervalMs: genesis.blockInterval_ms };
}
