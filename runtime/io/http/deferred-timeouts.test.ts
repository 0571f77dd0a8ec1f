import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { DeferredTimeouts } from './deferred-timeouts.ts';

test('the last timeout of each socket begins at the sweep, and the earlier one ends at once', async (t) => {
  // Neither timer keeps the process alive.
  const alive = setInterval(() => undefined, 1_000);
  t.after(() => clearInterval(alive));
  const timeouts = new DeferredTimeouts();
  const [idle, streaming] = [new Socket().setTimeout(1), new Socket().setTimeout(1)];
  streaming.on('timeout', () => assert.fail('its timeout was lifted'));
  for (const socket of [idle, streaming]) timeouts.watch(socket);
  for (const timeoutMs of [5, 6]) {
    idle.setTimeout(60_000).setTimeout(timeoutMs);
    streaming.setTimeout(1).setTimeout(0);
    assert.equal(idle.timeout, 0);
    await once(idle, 'timeout');
    assert.deepEqual([idle.timeout, streaming.timeout], [timeoutMs, 0]);
  }
});
