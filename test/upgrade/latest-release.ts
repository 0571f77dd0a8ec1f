import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { usesTree } from '../raintree/tree-metrics.ts';
import { setConfig, wipeHome } from '../support/edit-config.ts';
import type { TestNetwork } from '../support/networks/test-network.ts';
import { countRelays, readSessions, relayBodies, SERVICE } from './relays.ts';

/** A validator with a servicer. */
export const RELEASED_NODE = 2;

/** Runs a node with the latest release, and a second gateway in it. It syncs, because its database may be too new. */
export async function startLatestRelease(network: TestNetwork, checkout: string): Promise<void> {
  const home = network.home(RELEASED_NODE);
  const { node, address } = network.status.relays!.gateway;
  await network.control('stop', RELEASED_NODE);
  wipeHome(home.home);
  cpSync(network.home(node).gatewayKeys, home.gatewayKeys, { recursive: true });
  setConfig(home, { gateway: { enabled: true, port: 0, applications: [{ address }] } });
  await network.restartAs(RELEASED_NODE, { script: join(checkout, 'bin', 'potoroo') });
  await network.reaches(await network.advance());
}

/** Sends relays through the gateway of each version until a servicer of the other has some. Returns their number. */
export async function relayAcrossVersions(network: TestNetwork): Promise<number> {
  const logged = (numbers?: number[]) =>
    countRelays(readSessions(network, numbers).filter(({ service }) => service === SERVICE));
  const current = network.numbers.filter((number) => number !== RELEASED_NODE);
  let answered = 0;
  const relay = async (gateway: number, servicers: number[]): Promise<void> => {
    const url = await network.until('the gateway', () => readFileSync(network.home(gateway).gatewayAddress, 'utf8'));
    const before = logged(servicers);
    await network.advanceUntil(`a relay from node ${gateway} to node ${servicers}`, async () => {
      answered += await relayBodies(url.trim());
      await network.until('the relays are logged', () => logged() >= answered);
      return logged(servicers) > before;
    });
  };
  await relay(network.status.relays!.gateway.node, [RELEASED_NODE]);
  await relay(RELEASED_NODE, current);
  return answered;
}

export async function assertBroadcasts(network: TestNetwork): Promise<void> {
  for (const { number, metrics_url } of network.nodes) {
    await network.advanceUntil(`node ${number} leads and receives broadcasts`, () => usesTree(metrics_url));
  }
}
