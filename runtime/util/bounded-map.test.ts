import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from '../testing/fast-check.ts';
import { BoundedMap } from './bounded-map.ts';

it('evicts the same entries as a Map that deletes its first key', async () => {
  const operation = fc.constantFrom('set', 'set', 'set', 'setNewest', 'setNewest', 'delete', 'clear');
  const steps = fc.array(fc.tuple(operation, fc.nat(9)), { size: 'large' });
  const property = fc.property(fc.nat(4), steps, (maxSize, all) => {
    const [map, model] = [new BoundedMap<number, number>(maxSize), new Map<number, number>()];
    for (const [value, [name, key]] of all.entries()) {
      map[name](key, value);
      if (name === 'clear') model.clear();
      if (name === 'delete' || name === 'setNewest') model.delete(key);
      if (name.startsWith('set') && model.set(key, value).size > maxSize) model.delete([...model.keys()][0]!);
      assert.deepEqual([...map], [...model]);
    }
  });
  await fc.assert(property, { seed: 1 });
});
