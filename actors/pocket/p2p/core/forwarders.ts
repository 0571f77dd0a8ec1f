/** A peer that can forward messages. */
export interface Forwarder {
  /** Addresses of the validators that it is not connected to. */
  readonly wants: ReadonlySet<string>;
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
