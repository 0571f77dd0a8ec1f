import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fromHex } from '#chain/encoding/hex.ts';
import { planTree } from './plan.ts';
import { reconstructTree } from './reconstruct.ts';

describe('reconstructing a tree', () => {
  const id = 'ab'.repeat(32);
  const all = Array.from({ length: 27 }, (_, index) => String(index).padStart(40, '0'));
  const author = all[0]!;
  const { nodes } = planTree(fromHex(id), author, all.slice(1));
  const positions = nodes.map((node) => ({
    id,
    author,
    address: node.address,
    parent: node.parent,
    children: [...node.children],
    neighbours: [...node.neighbours],
  }));

  it("gives every node the author's plan", () => {
    const plan = nodes.map(({ address, parent }) => ({ address, parent }));
    for (const position of positions) {
      const peers = all.filter((address) => address !== position.address);
      assert.deepEqual(reconstructTree(position, position.address, peers), { complete: true, nodes: plan });
    }
  });

  it('gives a node with other peers its own branch, which is a tree even if the author lies', () => {
    const position = positions.find(({ parent, children }) => parent !== null && children.length > 0)!;
    const { address, parent, children } = position;
    const below = children.map((child) => ({ address: child, parent: address }));
    const branch = [{ address: parent, parent: null }, { address, parent }, ...below];
    assert.deepEqual(reconstructTree(position, address, all.slice(0, 9)), { complete: false, nodes: branch });
    const looped = { ...position, children: [...children, ...children, parent!, address] };
    assert.deepEqual(reconstructTree(looped, address, all).nodes, branch);
  });
});
