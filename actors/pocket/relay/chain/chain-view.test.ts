// @own-process: it measures the memory of the process.
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import pino from 'pino';
import { RELAY_PARAMS } from '#chain/state/params.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { ChainView } from './chain-view.ts';

const BLOCK_MS = 250;
const log = pino({ level: 'silent' });

it('misses almost no fast blocks after startup or after a node outage', async () => {
  const clock = new VirtualClock(3_600_000);
  const seen: bigint[] = [];
  let isAway = false;
  const height = () => Math.floor(clock.monotonicMs() / BLOCK_MS);
  const health = () => ({ network_id: 'test', height: height(), block_time: new Date(clock.now()).toISOString() });
  const call = async ({ path }: { path: string }) => {
    if (isAway) throw new Error('away');
    return path === '/v1/health'
      ? health()
      : [...RELAY_PARAMS].map(([parameter_name, parameter_value]) => ({ parameter_name, parameter_value }));
  };
  const view = new ChainView({ api: { call: call as never }, clock, log, onHeight: (at) => seen.push(at) });
  const step = async () => {
    clock.step();
    await new Promise(setImmediate);
  };
  const seeFive = async () => {
    seen.length = 0;
    while (seen.length < 5) await step();
    assert.ok(seen.at(-1)! - seen[0]! <= 5n, `saw ${seen}`);
  };
  view.start();
  await seeFive();
  isAway = true;
  for (let i = 0; i < 60; i++) await step();
  isAway = false;
  await seeFive();
  view.stop();
});

it('ignores the height of a node that is behind, but follows a rollback', async () => {
  const clock = new VirtualClock(0);
  const seen: bigint[] = [];
  const tips = [50, 20, 51, 40, 41].map((height) => ({ height, block_time: `20${height === 20 ? 20 : 30}-01-01` }));
  for (const tip of tips.slice(3)) tip.block_time = '2031-01-01';
  const call = async ({ path }: { path: string }) =>
    path === '/v1/health' ? { network_id: 'test', ...tips.shift() } : [];
  new ChainView({ api: { call: call as never }, clock, log, onHeight: (at) => seen.push(at) }).start();
  do await new Promise(setImmediate);
  while (tips.length > 0 && clock.step());
  assert.deepEqual(seen, [50n, 51n, 40n, 41n]);
});

it('retains no state for a wait that has timed out', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage: () => void = runInNewContext('gc');
  const clock = new VirtualClock(0);
  const view = new ChainView({ api: { call: async () => assert.fail() }, clock, log });
  const heapAfterWaits = async (count: number): Promise<number> => {
    for (let i = 0; i < count; i++) {
      const waiting = view.reached(2n ** 62n, 1);
      clock.step();
      await waiting;
    }
    await new Promise(setImmediate);
    collectGarbage();
    return process.memoryUsage().heapUsed;
  };
  const before = await heapAfterWaits(1_000);
  const bytesPerWait = ((await heapAfterWaits(20_000)) - before) / 20_000;
  view.stop();
  assert.ok(bytesPerWait < 100, `${bytesPerWait} bytes per wait`);
});
