// @own-process: it changes the environment.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { testGenesis, testValidators } from '#chain/testing/fixtures.ts';
import { createHome } from '#config/home.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { preferredPorts, STANDARD_PORTS } from './home.ts';

const directory = temporaryDirectory();

test('a full node beside the validators of its genesis file gets the standard ports that no other node has', (t) => {
  const { env } = process;
  process.env = { ...env, POTOROO_HOME: join(directory, 'default') };
  t.after(() => Object.assign(process, { env }));
  const portsBeside = (port: number, more = {}) =>
    preferredPorts(join(directory, 'new'), { peers: [`/ip4/127.0.0.1/tcp/${port}`], hasDefaultPeers: true, ...more });
  assert.deepEqual(portsBeside(7_000), STANDARD_PORTS);
  assert.deepEqual(portsBeside(42_069), { rpc: 50_832, metrics: 9_100 });
  assert.deepEqual(portsBeside(7_000, { hasDefaultPeers: false }), {});
  assert.deepEqual(portsBeside(7_000, { ownAddress: '/ip4/127.0.0.1/tcp/7001' }), { p2p: 7_001 });
  createHome(join(directory, 'earlier'), { config: {}, genesis: testGenesis(testValidators(1)) });
  assert.deepEqual(portsBeside(7_000), {});
});
