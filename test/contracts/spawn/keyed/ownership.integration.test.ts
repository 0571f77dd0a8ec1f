/** One process owns a file, even after it has lost its POSIX locks. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { newFile, spawnLists } from './library.ts';
import { startOwner } from './owner.ts';

it('a second process is refused until the owner has ended, and does not touch its file', async (t) => {
  const file = newFile(t);
  await using owner = startOwner(file);
  await owner.ask({ do: 'open' });
  assert.equal(await owner.ask({ do: 'add', key: 'a', item: 1 }), undefined);
  // Any other process that now reads the database takes itself for its last user, and deletes the write-ahead log.
  for (const suffix of ['', '-wal', '-shm']) await owner.ask({ do: 'read', path: `${file}${suffix}` });
  await assert.rejects(spawnLists(file), { code: 'STORE_IN_USE' });
  assert.equal(await owner.ask({ do: 'add', key: 'a', item: 2 }), undefined);
  await owner.kill();
  await using lists = await spawnLists(file);
  assert.deepEqual(await lists.for('a').read(), [1, 2]);
});

for (const suffixes of [['-lock'], ['-lock', '', '-wal', '-shm']]) {
  it(`an owner that has read ${suffixes.length} of its files commits nothing once another has taken over`, async (t) => {
    const file = newFile(t);
    await using first = startOwner(file);
    await first.ask({ do: 'open' });
    const resolved: unknown[] = [];
    const add = async (item: string): Promise<string | undefined> => {
      const failure = await first.ask({ do: 'add', key: 'a', item });
      if (failure === undefined) resolved.push(item);
      else assert.equal(failure.saved, false, failure.message);
      return failure?.message;
    };
    assert.equal(await add('before'), undefined);
    for (const suffix of suffixes) await first.ask({ do: 'read', path: `${file}${suffix}` });
    assert.equal(await add('without the lock'), undefined);
    {
      await using second = await spawnLists(file);
      await second.for('a').add('second');
      resolved.push('second');
      assert.match((await add('beside the second')) ?? 'resolved', /in use by another/);
    }
    assert.match((await add('after the second')) ?? 'resolved', /in use by another/);
    await first.kill();
    await using lists = await spawnLists(file);
    assert.deepEqual(await lists.for('a').read(), resolved);
  });
}
