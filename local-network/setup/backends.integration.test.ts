import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readLocalServicers } from '#actors/pocket/gateway/io/local-servicers.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { localnetLayout } from '../files.ts';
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
    const { gateway } = loadConfig(gatewayHome.home);
    const settings = gateway.services['0021'];
    const { spare } = readLocalServicers(gatewayHome.localServicers);
    const backends = listSeats(relays!, '0021')
      .filter(({ address }) => !spare['0021']!.includes(address))
      .map(({ node, name }) => {
        const { services } = loadConfig(layout.home(node)).servicer;
        return services[name] ?? services['0021']!;
      });
    return { urls: backends.map(({ url }) => url), isTracked: settings?.track_chain ?? true };
  };
  return { home: homeLayout(layout.home(1)), notes, start };
}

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
