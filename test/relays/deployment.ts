import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { homeLayout } from '../../actors/home-layout.ts';
import { createKey, type KeyInfo } from '../../actors/pocket/keys/keystore.ts';
import { chooseAdditionalPorts } from '../../local-network/ports.ts';
import { BIN, potorooOrThrow, until } from '../support/command.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import type { Fixture } from '../support/relays/fixture.ts';
import { anvil } from './clients.ts';
import { ManagedProcess } from './managed-process.ts';

export const SERVICE = '0021';
/** Everybody is staked for it, and it has no backend until a test configures one. */
export const STREAM_SERVICE = '0022';
/** The usual development accounts of Ethereum nodes. */
export const MNEMONIC = 'test test test test test test test test test test test junk';
const APPLICATION_STAKE_UPOKT = '1500000000000';
const SERVICER_STAKE_UPOKT = '15000000000';
/** The stake, and fees of claims and proofs. */
const SERVICER_FUNDS_UPOKT = '15100000000';
const SERVICERS = 3;
export const BLOCK_MS = 500;
/** The session length in blocks. Its windows leave ten seconds for a servicer that is killed and restarted. */
export const SESSION = 24;
/** The longest that a session may take on a busy machine. */
export const SESSION_MS = 120_000;

/** The parameters for sessions of this many blocks, with the longest windows that they allow. */
export function sessionParams(blocks: number): Record<string, string> {
  return {
    blocks_per_session: String(blocks),
    session_grace: '2',
    claim_window_open_offset: '2',
    claim_window_close_offset: String(blocks - 3),
    proof_window_close_offset: String(blocks - 3),
    // An unstaking actor stays until its last claim is settled.
    app_unstaking_blocks: String(4 * blocks),
    servicer_unstaking_blocks: String(4 * blocks),
  };
}

const GENESIS = {
  block_interval_ms: BLOCK_MS,
  empty_block_interval_ms: BLOCK_MS,
  params: {
    ...sessionParams(SESSION),
    // Every relay must be in a claim, whether its session has very many or only one.
    target_num_relays: '1000000000',
    message_claim_fee: '1',
    message_proof_fee: '1',
  },
};

export interface ServicerHome {
  readonly home: string;
  /** 40 hex digits. */
  readonly address: string;
  /** The address that receives only its rewards. */
  readonly output: string;
}

/** The setup that docs/relays describes, with each part in its own process. */
export interface Deployment {
  readonly network: LocalNetwork;
  readonly backend: ManagedProcess;
  readonly servicers: readonly ManagedProcess[];
  readonly homes: readonly ServicerHome[];
  readonly gateway: ManagedProcess;
  /** The service's URL at the gateway. */
  readonly url: string;
  readonly backendUrl: string;
  readonly gatewayHome: string;
}

/** @param genesis replaces entries of a local network's genesis file. @param options of `potoroo localnet` */
export async function startNetwork(fixture: Fixture, genesis: object, ...options: string[]): Promise<LocalNetwork> {
  const network = LocalNetwork.withGenesis(join(fixture.directory, 'net'), genesis, ...options);
  fixture.defer(() => network.end());
  await network.allRunning();
  await network.reaches(1);
  return network;
}

