import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createKey } from '../../actors/pocket/keys/keystore.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { chooseAdditionalPorts } from '../../local-network/ports.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { NO_VALKEY, ValkeyServer } from '../../runtime/valkey/testing/server.ts';
import { BIN, potoroo, potorooOrThrow } from '../support/command.ts';
import { LocalNetwork } from '../support/local-network.ts';
import { ManagedProcess } from './managed-process.ts';

/** Two relayers of one servicer on Valkey, under load: the claiming one is killed, and then Valkey. See README.md. */

const SERVICE = '0021';
const CLIENTS = 4;
/** Every claim needs a proof, and the windows leave time for a takeover and for an outage. */
const PARAMS = {
  blocks_per_session: '20',
  claim_window_close_offset: '17',
  proof_window_close_offset: '17',
  app_unstaking_blocks: '80',
  servicer_unstaking_blocks: '80',
  proof_requirement_threshold: '1',
};

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Hands each connection to the next port that accepts it. */
function createBalancer(ports: readonly number[]): Server {
  let turn = 0;
  return createTcpServer(async (client) => {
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
const directory = mkdtempSync(join(tmpdir(), 'potoroo-relayers-'));
const valkeys = cluster ? await ValkeyServer.startCluster() : [await ValkeyServer.start()];
/** The backend answers with its path, which tells who served the relay. */
const executed = new Map<string, number>();
const backend = await listen(
  createServer(({ url }, response) => {
    executed.set(url!, (executed.get(url!) ?? 0) + 1);
    response.end(url);
  }),
);
const network = LocalNetwork.quickWithParams(
  join(directory, 'net'),
  PARAMS,
  '--validators',
  '1',
  '--no-fisherman',
  '--service',
  `${SERVICE}=${backend}/other`,
);
const processes: ManagedProcess[] = [];
let isLoading = true;

try {
  await network.allRunning();
  const node = network.node(1).rpc_url;
  const ports = await chooseAdditionalPorts([network.node(1).ports], 2);
  const key = await createKey(join(directory, 'keys'), { unencrypted: true });
  const relayers = ports.map((port, i) => {
    const [home, url] = [join(directory, `relayer-${i}`), `http://127.0.0.1:${port}`];
    cpSync(join(directory, 'keys'), homeLayout(home).servicerKeys, { recursive: true });
    const services = { [SERVICE]: { url: `${backend}/relayer-${i}` } };
    writeFileSync(
      join(home, 'config.json'),
      JSON.stringify({ servicer: { port, node_url: node, services, valkey_url: valkeys[0]!.url } }),
    );
    const managed = new ManagedProcess([process.execPath, BIN, 'servicer', 'start', '--home', home], {
      log: `${home}.log`,
      url: `${url}/v1/health`,
    });
    processes.push(managed);
    return { home, url, managed, path: `/relayer-${i}`, earnings: () => readEarnings(homeLayout(home).relays) };
  });
  const [first, second] = [relayers[0]!, relayers[1]!];
  await first.managed.start();
  await network.until('the lease', () => /now claims/.test(readFileSync(`${first.home}.log`, 'utf8')));
  await second.managed.start();
  const accounts = join(network.directory, 'accounts');
  const stake = ['15000000000', SERVICE, await listen(createBalancer(ports)), '--node', node, '--wait'];
  await potorooOrThrow(
    'account',
    'send',
    join(accounts, readdirSync(accounts)[0]!),
    key.address,
    '15100000000',
    '--node',
    node,
    '--wait',
  );
  await potorooOrThrow('servicer', 'stake', key.path, ...stake);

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
  const watcher = (async () => {
    while (processes.length > 0) {
      const query = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ servicer: key.address }),
      };
      const { claims = [] } = await fetch(`${node}/v1/query/claims`, query).then(
        (response) => response.json(),
        () => ({}),
      );
      for (const { session_height, root } of claims) claimed.set(session_height, Number.parseInt(root.slice(-16), 16));
      await sleep(500);
    }
  })();
  const { gatewayKeys } = homeLayout(network.node(1).home);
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
  await network.reaches((await network.height(1)) + 2);
  const isSettled = () =>
    relayers.every(({ earnings }) => earnings().sessions.every(({ state }) => /paid|lost/.test(state)));
  const total = (field: 'relays' | 'lost') => first.earnings().settled[field] + second.earnings().settled[field];
  await network.until('the settlement', () => total('relays') >= answered && isSettled());
  await Promise.all(processes.splice(0).map((one) => one.end('SIGTERM')));
  await watcher;
  const inClaims = [...claimed.values()].reduce((sum, relays) => sum + relays, 0);
  const reached = executed.get(first.path)! + executed.get(second.path)!;
  console.log(
    `${reached} relays executed, ${answered} answered, ${inClaims} in ${claimed.size} claims, ${total('lost')} lost`,
  );
  assert.ok(answered <= inClaims && inClaims <= reached, 'every answered relay is in a claim');
  assert.deepEqual([total('relays'), total('lost')], [inClaims, 0], 'every claim is paid, and counted by one relayer');
} catch (error) {
  console.error(error, `\nThe homes and logs are in ${directory}`);
  process.exitCode = 1;
} finally {
  isLoading = false;
  await Promise.all([...processes.splice(0).map((one) => one.end('SIGTERM')), ...valkeys.map((one) => one.stop())]);
  await network.end();
}
if (process.exitCode !== 1) rmSync(directory, { recursive: true, force: true });
process.exit();
