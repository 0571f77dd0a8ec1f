import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Clock } from '#runtime/clock.ts';
import { findMissedValidators, findWantedAuthors, selectForwarders, selectSubscribers } from '../../core/forwarders.ts';
import { isLarge } from '../../core/send-queue.ts';
import type { Session } from '../connections/session.ts';
import type { Sessions } from '../connections/sessions.ts';
import type { CertificateManager } from './certificate-manager.ts';
import type { ValidatorTracker } from './validator-tracker.ts';

/** Debounce delay: peers connect and disconnect in bursts. */
const SETTLE_MS = 100;

export interface ForwardingOptions {
  readonly sessions: Sessions;
  readonly validators: ValidatorTracker;
  readonly certificates: CertificateManager;
  readonly clock: Clock;
  /** Reports the validators whose messages some peer wants this node to forward. */
  wanted(addresses: Uint8Array[]): void;
}

/**
 * Forwarding between validators that are not connected. Each node sends its peers the list of validators it has no
 * connection to, and they forward those validators' messages. In a full mesh all lists are empty. A standby also lists
 * its own key, so that its peers keep looking for the active node.
 */
export class Forwarding {
  readonly #options: ForwardingOptions;
  /** Validators that this node is not connected with, by address. */
  #missed: readonly string[] = [];
  #isFollowing = false;
  #lastWanted = '';
  #cancel: (() => void) | undefined;

  constructor(options: ForwardingOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Number of validators that this node is not connected to. */
  get missed(): number {
    return this.#missed.length;
  }

  /** The set of peers or the validator set changed. */
  changed(): void {
    this.#cancel ??= this.#options.clock.after(SETTLE_MS, () => {
      this.#cancel = undefined;
      this.#tellPeers();
      this.emitWanted();
    });
  }

  /** A node that follows blocks although its key is a validator's is a standby. */
  setFollowing(isFollowing: boolean): void {
    if (isFollowing !== this.#isFollowing) this.changed();
    this.#isFollowing = isFollowing;
  }

  /** The peer accepted this node: sends it the list of validators to forward. */
  sendForwardRequest({ link }: Session): void {
    if (this.#missed.length > 0) link?.want(this.#missed.map(fromHex));
  }

  /** Records a peer's forwarding request. Consensus is notified at most ten times a second. */
  onForwardRequest(session: Session, addresses: readonly Uint8Array[]): void {
    session.wants = new Set(addresses.map(toHex));
    this.changed();
  }

  /** Whether two peer ids are connected to each other, judging by their forwarding requests. */
  areConnected(peerId: string, other: string): boolean {
    const { sessions, validators } = this.#options;
    const [one, two] = [sessions.get(peerId), sessions.get(other)];
    const tells = (session: Session | undefined): session is Session & { address: string } =>
      session?.proven === true && !session.isPrivate && validators.isCurrent(session.address ?? '');
    return tells(one) && tells(two) && !one.wants.has(two.address);
  }

  /** The peers that want this author's messages, except the one that delivered the message. */
  findSubscribers(author: Uint8Array, from: Uint8Array): Session[] {
    return selectSubscribers(this.#peers(), toHex(author), toHex(from));
  }

  /** The peers that can forward a message to an unconnected validator. */
  findForwarders(address: string, message: Uint8Array): readonly Session[] {
    const isOwn = address === this.#options.certificates.address;
    return isOwn ? [] : selectForwarders(this.#peers(), address, isLarge(message));
  }

  /** @param again emit even if nothing changed, for a new listener */
  emitWanted(again = false): void {
    const { validators, certificates } = this.#options;
    const wanted = findWantedAuthors(validators.current, certificates.address, this.#peers());
    const key = wanted.join();
    if (key === this.#lastWanted && !again) return;
    this.#lastWanted = key;
    this.#options.wanted(wanted.map(fromHex));
  }

  #tellPeers(): void {
    const { sessions, validators, certificates } = this.#options;
    const own = [certificates.address, ...sessions.carriedHere];
    const reachable = this.#peers().flatMap(({ voters }) => voters);
    const missed = findMissedValidators(validators.current, own, reachable);
    if (this.#isFollowing && validators.isCurrent(certificates.address)) missed.push(certificates.address);
    if (missed.join() === this.#missed.join()) return;
    this.#missed = missed;
    const list = missed.map(fromHex);
    // Non-validators get the list too, because it is not resent when they become validators.
    for (const { link } of this.#options.sessions.all) link?.want(list);
  }

  /** Nodes of one key cannot forward each other's messages. Help in one direction would hide that a node is cut off. */
  #peers(): Session[] {
    const { sessions, certificates } = this.#options;
    return sessions.all.filter(({ proven, address }) => proven && address !== certificates.address);
  }
}
