/** `npm run test:e2e -- relay-compatibility -- CHECKOUT…`: relays to and from older releases. See README.md. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { homeLayout } from '../../actors/home-layout.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { localnetLayout, readStatus } from '../../local-network/files.ts';
import { BIN, type Poll, retryUntil } from '../support/command.ts';
import { type Fixture, startBackend } from '../support/relays/fixture.ts';
import { RunningProcess } from '../support/running-command.ts';
import { runScenario } from '../support/scenario.ts';
import { step } from '../support/step.ts';
import { relayBodies, SERVICE, serveBodies } from './relays.ts';

const LIMIT_MS = 90_000;
/** On a busy machine, a miner's first claim can take longer than the default windows of a local network. */
const PARAMS = {
  claim_window_close_offset: '8',
  proof_window_close_offset: '8',
  app_unstaking_blocks: '60',
  servicer_unstaking_blocks: '60',
};

const checkouts = process.argv.slice(2);
assert.ok(checkouts.length > 0, 'usage: npm run test:e2e -- relay-compatibility -- CHECKOUT…');

/** Runs a local network with its servicers from one program, and a gateway for it from the other. */
async function run(fixture: Fixture, networkBin: string, gatewayBin: string): Promise<void> {
  const scratch = mkdtempSync(join(fixture.directory, 'run-'));
  const children: RunningProcess[] = [];
  const start = (...parameters: string[]) => children.unshift(new RunningProcess([process.execPath, ...parameters]));
  const stop = async (): Promise<void> => {
    for (const child of children) await child.end();
  };
  fixture.defer(stop);
  const attempt = <T>(what: string, poll: Poll<T>) => retryUntil(what, poll, LIMIT_MS);
  const backendUrl = await startBackend(fixture, serveBodies);
  const directory = join(scratch, 'net');
  const genesis = join(scratch, 'genesis.json');
  writeFileSync(genesis, JSON.stringify({ params: PARAMS }));
  const options = ['--validators', '1', '--genesis', genesis, '--service', `${SERVICE}=${backendUrl}`];
  start(networkBin, 'localnet', '--dir', directory, ...options);
  const { nodes, relays } = await attempt('the network', async () => {
    const status = readStatus(localnetLayout(directory));
    return status.nodes.every(({ state }) => state === 'running') && status;
  });
  const [node, gateway] = [homeLayout(nodes[0]!.home), homeLayout(join(scratch, 'gateway'))];
  cpSync(node.gatewayKeys, gateway.gatewayKeys, { recursive: true });
  const section = { port: 0, node_url: nodes[0]!.rpc_url, applications: [{ address: relays!.gateway.address }] };
  writeFileSync(gateway.config, JSON.stringify({ gateway: section }));
  start(gatewayBin, 'gateway', 'start', '--home', gateway.home);
  const url = () => readFileSync(gateway.gatewayAddress, 'utf8').trim();
  await attempt('the first relay', async () => (await fetch(`${url()}/v1/${SERVICE}/small`)).ok);
  let answered = 1;
  // Twelve seconds cover two session changes, and a repeated attempt to upgrade.
  for (let second = 0; second < 12; second++) {
    answered += (await Promise.all([relayBodies(url()), sleep(1_000)]))[0];
  }
  await attempt('the claims', async () => readEarnings(node.relays).settled.relays >= answered);
  assert.deepEqual(
    readEarnings(node.relays).sessions.filter(({ state }) => state === 'lost'),
    [],
  );
  console.log(`${answered} relays were answered and settled`);
  await stop();
}

await runScenario('compatibility', async (fixture) => {
  for (const checkout of checkouts) {
    const released = resolve(process.env.INIT_CWD ?? '.', checkout, 'bin', 'potoroo');
    await step(`the gateway of ${checkout}, current servicers`, () => run(fixture, BIN, released));
    await step(`a current gateway, the servicers of ${checkout}`, () => run(fixture, released, BIN));
  }
});
