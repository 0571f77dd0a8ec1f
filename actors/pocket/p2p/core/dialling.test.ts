import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { p2pConfigSchema } from '../config.ts';
import { connectionLimit, observerLimit } from './connection-limit.ts';
import { inDialOrder } from './dial-order.ts';
import { DialQueue, MAX_ACTIVE_DIALS, SLOT_MS } from './dial-queue.ts';

describe('the dial queue', () => {
  function fill(failures: readonly number[]) {
    const clock = new VirtualClock();
    const queue = new DialQueue(clock);
    const finish = new Map<number, () => void>();
    for (const [index, count] of failures.entries()) {
      queue.push(count, () => new Promise((resolve) => finish.set(index, resolve)));
    }
    return { clock, finish, started: () => [...finish.keys()] };
  }

  it('runs a few dials at a time, and starts new addresses before those that have failed', async () => {
    const { finish, started } = fill([0, 0, 0, 0, 3, 1, 0, 1]);
    assert.deepEqual(started(), [0, 1, 2, 3]);
    for (const index of [0, 1, 2]) finish.get(index)!();
    await turn();
    assert.deepEqual(started(), [0, 1, 2, 3, 6, 5, 7]);
  });

  it('does not wait for unresponsive addresses, and frees each slot once', async () => {
    const { clock, finish, started } = fill(new Array<number>(20).fill(0));
    while (clock.next() === SLOT_MS) clock.step();
    assert.equal(started().length, 2 * MAX_ACTIVE_DIALS);
    finish.get(0)!();
    await turn();
    assert.equal(started().length, 2 * MAX_ACTIVE_DIALS);
  });
});

it('the dial order gives each node a different target at every step, and each pair one early dial', () => {
  const all = Array.from({ length: 100 }, (_, index) => `/ip4/10.0.0.${index}/tcp/42069`);
  const others = (own: string): string[] => all.filter((address) => address !== own);
  const orders = new Map(all.map((own) => [own, inDialOrder(own, others(own), String)]));
  for (let step = 0; step < all.length - 1; step++) {
    assert.equal(new Set(all.map((own) => orders.get(own)![step])).size, all.length);
  }
  for (const [own, order] of orders) {
    for (const [step, peer] of order.entries()) assert.equal(step + orders.get(peer)!.indexOf(own), all.length - 2);
  }
});

it('the connection limit has room for a full mesh and the observers', () => {
  const config = p2pConfigSchema.parse({ key_file: 'unused' });
  assert.deepEqual(
    [4, 100, 224, 225, 1_000].map((validators) => connectionLimit(config, validators)),
    [256, 256, 256, 273, 1_048],
  );
  const small = { ...config, max_connections: 8 };
  assert.deepEqual([observerLimit(small), connectionLimit(small, 4), connectionLimit(small, 100)], [4, 8, 120]);
});
