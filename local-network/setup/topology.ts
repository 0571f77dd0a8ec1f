import type { NodeConfigInput } from '#config/schema.ts';
import type { NodeRole, NodeStatus } from '../files.ts';

/** With two, either may fail. */
const SENTRIES = 2;

export interface Topology {
  readonly validators: number;
  /** The last validator is hidden behind sentries. */
  readonly sentries: boolean;
  /** Not counting sentries. */
  readonly fullNodes: number;
}

/** The roles of a new network, in the order of node numbers. All are undefined if it has only public validators. */
export function planRoles({ validators, sentries, fullNodes }: Topology): (NodeRole | undefined)[] {
  if (!sentries && fullNodes === 0) return new Array(validators).fill(undefined);
  const repeat = (role: NodeRole, count: number): NodeRole[] => new Array(count).fill(role);
  return [
    ...repeat('validator', sentries ? validators - 1 : validators),
    ...(sentries ? [...repeat('hidden-validator', 1), ...repeat('sentry', SENTRIES)] : []),
    ...repeat('full-node', fullNodes),
  ];
}

export function withRole(nodes: readonly NodeStatus[], ...roles: NodeRole[]): NodeStatus[] {
  return nodes.filter(({ role = 'validator' }) => roles.includes(role));
}

/** For example `4 validators, 2 sentries and 1 full node`. */
export function formatTopology(nodes: readonly NodeStatus[]): string {
  const counted = (one: string, many: string, ...roles: NodeRole[]): string[] => {
    const { length } = withRole(nodes, ...roles);
    return length === 0 ? [] : [`${length} ${length === 1 ? one : many}`];
  };
  return new Intl.ListFormat('en-GB').format([
    ...counted('validator', 'validators', 'validator', 'hidden-validator'),
    ...counted('sentry', 'sentries', 'sentry'),
    ...counted('full node', 'full nodes', 'full-node'),
  ]);
}

/**
 * The peer settings of a node. The hidden validator dials its sentries. Every other node dials the public validators
 * and the sentries.
 * @param addresses the multiaddrs of all nodes, in order
 */
export function peerConfig(
  nodes: readonly NodeStatus[],
  { number, role }: NodeStatus,
  addresses: readonly string[],
): NonNullable<NodeConfigInput['p2p']> {
  const dial = (...roles: NodeRole[]): string[] =>
    withRole(nodes, ...roles).flatMap((other) => (other.number === number ? [] : addresses[other.number - 1]!));
  if (role === 'hidden-validator') return { peers: [], sentries: dial('sentry') };
  const peers = dial('validator', 'sentry');
  if (role !== 'sentry') return { peers };
  return { peers, private_peers: withRole(nodes, 'hidden-validator').map(({ address }) => address) };
}
