import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { PARAMS_HEADER } from '#api/routes/route.ts';
import { systemClock } from '#runtime/clock.ts';
import { NodePosition } from './node-position.ts';

test('responses name the latest block that changed a parameter', () => {
  const position = new NodePosition('test', new SharedTip(), systemClock, async () => false);
  const named = [false, true, false, true].map((hasChanged, index) => {
    position.onCommit(BigInt(index + 1), hasChanged);
    return position.headers()[PARAMS_HEADER];
  });
  assert.deepEqual(named, [undefined, '2', '2', '4']);
  position.clear();
  assert.equal(position.headers()[PARAMS_HEADER], undefined);
});
