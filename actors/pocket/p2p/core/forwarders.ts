/** A peer that can forward messages. */
export interface Forwarder {
  /** Addresses of the validators that it is not connected to. */
  readonly wants: ReadonlySet<string>;
}

interface Subscriber extends Forwarder {
  readonly address: string | undefined;
}

/** Number of peers asked to forward a large message. */
const MAX_FORWARDERS = 3;

/**
 * Chooses the peers that forward a message to a validator this node is not connected to. A small message goes to all,
 * because any one may lie about its connections or drop it. A large one was already broadcast, and goes to a few peers
 * that are connected to the validator.
 */
export function selectForwarders<W extends Forwarder>(
  peers: readonly W[],
  address: string,
  isLarge: boolean,
): readonly W[] {
  return isLarge ? peers.filter(({ wants }) => !wants.has(address)).slice(0, MAX_FORWARDERS) : peers;
}

/** The validators whose messages a node asks its peers to forward. @param own its key, and those that it carries */
export function findMissedValidators(
  current: readonly string[],
  own: readonly string[],
  reachable: readonly string[],
): string[] {
  // Only validators and their sentries receive consensus messages.
  if (!own.some((address) => current.includes(address))) return [];
  const reached = new Set([...own, ...reachable]);
  return current.filter((address) => !reached.has(address));
}

/** The authors whose messages a node forwards. Addresses that are not validators, or the peer's own, are ignored. */
export function findWantedAuthors(current: readonly string[], self: string, peers: readonly Subscriber[]): string[] {
  const isWanted = (author: string) => peers.some(({ address, wants }) => wants.has(author) && author !== address);
  return current.filter((author) => author !== self && isWanted(author));
}

/** The peers that want this author's messages, except the one that delivered the message. */
export function selectSubscribers<W extends Subscriber>(peers: readonly W[], author: string, deliverer: string): W[] {
  return peers.filter(({ address, wants }) => wants.has(author) && address !== deliverer);
}
