import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../clock.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { Context } from './actor.ts';
import { openResources } from './resources.ts';

/** The parts of a context that are used here. */
const contextOf = (fail: (error: unknown) => void) => ({ fail, clock: systemClock }) as Context<Protocol, object>;

const unexpected = (error: unknown): void => assert.fail(String(error));

test('an optional actor that cannot open a resource crashes after the node is up; a required one fails the start', async () => {
  const busy = new Error('the port is busy');
  let isReady = false;
  const died = new Promise((resolve, reject) => {
    const fail = (error: unknown): void => (isReady ? resolve(error) : reject(new Error('it was not ready yet')));
    const missed = openResources(contextOf(fail), true, () => Promise.reject(busy));
    void missed.ready().then(() => {
      isReady = true;
    });
  });
  assert.equal(await died, busy);
  const needed = openResources(contextOf(unexpected), false, () => Promise.reject(busy));
  await assert.rejects(needed.ready(), busy);
  await needed.stop();
});

test('a resource that is stopped immediately is not opened', async () => {
  const one = openResources(contextOf(unexpected), true, () => assert.fail('it was opened'));
  await one.ready();
  await one.stop();
  await new Promise((resolve) => systemClock.after(1, () => resolve(null)));
});

test('early requests wait for the resource, which is opened once and closed once', async () => {
  const calls: string[] = [];
  const open = async () => {
    calls.push('open');
    return { stop: async () => void calls.push('stop') };
  };
  const one = openResources(contextOf(unexpected), true, open);
  const early = one.opened();
  await one.ready();
  assert.equal(await early, await one.opened());
  await one.stop();
  assert.deepEqual(calls, ['open', 'stop']);
});