/** Resolves once a relay has reached the backend. */
export async function createDeployment(fixture: Fixture, validators: string): Promise<Deployment> {
  const { directory } = fixture;
  const network = await startNetwork(fixture, GENESIS, '--validators', validators, '--no-relays');
  const [backendPort, gatewayPort, ...servicerPorts] = await chooseAdditionalPorts(
    network.nodes.map(({ ports }) => ports),
    SERVICERS + 2,
  );
  const backendUrl = `http://127.0.0.1:${backendPort}`;
  const command = [anvil(), '--port', String(backendPort), '--block-time', '1', '--mnemonic', MNEMONIC];
  const backend = new ManagedProcess(fixture, command, { log: join(directory, 'anvil.log'), url: backendUrl });
  const services = { [SERVICE]: { url: backendUrl } };
  const serviceIds = `${SERVICE},${STREAM_SERVICE}`;
  const nodeUrl = network.node(1).rpc_url;
  const payers = listPayers(network);

  const createServicer = async (port: number, index: number): Promise<ServicerHome> => {
    const home = join(directory, `servicer-${index + 1}`);
    const key = await createKey(homeLayout(home).servicerKeys, { unencrypted: true });
    const { address: output } = await createKey(join(home, 'output'), { unencrypted: true });
    await stakeServicer(network, payers[index]!, key, serviceIds, `http://127.0.0.1:${port}`, '--output', output);
    return { home, address: key.address, output };
  };
  const gatewayHome = join(directory, 'gateway');
  const payer = payers.at(-1)!;
  const stakeApplication = async (): Promise<void> => {
    const { address: delegate } = await createKey(homeLayout(gatewayHome).gatewayKeys, { unencrypted: true });
    await submit(network, 'application', 'stake', payer, APPLICATION_STAKE_UPOKT, serviceIds);
    await submit(network, 'application', 'delegate', payer, delegate);
  };
  const [homes] = await Promise.all([Promise.all(servicerPorts.map(createServicer)), stakeApplication()]);
  const servicers = homes.map(({ home }, index) =>
    createRole(fixture, 'servicer', home, { port: servicerPorts[index]!, node_url: nodeUrl, services }),
  );
  const applications = [{ address: /[0-9a-f]{40}(?=\.json$)/.exec(payer)![0] }];
  const gateway = createRole(fixture, 'gateway', gatewayHome, { port: gatewayPort!, node_url: nodeUrl, applications });

  // A stake counts only from the next session.
  const firstSession = SESSION * (Math.floor((await network.height(1)) / SESSION) + 1);
  await Promise.all([backend, ...servicers, gateway].map((one) => one.start()));
  await network.reaches(firstSession, [1]);
  const url = `http://127.0.0.1:${gatewayPort}/v1/${SERVICE}`;
  await firstRelay(url);
  return { network, backend, servicers, homes, gateway, url, backendUrl, gatewayHome };
}

/** Waits until a gateway that has started can relay. Before that, it depends on its node. */
export async function firstRelay(url: string): Promise<void> {
  const request = { method: 'POST', body: '{"jsonrpc":"2.0","id":1,"method":"eth_gasPrice"}' };
  await until('the first relay', async () => (await fetch(url, request)).ok, SESSION_MS);
}

/** Replaces the settings of one service, and reloads the process. @param role the gateway, or a servicer's index */
export function configureService(deployment: Deployment, role: 'gateway' | number, id: string, settings: object): void {
  const isGateway = role === 'gateway';
  const file = homeLayout(isGateway ? deployment.gatewayHome : deployment.homes[role]!.home).config;
  const config = JSON.parse(readFileSync(file, 'utf8'));
  const section = isGateway ? config.gateway : config.servicer;
  section.services = { ...section.services, [id]: settings };
  writeFileSync(file, JSON.stringify(config));
  (isGateway ? deployment.gateway : deployment.servicers[role]!).reload();
}

/** Changes a parameter as its owner, and returns the height of that transaction. */
export async function changeParameter(network: LocalNetwork, name: string, value: string): Promise<number> {
  const { owner } = network.status.governance!;
  return (await network.json('governance', 'change-parameter', owner, name, value, '--wait')).height;
}

/** Writes the role's section to a home that has its keys. The process is not started yet. */
export function createRole(
  fixture: Fixture,
  role: 'servicer' | 'gateway',
  home: string,
  section: { readonly port: number; readonly [key: string]: unknown },
): ManagedProcess {
  writeFileSync(homeLayout(home).config, JSON.stringify({ [role]: section }));
  const options = { log: `${home}.log`, url: `http://127.0.0.1:${section.port}/v1/health` };
  return new ManagedProcess(fixture, [process.execPath, BIN, role, 'start', '--home', home], options);
}

/** The key files of the network's funded accounts. */
export function listPayers(network: LocalNetwork): string[] {
  const accounts = join(network.directory, 'accounts');
  return readdirSync(accounts).map((name) => join(accounts, name));
}

/** Funds and stakes a key with the commands of the manual. @param terms the services, the URL and any options */
export async function stakeServicer(network: LocalNetwork, payer: string, key: KeyInfo, ...terms: string[]) {
  await submit(network, 'account', 'send', payer, key.address, SERVICER_FUNDS_UPOKT);
  await submit(network, 'servicer', 'stake', key.path, SERVICER_STAKE_UPOKT, ...terms);
}

function submit(network: LocalNetwork, ...command: string[]): Promise<void> {
  return potorooOrThrow(...command, '--node', network.node(1).rpc_url, '--wait');
}
