/**
 * Who gets a batch of transactions. A batch moves from full nodes towards the mesh of validators and sentries, and
 * whoever brings it into the mesh sends it to all members. Every further way in costs each validator one more copy.
 */

/** With two, a failed validator delays nothing. */
const ENTRY_POINTS = 2;

/** A validator behind sentries is `hidden`. A sentry whose validators are all gone is a `full_node`. */
export type GossipRole = 'validator' | 'sentry' | 'hidden' | 'full_node';

export interface GossipPeer {
  /** True for a validator, a validator's sentry, and this node's own sentries. */
  readonly isValidator: boolean;
  /** True if this node is its sentry. */
  readonly isCarried: boolean;
  /** True if it pushes its blocks to this node, and so is nearer to the validators and keeps up with them. */
  readonly isBlockSource: boolean;
  /** Hex addresses of the validators that it is or carries. Empty unless it reports its `wants`. */
  readonly keys: readonly string[];
  /** The validators that it is not connected to. */
  readonly wants: ReadonlySet<string>;
}

/** The receivers of this node's own batch. @param fraction a random number from 0 to 1 */
export function selectReceivers<P extends GossipPeer>(
  role: GossipRole,
  peers: readonly P[],
  fraction: number,
): readonly P[] {
  if (role !== 'full_node') return peers;
  const members = peers.filter(({ isValidator }) => isValidator);
  const source = (members.length > 0 ? members : peers).find(({ isBlockSource }) => isBlockSource);
  if (members.length === 0) return source ? [source] : peers;
  const first = Math.floor(fraction * members.length);
  const ordered = new Set([...(source ? [source] : []), ...members.slice(first), ...members]);
  return [...ordered].slice(0, ENTRY_POINTS);
}

/** True if a batch from this peer is forwarded to all others: a sentry publishes on behalf of its validator. */
export function isFlooded(source: GossipPeer): boolean {
  return source.isCarried && source.isValidator;
}

/**
 * Whether a batch from a validator or a sentry is forwarded to this neighbour in gossipsub's mesh. All peers of a hidden
 * validator count as its neighbours.
 * @param validators the size of the set
 */
export function isForwardedTo(role: GossipRole, source: GossipPeer, peer: GossipPeer, validators: number): boolean {
  if (peer.isCarried) return true;
  // Whoever gets a batch from a full node takes it for new, and sends it back to the validators.
  if (role === 'full_node') return false;
  // So does a sentry with a batch from its validator. It gets one only if no other validator links it to the source.
  if (role === 'hidden') return !peer.isValidator || new Set([...source.wants, ...peer.wants]).size >= validators - 1;
  return source.keys.length === 0 || peer.keys.length === 0 || source.keys.some((key) => peer.wants.has(key));
}

/** Whether a node advertises its recent batches, so that peers can request what they have missed. */
export function isAdvertising(role: GossipRole): boolean {
  return role === 'validator' || role === 'sentry';
}

/**
 * True for a neighbour that gets every advertisement in a network with sentries. If it reaches one sentry of a validator,
 * it is forwarded no batch of another, so it must be able to ask.
 */
export function mayMissBatch(neighbour: GossipPeer): boolean {
  return neighbour.keys.length > 0;
}
