import { fromHex } from '#chain/encoding/hex.ts';
import type { BroadcastRecord, PlannedTree } from '../../protocol.ts';
import { planTree } from './plan.ts';

type TreePosition = Pick<BroadcastRecord, 'id' | 'author' | 'parent' | 'children' | 'neighbours'>;

/**
 * Reconstructs the tree that the author planned, for display. A node is told only its own place, but the plan follows
 * from the message id and the members. If the author had other members than this node assumes, the place differs, and
 * only the node's own branch is returned.
 * @param peers the addresses of the connected validators that support the tree
 */
export function reconstructTree(position: TreePosition, self: string, peers: readonly string[]): PlannedTree {
  const { id, author, parent, children, neighbours } = position;
  const members = [...new Set([self, ...peers])].filter((address) => address !== author);
  const { nodes } = planTree(fromHex(id), author, members);
  const own = nodes.find(({ address }) => address === self)!;
  if (own.parent === parent && own.children.join() === children.join() && own.neighbours.join() === neighbours.join()) {
    return { complete: true, nodes: nodes.map(({ address, parent }) => ({ address, parent })) };
  }
  // A faulty author may repeat an address. Its first place counts, so that the result is a tree.
  const branch = new Map<string, string | null>([[parent ?? self, null]]);
  if (!branch.has(self)) branch.set(self, parent);
  for (const child of children) if (!branch.has(child)) branch.set(child, self);
  return { complete: false, nodes: [...branch].map(([address, parent]) => ({ address, parent })) };
}
