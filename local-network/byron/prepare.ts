import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { type GenesisDelegation, makeGenesis } from '#actors/byron/chain/make-genesis.ts';
import { addressOfKey } from '#actors/byron/chain/make-transaction.ts';
import { formatKeyFile } from '#actors/byron/forge/io/keys.ts';
import { localnetThreshold } from '#config/byron/signature-threshold.ts';
import { homeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import type { LocalnetLayout } from '../files.ts';
import { chooseAdditionalPorts, reusePort } from '../ports.ts';
import { type Account, accountOf, writeAccounts } from './accounts.ts';
import { type ByronLocalnetStatus, type ByronNodeStatus, readStatus, writeStatus } from './status-file.ts';

const MAGIC = 459_045_235;
const DEFAULT_NODES = 3;
/** Peers that each node dials. Connections are duplex. */
const NEIGHBOURS = 3;
const ACCOUNTS = 8;
const BALANCE = 1_000_000_000_000_000n;
/** Time for the nodes of a new network to start. */
const START_SECONDS = 3;

export interface NetworkPlan {
  /** Undefined keeps the existing count, or means 3 for a new network. */
  readonly nodes: number | undefined;
  /** Undefined keeps the existing values, or means 10 and 1000 for a new network. */
  readonly k: number | undefined;
  readonly slotMs: number | undefined;
  /** Connect each node only to its two neighbours, without peer sharing. */
  readonly isLine: boolean;
}

/**
 * Opens the directory's network, creating it on first use, and assigns free ports.
 * @throws LOCALNET_MISMATCH, LOCALNET_UNREADABLE, PORTS_EXHAUSTED
 */
export async function prepareNetwork(layout: LocalnetLayout, plan: NetworkPlan): Promise<ByronLocalnetStatus> {
  const made = existsSync(layout.status) ? existing(layout, plan) : create(layout, plan);
  const former = made.nodes.flatMap(({ port, metrics_port }) => [port, metrics_port]);
  const again = await Promise.all(former.map((port) => reusePort(port, [])));
  const ports = isDeepStrictEqual(again, former) ? former : await chooseAdditionalPorts([], former.length);
  const nodes = made.nodes.map((node, i) => ({
    ...node,
    home: layout.home(node.number),
    port: ports[2 * i] as number,
    metrics_port: ports[2 * i + 1] as number,
    state: 'stopped' as const,
    pid: null,
  }));
  for (const node of nodes) {
    const { home, config } = homeLayout(node.home);
    const before = JSON.parse(readFileSync(config, 'utf8'));
    const network = { ...before.network, port: node.port, ...(plan.isLine && { peer_sharing: false }) };
    const hasPrometheus = ['127.0.0.1', node.metrics_port];
    writeFileAtomically(config, `${JSON.stringify({ ...before, hasPrometheus, network }, null, 2)}\n`);
    const next = [...nodes.slice(node.number), ...nodes.slice(0, node.number - 1)];
    // Both sides dial, so a restarted node reconnects immediately.
    const isBeside = ({ number }: ByronNodeStatus): boolean => Math.abs(number - node.number) === 1;
    const near = plan.isLine ? nodes.filter(isBeside) : next.slice(0, NEIGHBOURS);
    const accessPoints = near.map(({ port }) => ({ address: '127.0.0.1', port }));
    const topology = { localRoots: [{ accessPoints, valency: near.length, advertise: true }], publicRoots: [] };
    writeFileAtomically(join(home, 'topology.json'), `${JSON.stringify(topology, null, 2)}\n`);
  }
  const status = { ...made, nodes };
  writeStatus(layout, status);
  return status;
}

/** @throws LOCALNET_MISMATCH */
function existing(layout: LocalnetLayout, plan: NetworkPlan): ByronLocalnetStatus {
  const status = readStatus(layout);
  const { protocolConsts, blockVersionData } = JSON.parse(readFileSync(homeLayout(layout.home(1)).genesis, 'utf8'));
  const settings = [
    ['nodes', status.nodes.length, plan.nodes],
    ['k', protocolConsts.k, plan.k],
    ['slot-ms', Number(blockVersionData.slotDuration), plan.slotMs],
  ];
  for (const [option, value, wanted] of settings) {
    if (wanted === undefined || wanted === value) continue;
    const message = `the network in ${layout.directory} has ${option} ${value}, not ${wanted}: use another --dir to create a new network`;
    throw new CodedError('LOCALNET_MISMATCH', message, { directory: layout.directory });
  }
  return status;
}

function create(
  layout: LocalnetLayout,
  { nodes: count = DEFAULT_NODES, k = 10, slotMs = 1_000 }: NetworkPlan,
): ByronLocalnetStatus {
  for (let number = 1; number <= count; number++) refuseUsedHome(layout.home(number));
  const delegates = Array.from({ length: count }, newAccount);
  const makers = delegates.map((delegate): GenesisDelegation => {
    const issuer = newAccount();
    return { genesisKey: issuer.key, delegate: delegate.key, sign: (message) => sign(issuer.seed, message) };
  });
  const accounts = Array.from({ length: ACCOUNTS }, newAccount);
  const genesis = makeGenesis({
    magic: MAGIC,
    k,
    makers,
    slotDurationMs: slotMs,
    redeemable: [],
    startTimeSeconds: Math.ceil(Date.now() / 1000) + START_SECONDS,
    balances: accounts.map(({ key }) => ({ address: addressOfKey(key, MAGIC), lovelace: BALANCE })),
  });
  writeAccounts(layout, accounts);
  const { heavyDelegation } = JSON.parse(genesis);
  const PBftSignatureThreshold = localnetThreshold(count, k);
  const nodes = delegates.map(({ seed, chainCode }, i) => {
    const home = homeLayout(layout.home(i + 1));
    // Left over from an interrupted start.
    rmSync(home.home, { recursive: true, force: true });
    mkdirSync(home.keys, { recursive: true, mode: 0o700 });
    writeFileSync(join(home.keys, 'delegate.json'), formatKeyFile(seed, chainCode), { mode: 0o600 });
    const certificate = heavyDelegation[hashKey((makers[i] as GenesisDelegation).genesisKey)];
    writeFileSync(join(home.keys, 'certificate.json'), `${JSON.stringify(certificate, null, 2)}\n`);
    writeFileSync(home.genesis, genesis);
    writeFileSync(home.config, JSON.stringify({ PBftSignatureThreshold, forge: {} }));
    return {
      number: i + 1,
      home: home.home,
      state: 'stopped' as const,
      pid: null,
      port: 1,
      metrics_port: 1,
      socket: join(home.home, 'node.socket'),
      log: join(home.logs, 'node.log'),
    };
  });
  return { version: 1, network: 'byron', pid: null, control: null, nodes };
}

/** Only what an interrupted `create` leaves behind may be replaced. @throws LOCALNET_MISMATCH */
function refuseUsedHome(home: string): void {
  const names = existsSync(home) ? listDirectory(home) : [];
  const other = names.find((name) => !['keys', 'genesis.json', 'config.json'].includes(name));
  if (other === undefined) return;
  const message = `${home} already holds ${other}, and there is no localnet.json beside it: use another --dir to create a new network`;
  throw new CodedError('LOCALNET_MISMATCH', message, { directory: home });
}

function newAccount(): Account {
  return accountOf(new Uint8Array(randomBytes(32)), new Uint8Array(randomBytes(32)));
}
