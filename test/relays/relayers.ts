import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { homeLayout } from '../../actors/home-layout.ts';
import type { Claim } from '../../actors/pocket/api/routes/relays.ts';
import { createKey } from '../../actors/pocket/keys/keystore.ts';
import { isSettled } from '../../actors/pocket/miner/core/earnings.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { chooseAdditionalPorts } from '../../local-network/ports.ts';
import { NO_VALKEY, ValkeyServer } from '../../runtime/io/valkey/testing/server.ts';
import { potoroo } from '../support/command.ts';
import { listenLocally } from '../support/http.ts';
import { startBackend } from '../support/relays/fixture.ts';
import { runScenario } from '../support/scenario.ts';
import { createRole, listPayers, SERVICE, sessionParams, stakeServicer, startNetwork } from './deployment.ts';

/** Two relayers of one servicer on Valkey, under load: the claiming one is killed, and then Valkey. See README.md. */

const CLIENTS = 4;
/** Every claim needs a proof, and the windows leave time for a takeover and for an outage. */
const GENESIS = {
  block_interval_ms: 250,
  empty_block_interval_ms: 500,
  params: { ...sessionParams(20), proof_requirement_threshold: '1' },
};

/** Hands each connection to the next port that accepts it. */
function createBalancer(ports: readonly number[]): Server {
  let turn = 0;
  return createServer(async (client) => {
    client.on('error', () => undefined);
    const first = turn++;
    for (let i = 0; i < ports.length; i++) {
      const relayer = connect(ports[(first + i) % ports.length]!, '127.0.0.1').on('error', () => undefined);
      if (!(await once(relayer, 'connect').catch(() => null))) continue;
      relayer
        .on('close', () => client.destroy())
        .pipe(client.on('close', () => relayer.destroy()))
        .pipe(relayer);
      return;
    }
    client.destroy();
  });
}

assert.ok(!NO_VALKEY, String(NO_VALKEY));
const { cluster } = parseArgs({ options: { cluster: { type: 'boolean' } } }).values;

await runScenario('relayers', async (fixture) => {
  const { directory } = fixture;
  const valkeys = cluster ? await ValkeyServer.startCluster() : [await ValkeyServer.start()];
  for (const valkey of valkeys) fixture.defer(() => valkey.stop());
  /** The backend answers with its path, which tells who served the relay. */
  const executed = new Map<string, number>();
  const backend = await startBackend(fixture, ({ url }, response) => {
    executed.set(url!, (executed.get(url!) ?? 0) + 1);
    response.end(url);
  });
  const options = ['--validators', '1', '--no-fisherman', '--service', `${SERVICE}=${backend}/other`];
  const network = await startNetwork(fixture, GENESIS, ...options);
  const node = network.node(1).rpc_url;
  const ports = await chooseAdditionalPorts([network.node(1).ports], 2);
  const key = await createKey(join(directory, 'keys'), { unencrypted: true });
  const relayers = ports.map((port, i) => {
    const [home, url, path] = [join(directory, `relayer-${i}`), `http://127.0.0.1:${port}`, `/relayer-${i}`];
    cpSync(join(directory, 'keys'), homeLayout(home).servicerKeys, { recursive: true });
    const section = {
      port,
      node_url: node,
      services: { [SERVICE]: { url: backend + path } },
      valkey_url: valkeys[0]!.url,
    };
    const managed = createRole(fixture, 'servicer', home, section);
    return { home, url, managed, path, earnings: () => readEarnings(homeLayout(home).relays) };
  });
  const [first, second] = [relayers[0]!, relayers[1]!];
  await first.managed.start();
  await network.until('the lease', () => /now claims/.test(readFileSync(`${first.home}.log`, 'utf8')));
  await second.managed.start();
  await stakeServicer(network, listPayers(network)[0]!, key, SERVICE, await listenLocally(createBalancer(ports)));

  let isLoading = true;
  fixture.defer(() => (isLoading = false));
  let answered = 0;
  const gateway = `http://127.0.0.1:${network.status.relays!.gateway.port}/v1/${SERVICE}`;
  const clients = Array.from({ length: CLIENTS }, async () => {
    for (; isLoading; await sleep(20)) {
      const answer = await fetch(gateway).then((response) => response.text(), String);
      if (answer.startsWith('/relayer-')) answered++;
    }
  });
  /** The number of relays in the root of each claim on the chain, by session. */
  const claimed = new Map<number, number>();
  let isWatching = true;
  const watcher = (async () => {
    while (isWatching) {
      const page = network.query<{ claims?: Claim[] }>(1, '/v1/query/claims', { servicer: key.address });
      const { claims = [] } = await page.catch(() => ({ claims: [] }));
      for (const { session_height, root } of claims) claimed.set(session_height, Number.parseInt(root.slice(-16), 16));
      await sleep(500);
    }
  })();
  const { gatewayKeys } = network.home(1);
  const sendOne = async (): Promise<string> => {
    const signer = join(gatewayKeys, readdirSync(gatewayKeys)[0]!);
    const { code, stderr } = await potoroo('relay', 'send', signer, SERVICE, '--servicer', key.address, '--node', node);
    if (code === 0) answered++;
    return stderr;
  };
  const answers = (more: number, goal = answered + more) => network.until(`${more} answers`, () => answered >= goal);

  await answers(20);
  // A gateway keeps its connection, so new ones are needed to reach the other relayer.
  await network.until(
    'relays at both relayers',
    async () => (executed.has(first.path) && executed.has(second.path)) || void (await sendOne()),
  );
  await network.until('the first claim', () => claimed.size > 0);
  await first.managed.end('SIGKILL');
  console.log(`killed the relayer that claims, after ${answered} answers and its first claim`);
  await answers(50);

  for (const valkey of valkeys) await valkey.kill();
  await network.until('the refusal', async () => /RELAY_STORE_DOWN/.test(await sendOne()));
  assert.equal((await fetch(`${second.url}/v1/ready`)).status, 503);
  console.log('killed Valkey: relays are refused with RELAY_STORE_DOWN');
  for (const valkey of valkeys) await valkey.restart();
  await network.until('readiness', async () => (await fetch(`${second.url}/v1/ready`)).ok);
  await answers(50);
  console.log('restarted Valkey: relays are answered again');

  isLoading = false;
  await Promise.all(clients);
  await first.managed.start();
  await network.advances(2);
  const areSettled = () => relayers.every(({ earnings }) => earnings().sessions.every(isSettled));
  const total = (field: 'relays' | 'lost') => first.earnings().settled[field] + second.earnings().settled[field];
  await network.until('the settlement', () => total('relays') >= answered && areSettled());
  await Promise.all(relayers.map(({ managed }) => managed.end('SIGTERM')));
  isWatching = false;
  await watcher;
  const inClaims = [...claimed.values()].reduce((sum, relays) => sum + relays, 0);
  const reached = executed.get(first.path)! + executed.get(second.path)!;
  console.log(
    `${reached} relays executed, ${answered} answered, ${inClaims} in ${claimed.size} claims, ${total('lost')} lost`,
  );
  assert.ok(answered <= inClaims && inClaims <= reached, 'every answered relay is in a claim');
  assert.deepEqual([total('relays'), total('lost')], [inClaims, 0], 'every claim is paid, and counted by one relayer');
});
