import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import pino from 'pino';
import { RELAY_PARAMS } from '#chain/state/params.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { BalanceMonitor } from './balance-monitor.ts';
import { ChainView } from './chain-view.ts';
import { FeeBudget } from './fee-budget.ts';
import { NetworkDirectory, networkChangedError } from './network-directory.ts';

const log = pino({ level: 'silent' });
const settle = () => new Promise(setImmediate);

test('a claim is admitted only if the balance covers its proof and those of the open claims', async () => {
  const budget = new FeeBudget('claim', RELAY_PARAMS, async (address) => (address === 'poor' ? 1_500n : 5_999n));
  assert.match((await budget.admit('poor'))!, /1500 uPOKT does not cover the 2000/);
  budget.reserveProof('busy');
  budget.reservePending('busy');
  assert.equal(await budget.admit('busy'), null);
  assert.notEqual(await budget.admit('busy'), null);
});

test('a low balance is reported until the key is funded', async () => {
  const clock = new VirtualClock(0);
  let balance = 199_999;
  const api = { call: (async () => ({ coins: [{ amount: String(balance) }] })) as never };
  const chain = { params: RELAY_PARAMS };
  const monitor = new BalanceMonitor({ kind: 'claim', addresses: ['aa'], api, chain, clock, log });
  await monitor.start();
  assert.deepEqual([...monitor.lowKeys], ['aa']);
  balance++;
  clock.step();
  await settle();
  assert.deepEqual([...monitor.lowKeys], []);
});

test('the files of another network are set aside, and return with it', () => {
  const directory = temporaryDirectory();
  const logFile = join(directory, 'one.relays');
  const moveTo = (networkId: string): void => {
    assert.throws(() => new NetworkDirectory(directory).require(networkId), { code: 'NETWORK_CHANGED' });
    new NetworkDirectory(directory).require(networkId);
  };
  writeFileSync(logFile, 'old');
  new NetworkDirectory(directory).require('../old');
  moveTo('new');
  assert.deepEqual(readdirSync(directory).sort(), ['network.json', 'other-networks']);
  writeFileSync(logFile, 'new');
  moveTo('../old');
  assert.equal(readFileSync(logFile, 'utf8'), 'old');
  moveTo('new');
  assert.equal(readFileSync(logFile, 'utf8'), 'new');
});

test('after a recorded change, the next start sets the old files aside before it has asked the node', () => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'one.relays'), 'old');
  const running = new NetworkDirectory(directory);
  running.require('old');
  const error = networkChangedError('old', 'new');
  assert.equal(running.recordChange(error), error);
  const restarted = new NetworkDirectory(directory);
  assert.deepEqual(readdirSync(directory).sort(), ['network.json', 'other-networks']);
  restarted.require('new');
});

test("a view notices that its node's network has changed, but not that a node is behind", async () => {
  const changes = async (...healths: { height: number; network_id: string }[]): Promise<number> => {
    const clock = new VirtualClock(0);
    let count = 0;
    const call = async ({ path }: { path: string }) =>
      path === '/v1/health' ? { block_time: '2026-01-01', ...healths[0] } : [];
    new ChainView({ api: { call: call as never }, clock, log, onNetworkChanged: () => count++ }).start();
    for (; healths.length > 0; healths.shift()) {
      clock.step();
      await settle();
    }
    return count;
  };
  assert.equal(await changes({ height: 9, network_id: 'a' }, { height: 9, network_id: 'b' }), 1);
  assert.equal(await changes({ height: 9, network_id: 'a' }, { height: 8, network_id: 'a' }), 0);
});
