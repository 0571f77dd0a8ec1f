import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PREVIOUS_VERSION } from '#test/e2e/releases.ts';
import { BIN } from '#test/support/command.ts';
import { setConfig, wipeHome } from '#test/support/edit-config.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { countRelays, readSessions, relayBodies, SERVICE } from './relays.ts';
import { transferThroughEach } from './released-clients.ts';
import { awaitProposal, hasProposedAbove, RELEASED_NODE } from './released-validator.ts';
import { usesTree } from './tree-metrics.ts';

/** The node whose servicer, and a second gateway, run another release than those of the first node. */
const RELAY_NODE = 2;

/** Call it before the node starts. @param isSeparate true if `startRelayRoles` will run it, and the node's servicer */
export function addSecondGateway(network: TestNetwork, isSeparate: boolean): void {
  const home = network.home(RELAY_NODE);
  const { node, address } = network.status.relays!.gateway;
  cpSync(network.home(node).gatewayKeys, home.gatewayKeys, { recursive: true });
  const gateway = { enabled: !isSeparate, port: 0, applications: [{ address }] };
  setConfig(home, { servicer: { enabled: !isSeparate }, gateway });
}

/** They run the current code, whatever their node runs. */
export function startRelayRoles(network: TestNetwork): RunningProcess[] {
  const { home } = network.home(RELAY_NODE);
  return ['servicer', 'gateway'].map(
    (role) =>
      new RunningProcess([process.execPath, BIN, role, 'start', '--home', home], { log: join(home, `${role}.log`) }),
  );
}

/** Runs a node with a release. It syncs, because its database may be too new. */
export async function startPreviousRelease(network: TestNetwork, bin: string, number = RELEASED_NODE): Promise<void> {
  await network.control('stop', number);
  wipeHome(network.node(number).home);
  await network.restartAs(number, { script: bin });
  await network.reaches(await network.advance());
}

/** Continues all homes but the last with the current code. The other three validators make a block during each restart. */
export async function upgradeNodeByNode(network: TestNetwork): Promise<void> {
  for (const number of network.numbers.filter((one) => one !== RELEASED_NODE)) {
    await network.control('stop', number);
    await network.advance();
    await network.restartAs(number, 'shared');
    await network.reaches(await network.advance(1, { via: RELEASED_NODE }));
  }
}

/** Waits until the release stops at the next version, and continues its home. */
export async function upgradeLastNode(network: TestNetwork): Promise<void> {
  const needed = new RegExp(`Block (\\d+) needs protocol version ${PREVIOUS_VERSION + 1}`);
  const log = join(network.home(RELEASED_NODE).logs, 'node.log');
  const height = await network.until('the release stops', () => needed.exec(readFileSync(log, 'utf8'))?.[1]);
  await network.restartAs(RELEASED_NODE, 'shared');
  await network.until('a block of the last node', () => hasProposedAbove(network, Number(height)));
}

/** Takes these nodes back to the latest release until every validator has proposed a block, and upgrades them again. */
export async function goBackAndReturn(
  network: TestNetwork,
  numbers: readonly number[],
  bin: string,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  for (const number of numbers) await startPreviousRelease(network, bin, number);
  await transferThroughEach(network);
  await meanwhile?.();
  await assertBroadcasts(network);
  for (const number of network.numbers) await awaitProposal(network, number);
  for (const number of numbers) {
    await network.restartAs(number, 'shared');
    await network.reaches(await network.advance(1, { via: number }));
  }
}

/** Sends relays through the gateway of each version until a servicer of the other has some. Returns their number. */
export async function relayAcrossVersions(network: TestNetwork): Promise<number> {
  const logged = (numbers?: number[]) =>
    countRelays(readSessions(network, numbers).filter(({ service }) => service === SERVICE));
  // In a network of 0.1.0, the gateway's node has no servicer.
  const { gateway: own, servicers: staked } = network.status.relays!;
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
  await relay(own.node, [RELAY_NODE]);
  await relay(RELAY_NODE, [staked[0]!.node]);
  return answered;
}

export async function assertBroadcasts(network: TestNetwork): Promise<void> {
  for (const { number, metrics_url } of network.nodes) {
    await network.advanceUntil(`node ${number} leads and receives broadcasts`, () => usesTree(metrics_url));
  }
}
