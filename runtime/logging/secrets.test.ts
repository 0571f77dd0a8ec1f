import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shownValue, withoutPassword } from './secrets.ts';

test('a database URL is shown without its password and stays useful', () => {
  const cases = [
    ['postgresql://me:secret@db:5432/chain', 'postgresql://me@db:5432/chain'],
    ['postgres://me:se@cret@db/chain', 'postgres://me@db/chain'],
    ['POSTGRES://me:secret@db/chain?sslmode=require', 'postgres://me@db/chain?sslmode=require'],
    [
      'postgresql://db/chain?user=me&password=secret&connect_timeout=3',
      'postgresql://db/chain?user=me&connect_timeout=3',
    ],
    ['postgresql://db/chain?PassWord=secret', 'postgresql://db/chain'],
    [
      'postgresql://potoroo@%2Ftmp%2Fa/potoroo?options=-csearch_path%3Dx',
      'postgresql://potoroo@%2Ftmp%2Fa/potoroo?options=-csearch_path%3Dx',
    ],
    ['postgresql://me:secret@/chain?host=/run/postgresql', 'postgresql://me@/chain?host=/run/postgresql'],
    ['postgresql://me:secret@one:5432,two:5433/chain', 'postgresql://me@one:5432,two:5433/chain'],
    ['postgresql://me@/chain', 'postgresql://me@/chain'],
    ['postgresql://me@db/chain', 'postgresql://me@db/chain'],
    ['http://127.0.0.1:50832', 'http://127.0.0.1:50832'],
    ['info', 'info'],
  ] as const;
  for (const [url, shown] of cases) assert.equal(withoutPassword(url), shown);
});

test('nothing is shown when the password cannot be identified', () => {
  for (const password of ['1/secret', '1#secret', '1?secret', 'a/secret', '1#sec@ret', 'a/se@cret,secret']) {
    for (const scheme of ['postgres://', 'PostgreSQL://']) {
      assert.equal(withoutPassword(`${scheme}me:${password}@db:5432/chain`), `${scheme}***`, password);
    }
  }
  assert.equal(withoutPassword('me:secret@db/chain'), '***');
  assert.equal(withoutPassword('host=db user=me password=secret'), '***');
});

test('a message quotes the values of known keys, and masks all other text', () => {
  assert.equal(shownValue('abc', true), '"abc"');
  assert.equal(shownValue('postgres://me:secret@db/chain', true), '"postgres://me@db/chain"');
  assert.equal(shownValue('secret', false), '"***"');
  assert.equal(shownValue({ port: 5, password: 'secret' }, false), '{"port":5,"password":"***"}');
  assert.equal(shownValue({ password: 'secret' }, true), '{"password":"***"}');
  assert.equal(shownValue(1, false), '1');
  assert.equal(shownValue(undefined, true), 'missing');
});
