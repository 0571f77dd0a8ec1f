import { planTree } from '#actors/pocket/p2p/core/tree/plan.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { drawTree } from './draw-tree.ts';

/** A plan for validators that are numbered from 1. Validator 1 is the author. */
export interface ExamplePlan {
  readonly id: string;
  readonly validators: number;
  readonly levels: number;
  readonly max_hops: number;
  readonly nodes: readonly {
    readonly validator: number;
    readonly parent: number | null;
    readonly children: readonly number[];
    readonly neighbours: readonly number[];
    readonly hops: number;
  }[];
}

/** Runs the real planner on made-up addresses, which spell the validators' numbers. */
export function planExample(validators: number, id: string): ExamplePlan {
  const [author, ...members] = Array.from({ length: validators }, (_, index) => String(index + 1).padStart(40, '0'));
  const { levels, nodes } = planTree(fromHex(id), author!, members);
  return {
    id,
    validators,
    levels,
    max_hops: Math.max(...nodes.map(({ hops }) => hops)),
    nodes: nodes.map(({ address, parent, children, neighbours, hops }) => ({
      validator: Number(address),
      parent: parent === null ? null : Number(parent),
      children: children.map(Number),
      neighbours: neighbours.map(Number),
      hops,
    })),
  };
}

export function formatPlan({ id, validators, levels, max_hops, nodes }: ExamplePlan): string[] {
  const inSendingOrder = [nodes[0]!.validator, ...nodes.flatMap(({ children }) => children)];
  const tree = inSendingOrder.map((number) => {
    const { parent, neighbours } = nodes.find(({ validator }) => validator === number)!;
    return { address: String(number), parent: parent === null ? null : String(parent), neighbours };
  });
  return [
    `message ${id}`,
    `validators: ${validators}, levels: ${levels}, most hops: ${max_hops}, copies that the author sends: ${nodes[0]!.children.length}`,
    '',
    ...drawTree(tree, ({ address, parent, neighbours }) =>
      parent === null ? `${address}  (author)` : `${address}  (neighbours: ${neighbours.join(' ') || 'none'})`,
    ),
  ];
}
