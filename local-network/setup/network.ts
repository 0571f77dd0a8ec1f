import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TreeMode } from '#actors/pocket/p2p/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule, LATEST_VERSION, RULES_SINCE } from '#chain/governance/versions.ts';
import { type DevnetKey, type DevnetPlan, devnetGenesis, findEntriesProblem, newDevnetKey } from '#config/devnet.ts';
import { pinGenesis } from '#config/genesis-file.ts';
import { createHome, writeConfig } from '#config/home.ts';
import { genesisStatePath, homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { createKey } from '#keys/keystore.ts';
import { loadAccounts } from '#load/generator/accounts.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { loadNodeKey } from '#runtime/io/libp2p/node-key.ts';
import { withoutPassword } from '#runtime/logging/secrets.ts';
import { systemRandom } from '#runtime/random.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { nameAccounts } from '../account-names.ts';
import {
  type LocalnetLayout,
  type LocalnetStatus,
  type LocalRelays,
  type NodeStatus,
  readStatus,
  writeStatus,
} from '../files.ts';
import { chooseAdditionalPorts, choosePorts, type NodePorts, reusePort } from '../ports.ts';
import { parseServices, type ServiceBackends, type ServiceUrls } from './backend-urls.ts';
import { assignBackends, fitToServicers } from './backends.ts';
import { scaledTimeouts, slowdownOf } from './crowding.ts';
import { fishermanConfig, withSampled } from './fisherman.ts';
import { type IbcSide, withIbc } from './ibc.ts';
import { type LocalGenesis, type Rehearsal, writeRehearsal } from './rehearsal.ts';
import {
  OWN_SERVICE,
  planRelays,
  type RelayKeys,
  relayConfig,
  relayKeys,
  stakedRelays,
  writeRelayKeys,
} from './relays.ts';
import { writeTestFundsKeys } from './test-funds.ts';
import { peerConfig, planRoles, withRole } from './topology.ts';
import { readWrittenConfig } from './written-config.ts';

/** Enough for a few thousand pools and parameters. */
const ENTRIES_BYTES_MAX = 16_000_000;
/** The number of funded accounts for users. */
const PLAY_ACCOUNTS = 4;

export interface NetworkOptions {
  /** Undefined keeps the existing count, or means 4 for a new network. */
  readonly validators?: number;
  /** Undefined keeps the existing count, or means none for a new network. */
  readonly fullNodes?: number | undefined;
  /** True for a new network whose last validator is hidden behind sentries. */
  readonly sentries?: boolean | undefined;
  /** Undefined keeps the existing setting, or means embedded servers for a new network. */
  readonly databaseUrl?: string;
  /** A file of genesis entries that override the defaults of a new network. */
  readonly genesis?: string | undefined;
  /** The name of a new network's token. */
  readonly token?: string | undefined;
  /** Undefined keeps the existing network, or means the latest version for a new one. */
  readonly protocolVersion?: number | undefined;
  /** Relay backends by service ID, in addition to the network's own API. */
  readonly services?: Readonly<Record<string, ServiceUrls>> | undefined;
  /** False for a new network without servicers and gateway. */
  readonly relays?: boolean | undefined;
  /** False for a new network without a fisherman. */
  readonly fisherman?: boolean | undefined;
  /** Ethereum services that the fisherman also samples. */
  readonly sampled?: readonly string[] | undefined;
  /** Undefined keeps each node's `p2p.tree`. */
  readonly tree?: TreeMode | undefined;
  /** True turns `database.sql_rows` on for the first node of a new network. */
  readonly sqlRows?: boolean | undefined;
  /** Present if the network is one of an IBC pair. */
  readonly ibc?: IbcSide | undefined;
  /** Replaces the generated genesis. It needs one validator for each founder, and no relays. */
  readonly rehearsal?: Rehearsal | undefined;
}

/**
 * Opens the directory's network, creating it on first use, and assigns free ports.
 * @param note reports the settings that new URLs remove or change
 * @throws USAGE, LOCALNET_MISMATCH, LOCALNET_UNREADABLE, PORT_BUSY, PORTS_EXHAUSTED, CONFIG_UNREADABLE, CONFIG_INVALID
 */
export async function prepareNetwork(
  layout: LocalnetLayout,
  options: NetworkOptions,
  note?: (text: string) => void,
): Promise<LocalnetStatus> {
  const stored = existsSync(layout.status) ? readStatus(layout) : undefined;
  const services = fitToServicers(parseServices(options.services), stored?.relays, note);
  const made = stored ? existing(layout, stored, options, services) : await create(layout, options, services);
  await nameAccounts(layout);
  const relays = withSampled(made.relays, options.sampled);
  const ports = await choosePorts(
    made.nodes.length,
    made.nodes.map((node) => node.ports),
    options.ibc?.reservedPorts,
  );
  const status: LocalnetStatus = {
    ...made,
    pid: null,
    control: null,
    nodes: made.nodes.map(atRest(ports)),
    ...(relays && { relays: await withGatewayPort(relays, ports) }),
  };
  const peers = await Promise.all(status.nodes.map(pinnedAddress));
  for (const node of status.nodes) updateConfig(status, node, peerConfig(status.nodes, node, peers), options.tree);
  assignBackends(status, services, { isNew: false, note });
  await writeTestFundsKeys(layout, status);
  writeStatus(layout, status);
  return status;
}

/** Servicers keep the ports that they were staked with. The gateway's port may change. */
async function withGatewayPort(relays: LocalRelays, ports: readonly NodePorts[]): Promise<LocalRelays> {
  const { gateway } = relays;
  return { ...relays, gateway: { ...gateway, port: await reusePort(gateway.port, ports) } };
}

function existing(
  layout: LocalnetLayout,
  status: LocalnetStatus,
  options: NetworkOptions,
  services: ServiceBackends,
): LocalnetStatus {
  requireSameRehearsal(layout, status, options);
  const { validators, databaseUrl, genesis } = options;
  const differs = (option: string, is: unknown): CodedError =>
    new CodedError(
      'LOCALNET_MISMATCH',
      `The network in ${layout.directory} was created with ${option} ${is === '' ? '""' : is}. Omit the option, or use another --dir.`,
      { option, is },
    );
  if (validators !== undefined && validators !== status.validators) throw differs('--validators', status.validators);
  const fullNodes = withRole(status.nodes, 'full-node').length;
  if ((options.fullNodes ?? fullNodes) !== fullNodes) throw differs('--full-nodes', fullNodes);
  if (options.sentries && withRole(status.nodes, 'sentry').length === 0) {
    throw differs('public validators only, not with', '--sentries');
  }
  if (databaseUrl !== undefined && databaseUrl !== status.database_url) {
    throw differs('--database-url', withoutPassword(status.database_url));
  }
  if (genesis !== undefined) throw differs('its own genesis, not with --genesis', genesis);
  if (options.token !== undefined) {
    const { token } = pinGenesis(homeLayout(layout.home(1)).genesis).genesis;
    if (options.token !== token) throw differs('--token', token);
  }
  const began = status.governance === undefined ? 1 : RULES_SINCE.governance;
  if ((options.protocolVersion ?? began) !== began) throw differs('--protocol-version', began);
  const difference = findRelayDifference(status.relays, options, services);
  if (difference !== undefined) throw differs(...difference);
  const relays = status.relays && {
    ...status.relays,
    services: { ...status.relays.services, ...firstUrlsOf(services) },
  };
  // The directory may have been moved.
  const nodes = status.nodes.map((node) => ({ ...node, ...endpointsOf(layout, node.number) }));
  const governance = status.governance && { ...status.governance, owner: layout.ownerKey };
  return { ...status, nodes, ...(relays && { relays }), ...(governance && { governance }) };
}

/** What the network was created with, and the option that contradicts it. */
function findRelayDifference(
  relays: LocalRelays | undefined,
  options: NetworkOptions,
  services: ServiceBackends,
): [createdWith: string, given: string] | undefined {
  const known = Object.keys(relays?.services ?? {});
  const unknown = Object.keys(services).find((id) => !known.includes(id));
  if (unknown !== undefined) return [`the services ${known.join(', ') || 'none'}, not`, unknown];
  if (options.relays === false && relays !== undefined) return ['servicers and a gateway, not', '--no-relays'];
  return options.fisherman === false && relays?.fisherman ? ['a fisherman, not', '--no-fisherman'] : undefined;
}

function countMostBackends(services: ServiceBackends): number {
  return Math.max(0, ...Object.values(services).map(({ length }) => length));
}

function firstUrlsOf(services: ServiceBackends): Record<string, string> {
  return Object.fromEntries(Object.entries(services).map(([id, [first]]) => [id, first!.url]));
}

/** @throws LOCALNET_MISMATCH */
function requireSameRehearsal(
  { directory }: LocalnetLayout,
  status: LocalnetStatus,
  { rehearsal }: NetworkOptions,
): void {
  if (rehearsal === undefined || rehearsal.hash === status.rehearsal?.genesis_sha256) return;
  const message = `The network in ${directory} was not created from this version of the network file. Use another --dir, or move it aside.`;
  throw new CodedError('LOCALNET_MISMATCH', message, { option: '--rehearse' });
}

function endpointsOf(layout: LocalnetLayout, number: number): Pick<NodeStatus, 'home' | 'log'> {
  const home = layout.home(number);
  return { home, log: join(home, 'logs', 'node.log') };
}

function atRest(ports: readonly NodePorts[]) {
  return (node: NodeStatus): NodeStatus => {
    const { rpc, metrics, p2p } = ports[node.number - 1]!;
    return {
      ...node,
      state: 'stopped',
      pid: null,
      ports: { rpc, metrics, p2p },
      rpc_url: `http://127.0.0.1:${rpc}`,
      metrics_url: `http://127.0.0.1:${metrics}`,
      p2p_address: `/ip4/127.0.0.1/tcp/${p2p}`,
    };
  };
}

async function create(
  layout: LocalnetLayout,
  options: NetworkOptions,
  services: ServiceBackends,
): Promise<LocalnetStatus> {
  const { validators = 4, rehearsal, token } = options;
  const given = options.genesis === undefined ? NO_ENTRIES : readEntries(options.genesis);
  const entries: GenesisEntries = { ...given, values: { ...given.values, ...(token && { token }) } };
  removeUnfinished(layout);
  mkdirSync(layout.directory, { recursive: true });
  writeFileSync(layout.unfinished, '');
  const roles = planRoles({ validators, sentries: options.sentries ?? false, fullNodes: options.fullNodes ?? 0 });
  const ports = await choosePorts(roles.length, [], options.ibc?.reservedPorts);
  const keys = roles.map(newDevnetKey);
  // A random id keeps two local networks on one machine apart: nodes refuse peers of another network.
  const networkId = `${rehearsal ? 'rehearsal' : 'localnet'}-${randomBytes(4).toString('hex')}`;
  const version = Number(entries.values.protocol_version ?? options.protocolVersion ?? LATEST_VERSION);
  const hasFisherman = options.fisherman !== false && hasRule(version, 'reports');
  const serving = options.relays === false ? undefined : await planServing(validators, ports, services, hasFisherman);
  const owner = hasRule(version, 'governance') && !rehearsal ? await createOwner(layout) : undefined;
  const status: LocalnetStatus = {
    version: 1,
    network_id: networkId,
    validators,
    database_url: options.databaseUrl ?? '',
    pid: null,
    control: null,
    nodes: keys.map((key, index): NodeStatus => {
      const node = { number: index + 1, address: key.address, state: 'stopped' as const, pid: null, psql_url: null };
      const blank = { rpc_url: '', metrics_url: '', p2p_address: '', ports: ports[index]! };
      const role = roles[index];
      return { ...node, ...(role && { role }), ...blank, ...endpointsOf(layout, index + 1) };
    }),
    ...(serving && { relays: serving.relays }),
    ...(owner && { governance: { owner: layout.ownerKey, address: owner } }),
    ...(rehearsal && {
      rehearsal: {
        network_id: rehearsal.genesis.networkId,
        genesis_sha256: rehearsal.hash,
        keys: [...rehearsal.keys.keys()],
      },
    }),
  };
  const founders = keys.slice(0, validators).map((key, index) => {
    // The genesis is public, so a hidden validator is staked with the address of a sentry.
    const { p2p } = ports[roles[index] === 'hidden-validator' ? roles.indexOf('sentry') : index]!;
    return { ...key, serviceUrl: `127.0.0.1:${p2p}` };
  });
  const participants = { validators: founders, serving, version, owner, ibc: options.ibc };
  const files = rehearsal
    ? await writeRehearsal(layout, networkId, rehearsal, founders)
    : { text: await writeGenesis(layout, networkId, participants, entries), state: null };
  await createHomes(status, keys, files, options);
  if (serving) await writeRelayKeys(serving.keys, serving.relays, layout.home);
  assignBackends(status, services, { isNew: true });
  writeStatus(layout, status);
  rmSync(layout.unfinished);
  return status;
}

async function createHomes(
  status: LocalnetStatus,
  keys: readonly DevnetKey[],
  { text, state, outputs }: LocalGenesis,
  options: NetworkOptions,
): Promise<void> {
  const slowdown = slowdownOf(options.ibc ? 2 * keys.length : keys.length);
  for (const [index, key] of keys.entries()) {
    const own = nodeConfig(status, status.nodes[index]!);
    const database = { ...own.database, ...(options.sqlRows && index === 0 && { sql_rows: true }) };
    const output = outputs?.[index];
    const config = { ...own, database, ...scaledTimeouts(slowdown), ...(output && { output_addresses: [output] }) };
    const validatorKey = await encodeKeyFile(key.seed, { unencrypted: true });
    const { genesis } = createHome(status.nodes[index]!.home, { config, genesis: text, validatorKey });
    if (state !== null) writeFileSync(genesisStatePath(genesis), state);
  }
}

/** Writes the owner's key file and returns its address. */
async function createOwner(layout: LocalnetLayout): Promise<string> {
  const { seed, address } = newDevnetKey();
  writeFileAtomically(layout.ownerKey, await encodeKeyFile(seed, { unencrypted: true }), 0o600);
  return address;
}

/** The relay roles of a new network and their ports. */
interface Serving {
  readonly keys: RelayKeys;
  readonly relays: LocalRelays;
}

async function planServing(
  validators: number,
  taken: readonly NodePorts[],
  backends: ServiceBackends,
  hasFisherman: boolean,
): Promise<Serving> {
  const keys = relayKeys(countMostBackends(backends), hasFisherman);
  const ports = await chooseAdditionalPorts(taken, Math.min(validators, keys.servicers.length) + 1);
  const services = { [OWN_SERVICE]: '', ...firstUrlsOf(backends) };
  return { keys, relays: planRelays(keys, { validators, ports, services }) };
}

/** Extra genesis entries for a new network, and the file that they came from. */
interface GenesisEntries {
  readonly name: string;
  readonly values: Readonly<Record<string, unknown>>;
}
const NO_ENTRIES: GenesisEntries = { name: 'genesis', values: {} };

/** @throws FILE_UNUSABLE, LOCALNET_GENESIS */
function readEntries(file: string): GenesisEntries {
  const source = { name: file, code: 'LOCALNET_GENESIS', maxBytes: ENTRIES_BYTES_MAX };
  const entries = parseJson(readText(source), source);
  const problem = findEntriesProblem(entries);
  if (problem !== null) {
    const message = `${file} ${problem}. Example of a valid file: {"leader_election": "sortition"}`;
    throw new CodedError('LOCALNET_GENESIS', message, { file });
  }
  return { name: file, values: entries as Record<string, unknown> };
}

/** Removes what an interrupted creation left behind. It never removes a network that has run. */
function removeUnfinished(layout: LocalnetLayout): void {
  if (!existsSync(layout.unfinished)) return;
  for (const name of readdirSync(layout.directory)) {
    const path = join(layout.directory, name);
    if (/^node-\d+$/.test(name) || path === layout.accounts) rmSync(path, { recursive: true, force: true });
  }
}

/** The participants in the genesis file. */
interface Founders {
  readonly validators: DevnetPlan['validators'];
  readonly serving: Serving | undefined;
  readonly version: number;
  /** Undefined in protocol version 1, which has no governance. */
  readonly owner: string | undefined;
  readonly ibc: IbcSide | undefined;
}

async function writeGenesis(
  layout: LocalnetLayout,
  networkId: string,
  { validators, serving, version, owner, ibc }: Founders,
  entries: GenesisEntries,
): Promise<string> {
  const play = Array.from({ length: PLAY_ACCOUNTS }, newDevnetKey);
  for (const [index, { seed }] of play.entries()) {
    await createKey(layout.accounts, { seed, unencrypted: true, ...(ibc && index === 0 && { name: ibc.user }) });
  }
  const seed = randomBytes(32);
  writeFileSync(layout.loadSeed, `${seed.toString('hex')}\n`, { mode: 0o600 });
  const plan: DevnetPlan = {
    chainId: networkId,
    validators,
    owner,
    delegator: owner,
    funded: [...play.map((key) => key.address), ...loadAccounts(seed).map((one) => toHex(one.address))],
    relays: serving && stakedRelays(serving.keys, serving.relays),
    version,
    entries: entries.values,
  };
  return devnetGenesis(ibc ? withIbc(plan, ibc) : plan, entries.name);
}

/**
 * Overwrites the settings that the network manages and keeps all others. For example, a node whose key was moved to a
 * remote signer must not start signing locally again.
 * @throws CONFIG_UNREADABLE, CONFIG_INVALID
 */
function updateConfig(
  status: LocalnetStatus,
  node: NodeStatus,
  peers: NodeConfigInput['p2p'],
  tree: TreeMode | undefined,
): void {
  const layout = homeLayout(node.home);
  const kept: NodeConfigInput = existsSync(layout.config) ? readWrittenConfig(node.home) : { version: 1 };
  const own = nodeConfig(status, node, kept);
  writeConfig(layout, {
    ...kept,
    ...own,
    database: { ...kept.database, ...own.database },
    p2p: { ...kept.p2p, ...own.p2p, ...peers, ...(tree && { tree }) },
    rpc: { ...kept.rpc, ...own.rpc },
    telemetry: { ...kept.telemetry, ...own.telemetry },
    ...fishermanConfig(status.relays, node.number, kept.fisherman),
  });
}

/**
 * A node's address with its peer id. Without the id, a node cannot tell that the peer has already dialled it, and every
 * pair shakes hands twice.
 */
async function pinnedAddress({ home, p2p_address }: NodeStatus): Promise<string> {
  if (!existsSync(homeLayout(home).config)) return p2p_address;
  const { publicKey } = await loadNodeKey(loadConfig(home).p2p.key_file, systemRandom, 'p2p.key_file');
  return `${p2p_address}/p2p/${publicKey}`;
}

/** The settings that the network manages in each node's configuration. */
type NetworkEntries = Required<Pick<NodeConfigInput, 'version' | 'database' | 'p2p' | 'rpc' | 'telemetry'>> &
  Pick<NodeConfigInput, 'servicer' | 'gateway'>;

/** The configuration of a node, without its peers. */
function nodeConfig(
  status: LocalnetStatus,
  { number, ports: own }: NodeStatus,
  kept: Partial<NodeConfigInput> = {},
): NetworkEntries {
  return {
    version: 1,
    database: {
      url: status.database_url,
      // On a shared server, every node of every network needs its own schema.
      ...(status.database_url === '' ? {} : { schema: `${status.network_id.replace('-', '_')}_node_${number}` }),
    },
    p2p: { listen: [`/ip4/127.0.0.1/tcp/${own.p2p}`] },
    rpc: { port: own.rpc },
    telemetry: { port: own.metrics },
    ...(status.relays && relayConfig(status.relays, number, `http://127.0.0.1:${own.rpc}`, kept)),
  };
}
