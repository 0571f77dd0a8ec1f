import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '#test/support/command.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';

test('only the first calls of an outage wait for the node before they use the fallback URL', async (t) => {
  const world = await RelayWorld.start(t);
  let [isDown, lookups] = [true, 0];
  const node_url = await world.backend(async (request, response) => {
    const { url = '', method = 'GET' } = request;
    if (url.includes('get_session')) lookups++;
    if (isDown) return void response.destroy();
    const body = method === 'GET' ? null : Buffer.concat(await request.toArray());
    const answer = await fetch(world.node.url + url, { method, body });
    response.writeHead(answer.status, { 'content-type': 'application/json' }).end(await answer.text());
  });
  await world.servicer(1, await world.backend((_request, response) => response.end('servicer')));
  const fallback_url = await world.backend((_request, response) => response.end('fallback'));
  const gateway = await world.gateway({ node_url, services: { '0021': { fallback_url } } });
  const read = async (): Promise<string> => (await fetch(`${gateway}/v1/0021`)).text();

  assert.equal(await read(), 'fallback');
  lookups = 0;
  for (let i = 0; i < 5; i++) assert.equal(await read(), 'fallback');
  assert.ok(lookups <= 6, `a call that waits repeats its lookup: there were ${lookups}`);
  isDown = false;
  await until('a relay', async () => (await read()) === 'servicer');
});
