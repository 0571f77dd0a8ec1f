import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '#runtime/clock.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { clockWithDelays, startNode, until, untilValidators } from '../../testing/network.ts';
import { Redialler } from './redialler.ts';

test('only the first peer that returns after an outage causes a round of dials', () => {
  const clock = new VirtualClock(0);
  let rounds = 0;
  const redialler = new Redialler(clock, () => rounds++);
  const report = (afterMs: number, validators: number, peers: number): void => {
    clock.after(afterMs, () => redialler.onPeersChanged(validators, peers));
    while (clock.step());
  };
  for (const count of [1, 2, 3]) report(100, count, count);
  assert.equal(rounds, 0, 'while the mesh forms');
  report(60_000, 0, 0);
  assert.equal(rounds, 0, 'when peers leave');
  report(3_600_000, 0, 1);
  assert.equal(rounds, 1, 'for the first peer of any kind');
  for (let time = 0; time < 50; time++) report(100, time % 2, 1);
  assert.equal(rounds, 1, 'for a flapping peer');
  report(60_000, 2, 2);
  assert.equal(rounds, 2, 'at the end of a partition');
});

test('a validator that waits out a long backoff is dialled when another one returns', async (t) => {
  // Every backoff after the first few lasts longer than this test, and the node has been alone for an hour.
  let outageMs = 0;
  const clock = {
    ...clockWithDelays((delayMs) => (delayMs > 1_000 && delayMs <= 2_000 ? 3_600_000 : delayMs)),
    monotonicMs: () => systemClock.monotonicMs() + outageMs,
  };
  const port = await findFreePort();
  const node = await startNode(t, { index: 0, discover: false, peers: [`/ip4/127.0.0.1/tcp/${port}`], clock });
  await until(async () => (await node.metric('potoroo_p2p_dials_total', { outcome: 'failed' })) >= 4, 'the backoff');
  outageMs = 3_600_000;
  await startNode(t, { index: 1, discover: false, port });
  await startNode(t, { index: 2, discover: false, peers: [node.address] });
  await untilValidators(2, node);
});
