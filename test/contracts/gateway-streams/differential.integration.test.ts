import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { LIMIT_MS } from '#test/support/command.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { httpScripts, playHttp } from './http-script.ts';
import { ScriptedBackend } from './scripted-backend.ts';
import { playRefusal, playSocket, refusalScripts, socketScripts } from './socket-script.ts';

/** Each generated script runs directly against a backend, and through a gateway. Both ends must see the same. */

const RUNS = Number(process.env.RUNS ?? 1);

const backend = new ScriptedBackend();
const ALL_HTTP_METHODS = { allowed_methods: ['*', '/*', 'DELETE', 'PATCH', 'PUT'] };
const gateways = { servicers: '', 'the fallback URL': '', 'gateway local': '' };
let world: RelayWorld;

before(async () => {
  world = await RelayWorld.start();
  const { url } = await backend.start(world);
  const services = { '0021': { url, timeout_ms: LIMIT_MS, ...ALL_HTTP_METHODS } };
  for (const number of [1, 2, 3]) await world.servicer(number, url, { services });
  const timeouts = { timeout_ms: LIMIT_MS, try_timeout_ms: LIMIT_MS };
  const withoutServicers = { '0021': { ...ALL_HTTP_METHODS, fallback_url: url, allowed_servicers: ['0'.repeat(40)] } };
  gateways.servicers = await world.gateway({ ...timeouts, services: { '0021': ALL_HTTP_METHODS } });
  gateways['the fallback URL'] = await world.gateway({ ...timeouts, services: withoutServicers });
  const local = await world.localGateway([services['0021']], {
    ...timeouts,
    services: { '0021': { ...ALL_HTTP_METHODS, track_chain: false } },
  });
  gateways['gateway local'] = local.url;
});
after(() => world.stop());

async function compare<Script>(
  scripts: fc.Arbitrary<Script>,
  play: (script: Script, backend: ScriptedBackend, url: string) => Promise<unknown>,
  count: number,
  through: keyof typeof gateways = 'servicers',
): Promise<void> {
  for (const script of await fc.sample(fc.noBias(scripts), { numRuns: count * RUNS })) {
    test(`through ${through}: ${JSON.stringify(script)}`, { timeout: LIMIT_MS }, async () => {
      const direct = await play(script, backend, backend.url);
      assert.deepEqual(await play(script, backend, `${gateways[through]}/v1/0021`), direct);
    });
  }
}

describe('what works directly works through a gateway', { concurrency: 16 }, async () => {
  await compare(socketScripts, playSocket, 40);
  await compare(refusalScripts, playRefusal, 8);
  await compare(httpScripts, playHttp, 60);
  await compare(httpScripts, playHttp, 16, 'the fallback URL');
  await compare(socketScripts, playSocket, 40, 'gateway local');
  await compare(refusalScripts, playRefusal, 8, 'gateway local');
  await compare(httpScripts, playHttp, 60, 'gateway local');
});
