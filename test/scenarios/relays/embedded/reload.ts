import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatSamples } from '#cli/commands/localnet/display/relay-lines.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { fetchText } from '#test/support/http.ts';
import { LocalNetwork } from '#test/support/networks/local-network.ts';
import { type Fixture, startBackend } from '#test/support/relays/fixture.ts';
import type { RelayChain } from '../relay-chain.ts';

/** Longer than a node without requests may take to stop. */
const WRITE_MS = 4_000;

/**
 * `potoroo localnet` takes the network over, with a thread for each actor, and shows the fisherman's samples. Relays
 * follow a reload of their node, and are finished before it stops.
 */
export async function checkReload(fixture: Fixture, chain: RelayChain): Promise<void> {
  await chain.network.stop();
  const network = new LocalNetwork(chain.network.directory);
  fixture.defer(() => network.end());
  await network.allRunning();
  await network.until('the first answer', async () => (await network.relay()) === 200);
  const [home, pid] = [network.home(1), network.node(1).pid!];
  await network.until('the line of the fisherman', () => network.output.includes(formatSamples(home.home)));

  const held = new EventEmitter();
  const backendUrl = await startBackend(fixture, ({ url }, response) =>
    url === '/write' ? held.emit('write', response) : response.end('new backend'),
  );
  setConfig(home, {
    servicer: { services: { '0001': { url: backendUrl, timeout_ms: 60_000 } } },
    gateway: { services: { '0001': { denied_methods: ['/private'] } } },
  });
  process.kill(pid, 'SIGHUP');
  const url = `${readFileSync(home.gatewayAddress, 'utf8').trim()}/v1/0001`;
  await network.until('the new method list', async () => (await fetch(`${url}/private`)).status === 403);
  await network.until('the new backend', async () => (await fetchText(url)) === 'new backend');

  const write = fetch(`${url}/write`, { method: 'POST' });
  const response = (await once(held, 'write'))[0] as ServerResponse;
  process.kill(pid, 'SIGTERM');
  await sleep(WRITE_MS);
  response.end('written');
  assert.equal(await (await write).text(), 'written');
}
