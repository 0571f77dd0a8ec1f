import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SparseMerkleTrie, TrieKernel } from './trie.ts';

const entriesOf = (count: number, value: number) =>
  Array.from({ length: count }, (_, index) => ({ key: Buffer.from(`key ${index}`), value: Uint8Array.of(value) }));

test('an image gives the same trie in another build, whatever its kernel does between the parts', async () => {
  for (const count of [0, 1, 2, 9_000]) {
    const trie = SparseMerkleTrie.empty(new TrieKernel()).advance(entriesOf(count, 1));
    const parts = Array.from(trie.image(), (part) => {
      const copy = part.slice();
      trie.update(entriesOf(50, 2)).release();
      return copy;
    });
    const kernel = new TrieKernel({}, { build: 'plain' });
    const copy = await SparseMerkleTrie.fromImage(parts, kernel);
    assert.deepEqual([copy.size, copy.root], [count, trie.root]);
    for (const { key } of entriesOf(20, 0)) assert.deepEqual(copy.prove(key), trie.prove(key));
    const changes = entriesOf(300, 3).flatMap(({ key, value }) => [
      { key, value: null },
      { key: key.subarray(1), value },
    ]);
    const changed = copy.advance(changes);
    assert.deepEqual(changed.root, trie.advance(changes).root);
    changed.release();
    assert.equal(kernel.usage.leaves + kernel.usage.branches, 0);
  }
});

test('an image that is no trie, or does not fit, is refused and leaves no nodes', async () => {
  const [image] = SparseMerkleTrie.empty(new TrieKernel()).advance(entriesOf(5_000, 1)).image();
  const [leaf, root] = [image!.subarray(0, 97), image!.subarray(-39)];
  const kernel = new TrieKernel();
  const invalid = [[image!.subarray(0, -1)], [image!, leaf], [leaf, root], [image!, leaf, root], Array(600).fill(leaf)];
  for (const parts of invalid) {
    await assert.rejects(SparseMerkleTrie.fromImage(parts, kernel), { code: 'TRIE_IMAGE_INVALID' });
    assert.equal(kernel.usage.leaves + kernel.usage.branches, 0);
  }
  const small = new TrieKernel({}, { maxBytes: 2 ** 21 });
  await assert.rejects(SparseMerkleTrie.fromImage([image!], small), { code: 'TRIE_MEMORY_FULL' });
});
