import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../../../../runtime/virtual-clock.ts';
import { KnownTip } from './known-tip.ts';

test('the latest height is known as long as consensus goes on telling it', () => {
  const clock = new VirtualClock();
  const tip = new KnownTip(clock);
  assert.equal(tip.height, null);
  tip.heard(7n);
  assert.equal(tip.height, 7n);
  clock.moveTo(60_000);
  assert.equal(tip.height, null, 'word of later blocks may have been lost');
  tip.heard(8n);
  assert.equal(tip.height, 8n);
});

test('late word of consensus takes back no height that the database has shown', () => {
  const tip = new KnownTip(new VirtualClock());
  tip.heard(7n);
  tip.saw(9n);
  tip.heard(8n);
  assert.equal(tip.height, 9n);
});
