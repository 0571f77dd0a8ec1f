import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createKey, type KeyInfo } from '../../actors/pocket/keys/keystore.ts';
import { chooseAdditionalPorts } from '../../local-network/ports.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { BIN, potorooOrThrow, until } from '../support/command.ts';
import { withExtraCertificates } from '../support/environment.ts';
import { LocalNetwork } from '../support/local-network.ts';
import { ManagedProcess } from './managed-process.ts';

export const SERVICE = '0021';
/** The usual development accounts of Ethereum nodes. */
export const MNEMONIC = 'test test test test test test test test test test test junk';
const APPLICATION_STAKE_UPOKT = '1500000000000';
const SERVICER_STAKE_UPOKT = '15000000000';
/** The stake, and fees of claims and proofs. */
const SERVICER_FUNDS_UPOKT = '15100000000';
/** The session length. At one block a second, a killed servicer is back in time for its claims and proofs. */
export const SESSION = 20;
/** The longest that a session may take on a busy machine. */
export const SESSION_MS = 120_000;
const GENESIS = {
  params: {
    // Every relay must be in a claim, even when a slow machine makes the sessions long.
    target_num_relays: '1000000000',
    blocks_per_session: String(SESSION),
    claim_window_open_offset: '2',
    claim_window_close_offset: String(SESSION - 3),
    proof_window_close_offset: String(SESSION - 3),
    // An unstaking actor stays until its last claim is settled.
    app_unstaking_blocks: String(4 * SESSION),
    servicer_unstaking_blocks: String(4 * SESSION),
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
  end(): Promise<void>;
}

export interface DeploymentOptions {
  readonly servicers?: number;
  /** Further genesis parameters. */
  readonly params?: Readonly<Record<string, string>>;
  /** Further services of every servicer, by service ID. */
  readonly services?: Readonly<Record<string, { readonly url: string }>>;
}

export async function createDeployment(
  directory: string,
  validators: number,
  options: DeploymentOptions = {},
): Promise<Deployment> {
  const genesis = join(directory, 'genesis.json');
  writeFileSync(genesis, JSON.stringify({ params: { ...GENESIS.params, ...options.params } }));
  const network = new LocalNetwork(
    join(directory, 'net'),
    ...['--validators', String(validators), '--no-fisherman', '--genesis', genesis],
  );
  const parts: ManagedProcess[] = [];
  const end = async (): Promise<void> => {
    await Promise.all(parts.map((part) => part.end('SIGTERM')));
    await network.end();
  };
  try {
    await network.allRunning();
    await network.reaches(1);
    const [ethereum, entry, ...relayed] = await chooseAdditionalPorts(
      network.nodes.map(({ ports }) => ports),
      (options.servicers ?? 2) + 2,
    );
    const backendUrl = `http://127.0.0.1:${ethereum}`;
    const backend = new ManagedProcess(
      [anvil(), '--port', String(ethereum), '--block-time', '1', '--mnemonic', MNEMONIC],
      { log: join(directory, 'anvil.log'), url: backendUrl },
    );
    const staking = stakingIn(network, { [SERVICE]: { url: backendUrl }, ...options.services });
    const homes = await Promise.all(
      relayed.map(async (port, index) => {
        const home = join(directory, `servicer-${index + 1}`);
        return staking.servicer(home, { index, port });
      }),
    );
    const gatewayHome = join(directory, 'gateway');
    await staking.application(gatewayHome, entry!);
    const partOf = (name: 'servicer' | 'gateway', home: string, port: number): ManagedProcess =>
      new ManagedProcess([process.execPath, BIN, name, 'start', '--home', home], {
        log: `${home}.log`,
        url: `http://127.0.0.1:${port}/v1/health`,
      });
    const servicers = homes.map(({ home }, index) => partOf('servicer', home, relayed[index]!));
    const gateway = partOf('gateway', gatewayHome, entry!);
    parts.push(backend, ...servicers, gateway);
    await Promise.all(parts.map((part) => part.start()));
    const url = `http://127.0.0.1:${entry}/v1/${SERVICE}`;
    return { network, backend, servicers, homes, gateway, url, backendUrl, gatewayHome, end };
  } catch (error) {
    await end();
    throw error;
  }
}

/** Waits until a relay reaches the backend. A stake counts only from the next session. */
export async function waitForFirstSession({ url }: Deployment): Promise<void> {
  const request = { method: 'POST', body: '{"jsonrpc":"2.0","id":1,"method":"eth_gasPrice"}' };
  await until('the first session', async () => (await fetch(url, request)).ok, SESSION_MS);
}

/** The path of the binary. Its npm wrapper is a script, and killing that would leave anvil running. */
export function anvil(): string {
  const { platform, arch } = process;
  const name = `@foundry-rs/anvil-${platform}-${arch === 'x64' ? 'amd64' : arch}`;
  return createRequire(join(CLIENTS, 'package.json')).resolve(`${name}/bin/anvil`);
}

export const CLIENTS = new URL('../../../test/relays/clients', import.meta.url).pathname;

function runInClients(program: string, ...parameters: string[]): void {
  execFileSync(program, parameters, { cwd: CLIENTS, env: withExtraCertificates(), stdio: ['ignore', 2, 2] });
}

/** The Ethereum node and its clients are a separate package, because no other test needs them. */
export function installJavaScriptClients(): void {
  runInClients('npm', 'install', '--no-audit', '--no-fund', '--loglevel=error');
}

export function installClients(): void {
  installJavaScriptClients();
  runInClients('python3', '-m', 'venv', 'node_modules/.python');
  runInClients('node_modules/.python/bin/pip', 'install', '--quiet', '--requirement', 'requirements.txt');
}

/** Stakes with the network's funded accounts, using the commands of the manual. */
function stakingIn(network: LocalNetwork, services: NonNullable<DeploymentOptions['services']>) {
  const serviceIds = Object.keys(services).join(',');
  const accounts = join(network.directory, 'accounts');
  const payers = readdirSync(accounts).map((name) => join(accounts, name));
  const nodeUrl = network.node(1).rpc_url;
  const submit = (...parameters: string[]): Promise<void> => potorooOrThrow(...parameters, '--node', nodeUrl, '--wait');
  const homeWith = async (home: string, section: object, keys: string): Promise<KeyInfo> => {
    mkdirSync(home, { recursive: true });
    writeFileSync(join(home, 'config.json'), JSON.stringify(section));
    return createKey(keys, { unencrypted: true });
  };
  return {
    async servicer(home: string, { index, port }: { index: number; port: number }): Promise<ServicerHome> {
      const { address, path } = await homeWith(
        ...[home, { servicer: { port, node_url: nodeUrl, services } }, homeLayout(home).servicerKeys],
      );
      const { address: output } = await createKey(join(home, 'output'), { unencrypted: true });
      await submit('account', 'send', payers[index]!, address, SERVICER_FUNDS_UPOKT);
      const url = `http://127.0.0.1:${port}`;
      await submit('servicer', 'stake', path, SERVICER_STAKE_UPOKT, serviceIds, url, '--output', output);
      return { home, address, output };
    },
    async application(home: string, port: number): Promise<void> {
      const payer = payers.at(-1)!;
      const application = /([0-9a-f]{40})/.exec(payer)![1]!;
      const gateway = { port, node_url: nodeUrl, applications: [{ address: application }] };
      const { address } = await homeWith(home, { gateway }, homeLayout(home).gatewayKeys);
      await submit('application', 'stake', payer, APPLICATION_STAKE_UPOKT, serviceIds);
      await submit('application', 'delegate', payer, address);
    },
  };
}
