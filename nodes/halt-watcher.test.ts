import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { scheduleOf } from '#chain/activation/activation.ts';
import { type NodeConfigInput, nodeConfigSchema } from '#config/schema.ts';
import type { Envelope } from '#runtime/actor/actor.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { HaltWatcher } from './halt-watcher.ts';

function watch(config: NodeConfigInput = {}) {
  const clock = new VirtualClock();
  const chain = { height: 1n, isDown: false, reports: 0 };
  const schedule = scheduleOf({ hasRelays: false, params: new Map() }, nodeConfigSchema.parse(config));
  const watcher = new HaltWatcher(schedule, () => chain.reports++);
  const ask = async () => (chain.isDown ? assert.fail('down') : { height: chain.height, params: [] });
  const context = { clock, log: pino({ level: 'silent' }), metrics: new Registry(), peer: () => ({ ask }) };
  watcher.started(context as unknown as Parameters<HaltWatcher['started']>[0]);
  watcher.rebound('persistence');
  /** Fires the next timer. Returns false if there is none. */
  const step = async (): Promise<boolean> => {
    const hasFired = clock.step();
    await turn();
    return hasFired;
  };
  return { watcher, chain, step };
}

test('without a last block ahead, the parameters are read only after an event, until that succeeds', async () => {
  const { watcher, chain, step } = watch();
  assert.deepEqual([await step(), await step(), chain.reports], [true, false, 1]);
  chain.isDown = true;
  await watcher.on.persistence!.paramsChanged!({} as never, {} as Envelope);
  await step();
  chain.isDown = false;
  assert.deepEqual([await step(), await step(), chain.reports], [true, false, 2]);
});

test('the halt height is noticed without an event, and no later event postpones the halt', async () => {
  const { watcher, chain, step } = watch({ halt_height: 5 });
  await step();
  chain.height = 5n;
  await step();
  watcher.rebound('persistence');
  await step();
  assert.equal((await watcher.halted).code, 'HALT_HEIGHT_REACHED');
});
