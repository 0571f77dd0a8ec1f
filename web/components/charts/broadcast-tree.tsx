import type { TreeBroadcast, TreeBroadcasts } from '#api/routes/diagnostics.ts';
import { nameOf } from '../../data/labels.ts';
import { formatAddress } from '../../data/network-text.ts';
import { toHref } from '../../data/route.ts';
import { layOutTree, type PositionedNode } from '../../data/tree-layout.ts';
import { escapeInvisible } from '../../text/format.ts';

/** Sizes in pixels. Four columns fit a phone. */
const BOX = { width: 70, height: 34 };
const COLUMN = 88;
const ROW = 42;
const MARGIN = 2;
/** The characters that fit a box. */
const LABEL_LENGTH = 8;
const LINE = 13;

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
          const [name, text] = [escapeInvisible(nameOf(address)), formatAddress(address)];
          // Anyone can take any name, so the end of the address stands below it.
          const lines = [...(name === '' ? [] : [shorten(name)]), `…${text.slice(1 - LABEL_LENGTH)}`];
          return (
            <a key={address} href={toHref('account', address)} class={roles.filter(Boolean).join(' ')}>
              <title>{`${name} ${text}`.trim()}</title>
              <rect x={left(node)} y={top(node)} {...BOX} rx="5" />
              {lines.map((line, index) => (
                <text
                  key={index}
                  x={left(node) + BOX.width / 2}
                  y={middle(node) + (index - (lines.length - 1) / 2) * LINE}
                >
                  {line}
                </text>
              ))}
            </a>
          );
        })}
      </svg>
    </div>
  );
}

function shorten(name: string): string {
  const characters = [...name];
  return characters.length > LABEL_LENGTH ? `${characters.slice(0, LABEL_LENGTH - 1).join('')}…` : name;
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
