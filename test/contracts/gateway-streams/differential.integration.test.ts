import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import fc from 'fast-check';
import { LIMIT_MS } from '#test/support/command.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { httpScripts, playHttp } from './http-script.ts';
import { ScriptedBackend } from './scripted-backend.ts';
import { playRefusal, playSocket, refusalScripts, socketScripts } from './socket-script.ts';

/** Each generated script runs directly against a backend, and through a gateway. Both ends must see the same. */

const SEED = Number(process.env.SEED ?? 1);
const RUNS = Number(process.env.RUNS ?? 1);

const backend = new ScriptedBackend();
const gateways = { servicers: '', 'the fallback URL': '', 'gateway local': '' };
let world: RelayWorld;

before(async () => {
  world = await RelayWorld.start();
  const { url } = await backend.start(world);
  const services = { '0021': { url, timeout_ms: LIMIT_MS } };
  for (const number of [1, 2, 3]) await world.servicer(number, url, { services });
  const timeouts = { timeout_ms: LIMIT_MS, try_timeout_ms: LIMIT_MS };
  const withoutServicers = { '0021': { fallback_url: url, allowed_servicers: ['0'.repeat(40)] } };
  gateways.servicers = await world.gateway(timeouts);
  gateways['the fallback URL'] = await world.gateway({ ...timeouts, services: withoutServicers });
  const local = await world.localGateway([services['0021']], {
    ...timeouts,
    services: { '0021': { track_chain: false } },
  });
  gateways['gateway local'] = local.url;
});
after(() => world.stop());

function compare<Script>(
  scripts: fc.Arbitrary<Script>,
  play: (script: Script, backend: ScriptedBackend, url: string) => Promise<unknown>,
  count: number,
  through: keyof typeof gateways = 'servicers',
): void {
  for (const script of fc.sample(scripts, { seed: SEED, numRuns: count * RUNS, unbiased: true })) {
    test(`through ${through}: ${JSON.stringify(script)}`, { timeout: LIMIT_MS }, async () => {
      const direct = await play(script, backend, backend.url);
      assert.deepEqual(await play(script, backend, `${gateways[through]}/v1/0021`), direct);
    });
  }
}

describe('what works directly works through a gateway', { concurrency: 16 }, () => {
  compare(socketScripts, playSocket, 40);
  compare(refusalScripts, playRefusal, 8);
  compare(httpScripts, playHttp, 60);
  compare(httpScripts, playHttp, 16, 'the fallback URL');
  compare(socketScripts, playSocket, 40, 'gateway local');
  compare(refusalScripts, playRefusal, 8, 'gateway local');
  compare(httpScripts, playHttp, 60, 'gateway local');
});
