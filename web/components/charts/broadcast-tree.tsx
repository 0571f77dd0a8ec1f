import type { TreeBroadcast, TreeBroadcasts } from '#api/routes/diagnostics.ts';
import { toHref } from '../../data/route.ts';
import { layOutTree, type PositionedNode } from '../../data/tree-layout.ts';

/** Sizes in pixels. Four columns fit a phone. */
const BOX = { width: 60, height: 24 };
const COLUMN = 88;
const ROW = 32;
const MARGIN = 2;
const LABEL_DIGITS = 6;

interface BroadcastTreeProps {
  readonly tree: NonNullable<TreeBroadcasts['tree']>;
  /** This node's part in the broadcast. */
  readonly broadcast: TreeBroadcast;
  readonly self: string;
  readonly isRepaired: boolean;
}

/** The planned tree of one message, with the way on which it reached this node. */
export function BroadcastTree({ tree, broadcast: { author, from, source }, self, isRepaired }: BroadcastTreeProps) {
  const repairer = isRepaired ? from : null;
  // A partial tree may not contain the validator that repaired this node.
  const isListed = repairer === null || tree.nodes.some(({ address }) => address === repairer);
  const nodes = layOutTree(isListed ? tree.nodes : [...tree.nodes, { address: repairer, parent: null }]);
  const byAddress = new Map(nodes.map((node) => [node.address, node]));
  const ownEdge = source === 'parent' ? 'delivered' : 'failed';
  const width = Math.max(...nodes.map(left)) + BOX.width + (isRepaired ? COLUMN - BOX.width : MARGIN);
  const height = Math.max(...nodes.map(top)) + BOX.height + MARGIN;
  return (
    <div class="scroll tree">
      <svg viewBox={`0 0 ${width} ${height}`} style={{ '--width': `${width}px` }}>
        <title>Broadcast tree of {nodes.length} validators</title>
        {nodes.map(
          (node) =>
            node.parent !== null && (
              <path
                key={node.address}
                class={node.address === self ? ownEdge : 'planned'}
                d={edge(byAddress.get(node.parent)!, node)}
              />
            ),
        )}
        {repairer !== null && <path class="repair" d={repairEdge(byAddress.get(repairer)!, byAddress.get(self)!)} />}
        {nodes.map((node) => {
          const { address } = node;
          const roles = [address === author && 'author', address === self && 'own', address === repairer && 'repairer'];
          return (
            <a key={address} href={toHref('account', address)} class={roles.filter(Boolean).join(' ')}>
              <title>{address}</title>
              <rect x={left(node)} y={top(node)} {...BOX} rx="5" />
              <text x={left(node) + BOX.width / 2} y={middle(node)}>
                {address.slice(0, LABEL_DIGITS)}
              </text>
            </a>
          );
        })}
      </svg>
    </div>
  );
}

const left = ({ column }: PositionedNode): number => MARGIN + column * COLUMN;
const top = ({ row }: PositionedNode): number => MARGIN + row * ROW;
const middle = (node: PositionedNode): number => top(node) + BOX.height / 2;

function edge(parent: PositionedNode, child: PositionedNode): string {
  const [start, end] = [left(parent) + BOX.width, left(child)];
  const bend = (start + end) / 2;
  return `M${start} ${middle(parent)}C${bend} ${middle(parent)} ${bend} ${middle(child)} ${end} ${middle(child)}`;
}

/** Joins the right sides of two boxes with an arc, so that it never coincides with a planned edge. */
function repairEdge(from: PositionedNode, to: PositionedNode): string {
  const [start, end] = [left(from) + BOX.width, left(to) + BOX.width];
  const bend = Math.max(start, end) + COLUMN - BOX.width;
  const lift = from.row === to.row ? ROW : 0;
  return `M${start} ${middle(from)}C${bend} ${middle(from) + lift} ${bend} ${middle(to) + lift} ${end} ${middle(to)}`;
}
