export interface TreeNode {
  readonly address: string;
  readonly parent: string | null;
}

export interface PositionedNode extends TreeNode {
  /** Hops from the root. */
  readonly column: number;
  readonly row: number;
}

/** Lays a tree out from left to right, root first. Each leaf has a row, and a parent is centred on its children. */
export function layOutTree(nodes: readonly TreeNode[]): PositionedNode[] {
  let leaves = 0;
  const layOut = (node: TreeNode, column: number): PositionedNode[] => {
    const branches = nodes.filter(({ parent }) => parent === node.address).map((child) => layOut(child, column + 1));
    const rows = branches.map((branch) => branch[0]!.row);
    const row = rows.length === 0 ? leaves++ : (rows[0]! + rows.at(-1)!) / 2;
    return [{ ...node, column, row }, ...branches.flat()];
  };
  return nodes.filter(({ parent }) => parent === null).flatMap((root) => layOut(root, 0));
}
