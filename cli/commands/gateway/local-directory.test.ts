import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { readLocalServicers } from '#actors/pocket/gateway/io/local-servicers.ts';
import { listOwnUrls } from '#actors/pocket/gateway/own-urls/core/url-list.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { localnetLayout } from '#local-network/files.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { MAX_BACKENDS, parseServices } from '#local-network/setup/backend-urls.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { editConfig, setConfig } from '#test/support/edit-config.ts';
import { requireNoGateway } from '../../client/local-target.ts';
import { listOutdatedEntries, parseAllowedMethods, writeAllowedMethods } from './allowed-methods.ts';
import { prepareDirectory } from './local-directory.ts';
import { formatUnusedFiles } from './unused-files.ts';

const URLS = Array.from({ length: MAX_BACKENDS + 1 }, (_, index) => `http://127.0.0.1:${index + 1}/SECRET`);
const [A, B, C] = URLS as [string, string, string];
const SOCKET = 'ws://127.0.0.1:99/SECRET';

/** `start` prepares the directory, and returns the backends that the gateway would use. Only the first has a port. */
async function createGateway() {
  const layout = localnetLayout(temporaryDirectory());
  const home = homeLayout(layout.home(1));
  const notes: string[] = [];
  const ports = await chooseAdditionalPorts([], 1);
  const start = async (...urls: string[]) => {
    const given = urls.length === 0 ? undefined : parseServices({ '0021': urls })['0021'];
    await prepareDirectory(layout, { backends: given, port: ports.pop(), note: (text) => notes.push(text) });
    const { gateway, servicer } = loadConfig(home.home);
    const { service, servicers } = readLocalServicers(home.localServicers).own!;
    const backends = listOwnUrls(service, servicers, servicer.services).flatMap((one) =>
      one.isSocket ? [] : one.backend,
    );
    const isTracked = gateway.services['0021']?.track_chain ?? true;
    return { gateway, servicers, backends, urls: backends.map(({ url }) => url), isTracked };
  };
  return { layout, home, notes, start };
}

test('each URL of a local gateway has exactly one servicer, and only several URLs are tracked', async () => {
  const { start } = await createGateway();
  for (const given of [[A], [B, A], URLS.slice(0, MAX_BACKENDS), [C, A, B], [B]]) {
    for (const { urls, isTracked } of [await start(...given), await start()]) {
      assert.deepEqual([urls, isTracked], [given, given.length > 1]);
    }
  }
});

test('the spare servicers that an earlier release has denied are free for new URLs, and a denied URL stays so', async () => {
  const { start, home, layout } = await createGateway();
  await start(A);
  const [first, ...spare] = Array.from({ length: MAX_BACKENDS }, (_, index) => index.toString(16).repeat(40));
  const servicers = [first, ...spare].map((address) => ({ address }));
  writeFileSync(layout.status, JSON.stringify({ local_gateway: true, relays: { servicers } }));
  rmSync(home.localServicers);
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
  const { start, home } = await createGateway();
  await start(A);
  const [port] = await chooseAdditionalPorts([], 1);
  setConfig(home, { gateway: { port } });
  assert.equal((await start()).gateway.port, port);
  const other = createServer().listen(port, '127.0.0.1');
  t.after(() => other.close());
  await once(other, 'listening');
  await assert.rejects(start(), { code: 'PORT_BUSY' });
});

test('a URL that would not be used is refused before anything is created, and is not shown', async () => {
  const { start, layout } = await createGateway();
  for (const urls of [[SOCKET], [A, SOCKET, SOCKET], [`${A},${B}`], ['localhost:1/SECRET'], [''], URLS]) {
    const message = new RegExp(`^URL ${urls.length} (?!.*SECRET)`);
    await assert.rejects(start(...urls), { code: 'USAGE', message });
  }
  assert.ok(!existsSync(layout.home(1)));
});

test('a gateway and a local network refuse the directory of the other', async () => {
  const [gateway, network] = [await createGateway(), await createGateway()];
  await gateway.start(A);
  assert.throws(() => requireNoGateway(gateway.layout.directory), { code: 'LOCALNET_MISMATCH' });
  writeFileSync(network.layout.status, '{"version":1,"validators":4}');
  await assert.rejects(network.start(A), { code: 'LOCALNET_MISMATCH' });
  assert.ok(!existsSync(network.home.home));
});

test('the files of an earlier private chain are named, and no others', async () => {
  const { start, layout, home } = await createGateway();
  await start(A);
  assert.deepEqual(formatUnusedFiles(layout), []);
  for (const directory of [layout.accounts, home.signer, home.usage]) mkdirSync(directory);
  assert.match(formatUnusedFiles(layout)[0]!, /: accounts node-1\/signer$/);
});

test('restricted methods stay allowed only for the URLs that they were allowed for', async () => {
  const { start, home } = await createGateway();
  const outdatedBy = (...urls: string[]) =>
    listOutdatedEntries(home.home, '0021', parseServices({ '0021': urls })['0021']!);
  assert.deepEqual(outdatedBy(A), []);
  await start(A, B);
  const entries = parseAllowedMethods('eth_sendTransaction,anvil_*,eth_call,DELETE,/api/pull');
  assert.deepEqual(entries, ['eth_sendTransaction', 'anvil_*', 'DELETE', '/api/pull']);
  writeAllowedMethods(home.home, '0021', entries);
  assert.deepEqual([outdatedBy(B, A), outdatedBy(A)], [[], []]);
  assert.deepEqual([outdatedBy(C), outdatedBy(A, B, C), outdatedBy(A, SOCKET)], [entries, entries, entries]);
  setConfig(home, { gateway: { services: { '0021': { allowed_methods: ['my_method'] } } } });
  assert.throws(() => outdatedBy(C), /names only my_method/);
});
