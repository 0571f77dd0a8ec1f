/** The kernel refuses the owner's writes beyond a size, as it would on a full disk. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { newFile, spawnLists } from './library.ts';
import { startOwner } from './owner.ts';

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];

it('a full disk rejects calls with its cause, and loses no resolved call', async (t) => {
  const file = newFile(t);
  await using owner = startOwner(file, 256 << 10);
  assert.equal(await owner.ask({ do: 'open' }), undefined);
  const messages: string[] = [];
  const fill = async (key: string): Promise<string[]> => {
    const resolved: string[] = [];
    for (let number = 0; ; number++) {
      const item = `${number}`.padEnd(500);
      const failure = await owner.ask({ do: 'add', key, item });
      if (failure === undefined) resolved.push(item);
      else assert.equal(failure.saved, false, failure.message);
      if (failure) messages.push(failure.message);
      if (failure?.code === 'ACTOR_DOWN') return resolved;
    }
  };
  const resolved = await Promise.all(KEYS.map(fill));
  await owner.kill();

  assert.ok(resolved.flat().length > 0);
  // Between these, a call on the other thread may only learn that the pool has stopped.
  for (const message of [messages[0]!, messages.at(-1)!]) assert.match(message, /Cannot write .*\.db: .* free space/);
  await using lists = await spawnLists(file);
  assert.deepEqual(await Promise.all(KEYS.map((key) => lists.for(key).read())), resolved);
  await lists.for('a').add('there is room again');
});

it('a disk that is full at the start fails the start, and leaves the file intact', async (t) => {
  const file = newFile(t);
  {
    await using lists = await spawnLists(file);
    await lists.for('a').add(1);
  }
  await using owner = startOwner(file, 512);
  const failure = await owner.ask({ do: 'open' });
  assert.equal(failure?.code, 'STORE_FAILED');
  assert.match(failure.message, /Cannot open .*\.db: .* free space/);
  await using lists = await spawnLists(file);
  assert.deepEqual(await lists.for('a').read(), [1]);
});
