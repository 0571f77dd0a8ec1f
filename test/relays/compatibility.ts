/** `npm run test:e2e -- relay-compatibility -- PATH`: relays to and from an earlier release. See README.md. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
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

const LIMIT_MS = 90_000;
/** On a busy machine, a miner's first claim can take longer than the default windows of a local network. */
const PARAMS = {
  claim_window_close_offset: '8',
  proof_window_close_offset: '8',
  app_unstaking_blocks: '60',
  servicer_unstaking_blocks: '60',
};
const BODIES = new Map([
  ['/small', Buffer.from('small')],
  ['/large', randomBytes(2 ** 20)],
  ['/events', Buffer.from('data: 1\n\ndata: 2\n\n')],
]);

const [checkout] = process.argv.slice(2);
if (checkout === undefined)
  throw new Error('usage: npm run test:e2e -- relay-compatibility -- <built checkout of an earlier release>');
const RELEASED = join(resolve(process.env.INIT_CWD ?? '.', checkout), 'bin', 'potoroo');

const serve: RequestListener = ({ url }, response) => {
  if (url === '/events') response.setHeader('content-type', 'text/event-stream');
  response.end(BODIES.get(url!));
};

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
  const backendUrl = await startBackend(fixture, serve);
  const directory = join(scratch, 'net');
  const genesis = join(scratch, 'genesis.json');
  writeFileSync(genesis, JSON.stringify({ params: PARAMS }));
  const options = ['--validators', '1', '--genesis', genesis, '--service', `0021=${backendUrl}`];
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
  const get = (path: string) => fetch(`${readFileSync(gateway.gatewayAddress, 'utf8').trim()}/v1/0021${path}`);
  await attempt('the first relay', async () => (await get('/small')).ok);
  let answered = 1;
  // Twelve seconds cover two session changes, and a repeated attempt to upgrade.
  for (let second = 0; second < 12; second++) {
    const calls = [...BODIES, ...BODIES].map(async ([path, body]) =>
      assert.ok(body.equals(Buffer.from(await (await get(path)).arrayBuffer())), path),
    );
    answered += calls.length;
    await Promise.all([...calls, sleep(1_000)]);
  }
  await attempt('the claims', async () => readEarnings(node.relays).settled.relays >= answered);
  assert.deepEqual(
    readEarnings(node.relays).sessions.filter(({ state }) => state === 'lost'),
    [],
  );
  console.log(`${answered} relays were answered and settled`);
  await stop();
}

await runScenario('compatibility', (fixture) =>
  Promise.all([
    step('released gateway, current servicers', () => run(fixture, BIN, RELEASED)),
    step('current gateway, released servicers', () => run(fixture, RELEASED, BIN)),
  ]),
);
