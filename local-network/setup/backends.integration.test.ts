import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { readLocalServicers } from '#actors/pocket/gateway/io/local-servicers.ts';
import { listOwnUrls } from '#actors/pocket/gateway/own-urls/core/url-list.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { editConfig, setConfig } from '#test/support/edit-config.ts';
import { localnetLayout, readStatus } from '../files.ts';
import { chooseAdditionalPorts } from '../ports.ts';
import { MAX_BACKENDS } from './backend-urls.ts';
import { listSeats } from './backends.ts';
import { type NetworkOptions, prepareNetwork } from './network.ts';

const URLS = Array.from({ length: MAX_BACKENDS + 1 }, (_, index) => `http://127.0.0.1:${index + 1}/SECRET`);
const [A, B, C] = URLS as [string, string, string];
const SOCKET = 'ws://127.0.0.1:99/SECRET';

/** `start` prepares the network, and returns the backend of each servicer that the gateway would use. */
function createNetwork(options: NetworkOptions) {
  const layout = localnetLayout(temporaryDirectory());
  const notes: string[] = [];
  const start = async (...urls: string[]) => {
    const services = urls.length === 0 ? undefined : { '0021': urls };
    const { relays } = await prepareNetwork(layout, { ...options, services }, (text) => notes.push(text));
    const gatewayHome = homeLayout(layout.home(relays!.gateway.node));
    const { gateway, servicer } = loadConfig(gatewayHome.home);
    const settings = gateway.services['0021'];
    const { own, spare } = readLocalServicers(gatewayHome.localServicers);
    const backends = own
      ? listOwnUrls(own.service, own.servicers, servicer.services).flatMap((one) => (one.isSocket ? [] : one.backend))
      : listSeats(relays!, '0021')
          .filter(({ address }) => !spare['0021']!.includes(address))
          .map(({ node, name }) => {
            const { services } = loadConfig(layout.home(node)).servicer;
            return services[name] ?? services['0021']!;
          });
    return { gateway, backends, urls: backends.map(({ url }) => url), isTracked: settings?.track_chain ?? true };
  };
  return { layout, home: homeLayout(layout.home(1)), notes, start };
}

async function createGateway() {
  const [port] = await chooseAdditionalPorts([], 1);
  return createNetwork({ validators: 1, fisherman: false, localGateway: { port } });
}

test('each URL of a local gateway has exactly one servicer, and only several URLs are tracked', async () => {
  const { start } = await createGateway();
  for (const given of [[A], [B, A], URLS.slice(0, MAX_BACKENDS), [C, A, B], [B]]) {
    for (const { urls, isTracked } of [await start(...given), await start()]) {
      assert.deepEqual([urls, isTracked], [given, given.length > 1]);
    }
  }
});

test('a local network spreads URLs over its nodes, and names those for which it has no servicer', async () => {
  const { start, notes } = createNetwork({ validators: 2 });
  for (const given of [URLS.slice(0, 4), [C, A]]) assert.deepEqual((await start(...given)).urls, given);
  assert.deepEqual((await start(B)).urls, [B, B, B, B]);
  assert.deepEqual((await start(A, SOCKET, B, A, SOCKET)).urls, [B, A]);
  notes.length = 0;
  assert.deepEqual((await start(...URLS.slice(0, 5))).urls, URLS.slice(1, 5));
  assert.match(notes[0]!, /127.0.0.1:1\/… is not used, because the network has only 4 servicers/);
});

test('a stored network without track_chain keeps its tracking', async () => {
  const { start, home } = createNetwork({ validators: 1 });
  assert.equal((await start(A)).isTracked, false);
  setConfig(home, { gateway: { services: {} } });
  for (const given of [[], [A], [B]]) assert.equal((await start(...given)).isTracked, true);
});

test('the spare servicers that an earlier release has denied are free for new URLs, and a denied URL stays so', async () => {
  const { start, home, layout } = await createGateway();
  await start(A, B);
  const [first, , ...spare] = readStatus(layout).relays!.servicers.map(({ address }) => address);
  setConfig(home, { gateway: { services: { '0021': { denied_servicers: [first!, ...spare] } } } });
  const { gateway, urls } = await start(A, B, C);
  assert.deepEqual([gateway.services['0021']!.denied_servicers, urls], [[first], [A, B, C]]);
});

test('edits survive a restart and follow their URL, whose credentials never reach another', async () => {
  const { start, home, notes } = await createGateway();
  await start(A, SOCKET, B);
  editConfig(home, (config) => {
    Object.assign(config.servicer!.services!['0021']!, { timeout_ms: 77, headers: { authorization: 'SECRET' } });
    Object.assign(config.gateway!.services!['0021']!, { cache: true, track_chain: false });
    config.gateway!.applications![0]!.api_keys = ['k3yOfTheFirstCustomer'];
    return config;
  });
  const { gateway, servicer } = loadConfig(home.home);
  const edited = servicer.services['0021']!;
  assert.equal(edited.ws_url, SOCKET);
  for (const given of [[], [A, B], [B, A]]) {
    const next = await start(...given);
    assert.deepEqual([next.gateway, next.backends[next.urls.indexOf(A)]], [gateway, edited]);
  }
  assert.deepEqual((await start(C, B)).backends[0], { ...edited, url: C, ws_url: '', headers: {} });
  assert.equal((await start(C, B, A)).isTracked, false);
  assert.deepEqual(notes, ['service 0021: removed http://127.0.0.1:1/… and its ws_url, headers']);
});

test('a local gateway keeps an edited port, and never moves to another by itself', async (t) => {
  const { start, home, layout } = await createGateway();
  await start(A);
  const [port] = await chooseAdditionalPorts([], 1);
  setConfig(home, { gateway: { port } });
  assert.equal((await prepareNetwork(layout, { localGateway: {} })).relays!.gateway.port, port);
  const other = createServer().listen(port, '127.0.0.1');
  t.after(() => other.close());
  await once(other, 'listening');
  await assert.rejects(prepareNetwork(layout, { localGateway: {} }), { code: 'PORT_BUSY' });
  await assert.rejects(prepareNetwork(layout, {}), { code: 'LOCALNET_MISMATCH' });
});

test('a URL that would not be used is refused before anything is created, and is not shown', async () => {
  const { start, layout } = await createGateway();
  for (const urls of [[SOCKET], [A, SOCKET, SOCKET], [`${A},${B}`], ['localhost:1/SECRET'], [''], URLS]) {
    const message = new RegExp(`^URL ${urls.length} (?!.*SECRET)`);
    await assert.rejects(start(...urls), { code: 'USAGE', message });
  }
  assert.ok(!existsSync(layout.status));
});
