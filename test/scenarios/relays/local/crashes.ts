/** The gateway's actor is killed while clients write through two URLs. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { callOf } from '#actors/pocket/gateway/testing/three-servicers.ts';
import { AdminClient } from '#nodes/admin.ts';
import { potorooJson, until } from '#test/support/command.ts';
import { postJson } from '#test/support/http.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import type { LocalGateway } from './local-gateway.ts';
import { startProvider } from './provider.ts';

const CLIENTS = 8;
const KILLS = 3;
const WRITES_BETWEEN_KILLS = 40;
const RECONNECT_MS = 20;

/** No write may reach a URL twice. */
export async function checkActorCrashes(fixture: Fixture, { node, nodeUrl, start }: LocalGateway): Promise<void> {
  await node.end('SIGKILL');
  await node.start();
  const providers = [await startProvider(fixture, nodeUrl, '/'), await startProvider(fixture, nodeUrl, '/')];
  const { command, url } = await start(`potoroo gateway local ${providers.map(({ origin }) => origin).join(' ')}`);
  const directory = join(fixture.directory, 'local-gateway');
  let [sent, answered, isOver] = [0, 0, false];
  const write = async (_: unknown, client: number): Promise<void> => {
    while (!isOver) {
      const call = callOf('eth_sendRawTransaction', [`0x${(++sent).toString(16).padStart(8, '0')}`]);
      const status = await postJson(url, call, { 'relay-client': String(client) })
        .then((response) => response.text().then(() => response.status))
        .catch(() => sleep(RECONNECT_MS));
      if (status === 200) answered++;
    }
  };
  const clients = Array.from({ length: CLIENTS }, write);
  const awaitWrites = (target = answered + WRITES_BETWEEN_KILLS) => until('more writes', () => answered >= target);
  try {
    for (let i = 0; i < KILLS; i++) {
      await awaitWrites();
      await potorooJson('actor', 'kill', 'gateway', '--wait', '--dir', directory);
    }
    await awaitWrites();
  } finally {
    isOver = true;
    await Promise.all(clients);
  }
  const actors = await new AdminClient(join(directory, 'node-1')).status();
  assert.deepEqual(Object.fromEntries(actors.map(({ name, restarts }) => [name, restarts])), {
    gateway: KILLS,
    telemetry: 0,
  });
  const writes = providers.flatMap(({ requests }) =>
    requests.filter((body) => body.includes('eth_sendRawTransaction')),
  );
  const transactions = writes.map((body) => JSON.parse(body).params[0]);
  assert.ok(transactions.length >= answered);
  assert.equal(new Set(transactions).size, transactions.length);
  assert.equal(await command.end(), 0);
}
