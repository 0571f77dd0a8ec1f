import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { cached, digestOf } from './cache.ts';

test('an entry is built once, and again only after a build that failed', (t) => {
  t.mock.method(console, 'log', () => undefined);
  const cache = temporaryDirectory();
  const fail = (directory: string): never => {
    writeFileSync(join(directory, 'half'), '');
    throw new Error('interrupted');
  };
  assert.throws(() => cached('peer', fail, cache), /interrupted/);
  cached('peer', (directory) => writeFileSync(join(directory, 'whole'), ''), cache);
  assert.deepEqual(readdirSync(cached('peer', fail, cache)).sort(), ['.complete', 'whole']);
});

test('a digest depends on the sources, and not on the checkout', () => {
  const digestWith = (name: string, text: string): string => {
    const checkout = temporaryDirectory();
    mkdirSync(join(checkout, 'src'));
    writeFileSync(join(checkout, 'src', name), text);
    return digestOf(checkout);
  };
  assert.equal(digestWith('a', '1'), digestWith('a', '1'));
  assert.notEqual(digestWith('a', '1'), digestWith('a', '2'));
  assert.notEqual(digestWith('a', '1'), digestWith('b', '1'));
});
