import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ThreeServicers } from '#actors/pocket/gateway/testing/three-servicers.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { fetchSession } from '#actors/pocket/relay/chain/session-api.ts';
import { systemClock } from '#runtime/clock.ts';
import { GatewayClient } from './gateway-client.ts';

const API_KEY = 'k'.repeat(16);
const REQUEST = { path: '/', body: '{"jsonrpc":"2.0","id":1,"method":"eth_blockNumber"}' };

test('only a provable record is an answer, and only a failure of the servicer counts against it', async (t) => {
  const three = await ThreeServicers.start(t);
  const { world } = three;
  const { application } = world;
  const api = new NodeApi({ url: world.node.url, address_file: '' });
  world.defer(() => api.close());
  const session = await fetchSession(api, application, '0021', undefined);
  const ask = async (url: string, position: number, asked = session) => {
    const client = new GatewayClient({ application, url, api_key: API_KEY }, systemClock);
    const target = { session: asked, service: '0021', servicer: session.servicers[position]! };
    return client.ask(target, REQUEST, 60_000).finally(() => client.close());
  };
  const unknown = (reason: string) => ({ kind: 'unknown', reason });
  const gateway = await world.gateway({ applications: [{ address: application, api_keys: [API_KEY] }] });

  const reply = await ask(gateway, 0);
  assert.ok(reply.kind === 'answered');
  assert.equal(JSON.parse(reply.text).result, '0x3e7');
  assert.deepEqual(
    three.received.map(({ backend, request }) => [backend, request.headers['relay-servicer']]),
    [[0, undefined]],
  );
  const earlier = await fetchSession(api, application, '0021', 15n);
  assert.deepEqual(await ask(gateway, 0, earlier), unknown('the gateway is in another session'));

  three.reset(({ response }) => response.destroy());
  assert.deepEqual(await ask(gateway, 1), { kind: 'unanswered' }, 'its backend fails');
  three.reset();
  await three.servicers[2]!.stop();
  assert.deepEqual(await ask(gateway, 2), { kind: 'unanswered' }, 'it is down');

  const limited = await world.gateway({
    applications: [{ address: application, api_keys: [API_KEY], requests_per_s: 0.0001, burst: 1 }],
    services: { '0021': { denied_servicers: [three.addresses[1]!] } },
  });
  assert.deepEqual(await ask(limited, 1), unknown('GATEWAY_SERVICER_UNKNOWN'));
  assert.deepEqual(await ask(limited, 0), unknown('GATEWAY_RATE_EXCEEDED'));

  const rogue = (record?: Uint8Array) =>
    world.backend((_, response) =>
      response.writeHead(200, record && { 'relay-record': Buffer.from(record).toString('base64') }).end('{}'),
    );
  const forged = Uint8Array.from(reply.record);
  forged[20]! ^= 1;
  assert.deepEqual(await ask(await rogue(forged), 0), unknown('RELAY_RECORD_INVALID'));
  assert.deepEqual(await ask(await rogue(forged), 0, earlier), unknown('RELAY_RECORD_INVALID'), 'in any session');
  assert.deepEqual(await ask(await rogue(reply.record), 1), unknown('RELAY_RECORD_INVALID'), "another servicer's");
  assert.deepEqual(await ask(await rogue(), 0), unknown('status 200 without relay-record'));
});
