import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_ADDRESS_PREFIX, toBech32 } from '#chain/encoding/address-text.ts';
import { homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { until } from '#test/support/command.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { anvil } from '../clients.ts';
import { ManagedProcess } from '../managed-process.ts';
import { RelayChain } from '../relay-chain.ts';
import { createRole, payerOf, stake } from '../roles.ts';

export const SERVICE = '0021';
/** Everybody is staked for these, and they have no backend until a step configures one. */
export const [STREAM_SERVICE, SAMPLED_SERVICE] = ['0022', '0023'];
/** The usual development accounts of Ethereum nodes. */
export const MNEMONIC = 'test test test test test test test test test test test junk';
const APPLICATION_STAKE = '1500000pokt';
const SERVICERS = 3;
/** The longest wait for a client or a gateway on a busy machine. */
export const WAIT_MS = 120_000;

export interface ServicerHome {
  readonly home: string;
  readonly url: string;
  /** 40 hex digits. */
  readonly address: string;
  /** The address that receives only its rewards. */
  readonly output: string;
}

/** The setup that docs/relays describes, with each part in its own process. */
export interface Deployment {
  readonly chain: RelayChain;
  readonly backend: ManagedProcess;
  readonly servicers: readonly ManagedProcess[];
  readonly homes: readonly ServicerHome[];
  readonly gateway: ManagedProcess;
  /** The service's URL at the gateway. */
  readonly url: string;
  readonly backendUrl: string;
  readonly gatewayHome: string;
}

/** Resolves once a relay has reached the backend. */
export async function createDeployment(
  fixture: Fixture,
  { validators }: { readonly validators: number },
): Promise<Deployment> {
  const { directory } = fixture;
  const program = anvil();
  const chain = await RelayChain.start(fixture, {
    validators,
    mode: (number) => (number === 1 ? 'process' : 'shared'),
  });
  const [backendPort, gatewayPort, ...servicerPorts] = await chooseAdditionalPorts([], SERVICERS + 2);
  const backendUrl = `http://127.0.0.1:${backendPort}`;
  const command = [program, '--port', String(backendPort), '--block-time', '1', '--mnemonic', MNEMONIC];
  const backend = new ManagedProcess(fixture, command, { log: join(directory, 'anvil.log'), url: backendUrl });
  // A backend stalls for some blocks, however long they take. No request may time out meanwhile.
  const services = { [SERVICE]: { url: backendUrl, timeout_ms: WAIT_MS } };
  const timeouts = { timeout_ms: WAIT_MS, try_timeout_ms: WAIT_MS };
  const serviceIds = [SERVICE, STREAM_SERVICE, SAMPLED_SERVICE].join();

  const createServicer = async (port: number, index: number): Promise<ServicerHome> => {
    const home = join(directory, `servicer-${index + 1}`);
    const key = await createKey(homeLayout(home).servicerKeys, { unencrypted: true });
    const { address: output } = await createKey(join(home, 'output'), { unencrypted: true });
    const url = `http://127.0.0.1:${port}`;
    await stake(
      chain,
      'servicer',
      key,
      serviceIds,
      url,
      '--output',
      output,
      '--allow',
      'ADDRESS_UNKNOWN,OUTPUT_NOT_OWN',
    );
    return { home, url, address: key.address, output };
  };
  const gatewayHome = join(directory, 'gateway');
  const payer = payerOf(chain);
  const stakeApplication = async (): Promise<void> => {
    const { address: delegate } = await createKey(homeLayout(gatewayHome).gatewayKeys, { unencrypted: true });
    await chain.submit('application', 'stake', payer, APPLICATION_STAKE, serviceIds);
    await chain.submit('application', 'delegate', payer, toBech32(delegate, DEFAULT_ADDRESS_PREFIX));
  };
  const [homes] = await Promise.all([Promise.all(servicerPorts.map(createServicer)), stakeApplication()]);
  const servicers = homes.map(({ home }, index) =>
    createRole(fixture, chain, 'servicer', { home, port: servicerPorts[index]!, services }),
  );
  const applications = [{ address: chain.network.accounts[0] }];
  const gateway = createRole(fixture, chain, 'gateway', {
    home: gatewayHome,
    port: gatewayPort!,
    applications,
    ...timeouts,
  });

  await chain.nextSession();
  await backend.start();
  await Promise.all([...servicers, gateway].map((one) => one.start()));
  await chain.waitForRoles();
  const url = `http://127.0.0.1:${gatewayPort}/v1/${SERVICE}`;
  await firstRelay(url);
  return { chain, backend, servicers, homes, gateway, url, backendUrl, gatewayHome };
}

/** Waits until a gateway that has started can relay. Before that, it depends on its node. */
export async function firstRelay(url: string): Promise<void> {
  const request = { method: 'POST', body: '{"jsonrpc":"2.0","id":1,"method":"eth_gasPrice"}' };
  await until('the first relay', async () => (await fetch(url, request)).ok, WAIT_MS);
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
