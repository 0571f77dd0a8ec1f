import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../../../runtime/clock.ts';
import { PARAMS_HEADER } from '../../api/routes/route.ts';
import { SharedTip } from '../../persistence/shared-tip.ts';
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
