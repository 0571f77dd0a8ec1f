import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type StagedBlock, StagingTree } from './staging.ts';

const hash = (number: number): Uint8Array => new Uint8Array(32).fill(number);

/** Only the fields that the tree reads. */
function block(number: number, parent: number, values: StagedBlock['changes']['values'] = []): StagedBlock {
  return {
    header: { height: 1n, parentHash: hash(parent) },
    hash: hash(number),
    body: new Uint8Array(),
    changes: { values },
  } as StagedBlock;
}

it('keeps the descendants of a committed block and drops the rest', () => {
  const tree = new StagingTree();
  for (const staged of [block(1, 0), block(2, 0), block(3, 1), block(4, 3), block(5, 2)]) tree.add(staged);
  const dropped = tree.settle(hash(1)).map((staged) => staged.hash[0]);
  assert.deepEqual(dropped.sort(), [1, 2, 5]);
  assert.deepEqual(
    tree.branch(hash(4)).map((staged) => staged.hash[0]),
    [4, 3],
  );
  assert.equal(tree.size, 2);
});

it('counts the records that a small block rewrites against the limit of bytes', () => {
  const tree = new StagingTree();
  const values = Array(100).fill({ tree: 'delegator', key: hash(0), value: new Uint8Array(1_000_000) });
  assert.deepEqual(
    [1, 2, 3].map((number) => tree.add(block(number, 0, values)).length),
    [0, 0, 1],
  );
});
