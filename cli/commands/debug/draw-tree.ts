export interface TreeNode {
  readonly address: string;
  /** Null for a root. */
  readonly parent: string | null;
}

/** Draws trees with one line per node. Siblings keep their order. A node whose parent is not listed becomes a root. */
export function drawTree<Node extends TreeNode>(nodes: readonly Node[], label: (node: Node) => string): string[] {
  const listed = new Set(nodes.map(({ address }) => address));
  const childrenOf = (parent: string): Node[] => nodes.filter((node) => node.parent === parent);
  const draw = (node: Node, branch: string, indent: string): string[] => [
    `${branch}${label(node)}`,
    ...childrenOf(node.address).flatMap((child, index, { length }) =>
      index === length - 1 ? draw(child, `${indent}└─ `, `${indent}   `) : draw(child, `${indent}├─ `, `${indent}│  `),
    ),
  ];
  return nodes.filter(({ parent }) => parent === null || !listed.has(parent)).flatMap((root) => draw(root, '', ''));
}
