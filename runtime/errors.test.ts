import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from './errors.ts';

test('instanceof recognizes the coded errors of another bundle, and still tells subclasses apart', async () => {
  const copy = await import(import.meta.resolve('./errors.ts?copy'));
  class Subclass extends CodedError {}
  const values = [new copy.CodedError('A', ''), new Subclass('A', ''), new Error(), null, 'text'];
  assert.deepEqual(
    values.filter((value) => value instanceof CodedError),
    values.slice(0, 2),
  );
  assert.deepEqual(
    values.filter((value) => value instanceof Subclass),
    [values[1]],
  );
});
