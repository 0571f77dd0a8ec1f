import type { Random } from '#runtime/random.ts';
import {
  type GossipPeer,
  type GossipRole,
  isAdvertising,
  isFlooded,
  isForwardedTo,
  mayMissBatch,
  selectReceivers,
} from '../../core/gossip/routes.ts';
import type { Sessions } from '../connections/sessions.ts';
import type { CertificateManager } from '../consensus/certificate-manager.ts';
import type { ValidatorTracker } from '../consensus/validator-tracker.ts';
import type { Audience, GossipRoutes } from './gossipsub-limits.ts';

export interface GossipRouterOptions {
  readonly sessions: Sessions;
  readonly validators: ValidatorTracker;
  readonly certificates: CertificateManager;
  readonly random: Random;
  /** True if `p2p.sentries` is set. */
  readonly isHidden: boolean;
  /** The hex address of the peer that pushes its blocks to this node. */
  blockSource(): string | null;
}

/** Applies the routes of transaction gossip to the connected peers, which are named by their peer ids. */
export class GossipRouter implements GossipRoutes {
  readonly #options: GossipRouterOptions;

  constructor(options: GossipRouterOptions) {
    this.#options = options;
  }

  publish(subscribers: readonly string[]): readonly string[] {
    const peers = subscribers.map((peerId) => this.#describe(peerId));
    return selectReceivers(this.#role, peers, this.#options.random.fraction()).map(({ peerId }) => peerId);
  }

  forward(from: string, neighbours: readonly string[], subscribers: Iterable<string>): readonly string[] {
    const [role, source] = [this.#role, this.#describe(from)];
    const others = () => [...subscribers].filter((peerId) => peerId !== from);
    if (isFlooded(source)) return others();
    const { length } = this.#options.validators.current;
    const candidates = role === 'hidden' ? others() : neighbours;
    return candidates.filter((peerId) => isForwardedTo(role, source, this.#describe(peerId), length));
  }

  advertise(neighbours: readonly string[], others: Iterable<string>, subscribers: Iterable<string>): Audience {
    const role = this.#role;
    if (!isAdvertising(role)) return { certain: [], candidates: [] };
    const hasSentries = role === 'sentry' || this.#options.sessions.all.some(({ isSentry }) => isSentry);
    if (!hasSentries) return { certain: [], candidates: others };
    return { certain: neighbours.filter((peerId) => mayMissBatch(this.#describe(peerId))), candidates: subscribers };
  }

  get #role(): GossipRole {
    const { sessions, validators, certificates, isHidden } = this.#options;
    if (validators.isCurrent(certificates.address)) return isHidden ? 'hidden' : 'validator';
    return [...sessions.carriedHere].some((address) => validators.isCurrent(address)) ? 'sentry' : 'full_node';
  }

  #describe(peerId: string): GossipPeer & { readonly peerId: string } {
    const { sessions, validators, blockSource } = this.#options;
    const session = sessions.get(peerId);
    const credentials = session?.link?.accepted && !session.isPrivate ? session.credentials : undefined;
    const keys = credentials ? [credentials.address, ...credentials.carried] : [];
    return {
      peerId,
      isValidator: session?.isValidator ?? false,
      isCarried: session?.isHidden === true && session.isPrivate,
      isBlockSource: session?.address === blockSource(),
      keys: keys.filter((address) => validators.isCurrent(address)),
      wants: session?.wants ?? new Set(),
    };
  }
}
