import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MAX_CHILDREN } from './frames.ts';
import { levelTargets, planTree, treeEdges } from './plan.ts';
import { isTreeUsed } from './timing.ts';

const ID = new Uint8Array(32);
const addresses = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at).padStart(40, '0'));

describe('the tree plan', () => {
  it('has the published targets for 6 and 27 nodes', () => {
    const targets = (names: string, from: string): string[] =>
      levelTargets(names.length).map((offsets) =>
        offsets.map((offset) => names[(names.indexOf(from) + offset) % names.length]).join(''),
      );
    assert.deepEqual(targets('ABCDEF', 'A'), ['CE', 'BC']);
    assert.deepEqual(targets('ABCDEFGHIJKLMNOPQRSTUVWXYZ[', 'O'), ['XF', 'U[', 'SW']);
    const writes = Array.from({ length: 27 }, (_, at) => treeEdges(27).filter(([from]) => from === at).length);
    assert.deepEqual(writes, [6, 0, 0, 2, 0, 0, 2, 0, 0, 4, 0, 0, 2, 0, 0, 2, 0, 0, 4, 0, 0, 2, 0, 0, 2, 0, 0]);
  });

  it('gives every member one parent, within the limits on hops and children, for 2 to 1,000 nodes', () => {
    for (let size = 2; size <= 1_000; size++) {
      const hops = new Map([[0, 0]]);
      const children = new Array<number>(size).fill(0);
      for (const [parent, child] of treeEdges(size)) {
        assert.ok(hops.has(parent) && !hops.has(child));
        hops.set(child, hops.get(parent)! + 1);
        children[parent]!++;
      }
      const levels = levelTargets(size).length;
      assert.equal(hops.size, size);
      assert.ok(Math.max(...hops.values()) <= levels + 1, `hops at ${size}`);
      assert.ok(children[0]! <= 2 * levels && Math.max(...children) <= MAX_CHILDREN, `children at ${size}`);
    }
  });

  it('has mutual neighbours, without the author', () => {
    for (const size of [2, 3, 4, 9, 10, 100]) {
      const [author, ...members] = addresses(size);
      const { nodes } = planTree(ID, author!, members);
      for (const { address, neighbours } of nodes.slice(1)) {
        assert.ok(new Set(neighbours).size >= Math.min(8, size - 2) - 1 && !neighbours.includes(author!));
        for (const other of neighbours)
          assert.ok(nodes.find((one) => one.address === other)!.neighbours.includes(address));
      }
    }
  });

  it('depends on the message, and not on the order of the members', () => {
    const [author, ...members] = addresses(27);
    assert.deepEqual(planTree(ID, author!, members.toReversed()), planTree(ID, author!, members));
    assert.notDeepEqual(planTree(ID.with(0, 1), author!, members).nodes[0], planTree(ID, author!, members).nodes[0]);
  });

  it('is used by default only where direct sending is slower', () => {
    assert.deepEqual(
      [isTreeUsed('auto', 8, 4e6), isTreeUsed('auto', 9, 333_333), isTreeUsed('auto', 9, 333_334)],
      [false, false, true],
    );
    assert.deepEqual(
      [isTreeUsed('always', 1, 1), isTreeUsed('always', 0, 1), isTreeUsed('off', 99, 4e6)],
      [true, false, false],
    );
  });
});
