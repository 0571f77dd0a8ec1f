import { multiaddr } from '@multiformats/multiaddr';
import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { findAddressProblem, isPeerId, peerIdOf } from '../core/address.ts';
import type { PeerChange, PeerChangeResult, PeerList, PeerStatus } from '../core/peer-control.ts';
import {
  activeBans,
  isValidatorAddress,
  type PeerRules,
  persistentPeers,
  withAdded,
  withBan,
  withoutBans,
  withRemoved,
} from '../core/peer-rules.ts';
import { unpinned } from '../core/reach.ts';
import type { Dialer } from './connections/dialer.ts';
import type { RuleBook } from './connections/rule-book.ts';
import type { Session } from './connections/session.ts';
import type { Sessions } from './connections/sessions.ts';
import type { CertificateManager } from './consensus/certificate-manager.ts';
import type { ValidatorTracker } from './consensus/validator-tracker.ts';
import type { Discovery } from './discovery/discovery.ts';
import type { Host } from './libp2p-host.ts';
import type { ViolationTracker } from './violations.ts';

export interface PeerAdminOptions {
  readonly host: Host;
  readonly sessions: Sessions;
  readonly dialer: Dialer;
  readonly discovery: Discovery;
  readonly ruleBook: RuleBook;
  readonly offences: ViolationTracker;
  readonly validators: ValidatorTracker;
  readonly certificates: CertificateManager;
  /** The addresses in `p2p.peers`, or those in `p2p.sentries` if the node is hidden. */
  readonly configured: readonly string[];
  /** True if the node dials nobody but its sentries. */
  readonly isHidden: boolean;
  readonly clock: Clock;
  readonly log: Logger;
}

type Outcome = Omit<PeerChangeResult, 'validator'>;

/** Executes the operator's `potoroo peer` commands. */
export class PeerAdmin {
  readonly #options: PeerAdminOptions;
  readonly #configured: readonly string[];

  constructor(options: PeerAdminOptions) {
    this.#options = options;
    this.#configured = options.configured.map((address) => multiaddr(address).toString());
  }

  /** Makes the dialer and the open connections follow the rules. */
  applyRules(): void {
    const { dialer, ruleBook, sessions, isHidden } = this.#options;
    const peers = persistentPeers(ruleBook.rules, this.#configured);
    // Peers that were added before the node was hidden would share its address.
    dialer.setPeers(isHidden ? peers.filter((address) => this.#configured.includes(address)) : peers);
    for (const session of sessions.all) this.enforceBan(session);
  }

  /** Disconnects a peer whose id, or a validator address that it has or carries, is banned. True if so. */
  enforceBan(session: Session): boolean {
    const { ruleBook } = this.#options;
    for (const address of keysOf(session)) ruleBook.noteAddress(session.peerId, address);
    if (!ruleBook.isBanned(session.peerId)) return false;
    // Messages that arrived together with the hello must not reach consensus.
    session.isValidator = false;
    session.abort('banned');
    return true;
  }

  list(): PeerList {
    const { host, sessions, dialer, ruleBook, offences, certificates, clock } = this.#options;
    const removed = ruleBook.rules.removed.filter((address) => this.#configured.includes(address));
    return {
      self: {
        peer_id: host.peerId.toString(),
        address: certificates.address,
        multiaddrs: host.getMultiaddrs().map(String),
      },
      peers: [
        ...sessions.all.map((session) => this.#connectedStatus(session)),
        ...dialer
          .listUnconnected()
          .map(({ address, peerId }) =>
            this.#status(peerId, address, offences.isBanned(peerId) ? 'banned' : 'dialling'),
          ),
        ...removed.map((address) => this.#status(peerIdOf(multiaddr(address)) ?? '', address, 'removed')),
      ],
      bans: [
        ...activeBans(ruleBook.rules, clock.now()).map((ban) => ({ ...ban, by: 'operator' as const })),
        ...offences.listBans().map(({ peer, leftMs }) => ({
          peer,
          until: new Date(clock.now() + leftMs).toISOString(),
          by: 'score' as const,
        })),
      ],
    };
  }

  /** @throws PEER_INVALID, PEER_UNKNOWN, PEER_BANNED, PEER_NEEDED, PEER_RULES_* */
  async change(change: PeerChange): Promise<PeerChangeResult> {
    const peer = this.#parse(change.peer);
    const validator = this.#isValidator(peer);
    const outcome = await this.#execute({ ...change, peer });
    this.#options.log.info({ command: change.kind, ...outcome }, 'peer command executed');
    return { ...outcome, validator };
  }

  #execute(change: PeerChange): Promise<Outcome> {
    switch (change.kind) {
      case 'add':
        return this.#add(change.peer);
      case 'remove':
        return this.#remove(change.peer);
      case 'ban':
        return this.#ban(this.#identify(change.peer), change.durationMs);
      case 'unban':
        return this.#unban(this.#identify(change.peer));
    }
  }

  async #add(given: string): Promise<Outcome> {
    if (!isMultiaddr(given)) {
      throw new CodedError('PEER_INVALID', `${given} cannot be dialled. Give the peer's host:port or multiaddr`);
    }
    const { ruleBook, dialer } = this.#options;
    const address = [...this.#configured, ...ruleBook.rules.added].find((one) => isSameAddress(one, given)) ?? given;
    if (this.#options.isHidden && !this.#configured.includes(address)) {
      throw new CodedError('PEER_INVALID', `this node dials only p2p.sentries. Add ${given} on a sentry instead`);
    }
    const banned = this.#peerIdsOf(address).find((peerId) => ruleBook.isBanned(peerId));
    if (banned !== undefined) {
      throw new CodedError('PEER_BANNED', `${banned} is banned. Lift the ban first: potoroo peer unban ${banned}`);
    }
    const changed = !persistentPeers(ruleBook.rules, this.#configured).includes(address);
    await this.#update((rules) => withAdded(rules, address, this.#configured));
    dialer.retryNow();
    return { peer: address, changed, until: null };
  }

  async #remove(peer: string): Promise<Outcome> {
    const { ruleBook, sessions, discovery } = this.#options;
    const peerIds = this.#peerIdsOf(peer);
    const gone = [
      ...persistentPeers(ruleBook.rules, this.#configured).filter((address) => isSameAddress(address, peer)),
      ...peerIds.flatMap((peerId) => this.#addressesOf(peerId)),
    ];
    const connected = peerIds.flatMap((peerId) => sessions.get(peerId) ?? []);
    if (gone.length === 0 && connected.length === 0) {
      throw new CodedError('PEER_UNKNOWN', `${peer} is neither connected nor being dialled. See \`potoroo peer list\``);
    }
    await this.#update((rules) => withRemoved(rules, gone, this.#configured));
    for (const peerId of peerIds) discovery.forget(peerId);
    for (const session of connected) session.abort('removed');
    return { peer, changed: true, until: null };
  }

  async #ban(peer: string, durationMs: number): Promise<Outcome> {
    const nowMs = this.#options.clock.now();
    if (this.#isLastValidator(peer, nowMs)) {
      const problem = `${peer} is the only other validator that is not banned, and no votes could pass without it`;
      throw new CodedError('PEER_NEEDED', `${problem}. Lift another ban, or pause your validator first`);
    }
    await this.#update((rules) => withBan(rules, peer, nowMs + durationMs, nowMs));
    return { peer, changed: true, until: new Date(nowMs + durationMs).toISOString() };
  }

  async #unban(peer: string): Promise<Outcome> {
    const { ruleBook, offences, dialer, discovery } = this.#options;
    const changed = offences.isBanned(peer);
    await this.#update((rules) => withoutBans(rules, [peer, ruleBook.addressOf(peer) ?? peer]));
    offences.forgive(peer);
    dialer.retryNow();
    discovery.retryNow();
    return { peer, changed, until: null };
  }

  async #update(change: (rules: PeerRules) => PeerRules): Promise<void> {
    await this.#options.ruleBook.update(change);
    this.applyRules();
  }

  /** Returns the canonical form of a multiaddr, peer id or validator address. @throws PEER_INVALID */
  #parse(text: string): string {
    const { host, certificates } = this.#options;
    const problem = isMultiaddr(text)
      ? findAddressProblem(text, 'dial')
      : isPeerId(text) || isValidatorAddress(text)
        ? undefined
        : 'it is not a multiaddr, a peer id or a validator address';
    if (problem !== undefined) throw new CodedError('PEER_INVALID', `${text} is not a peer: ${problem}`);
    const peer = isMultiaddr(text) ? multiaddr(text).toString() : text;
    const name = isMultiaddr(peer) ? (peerIdOf(multiaddr(peer)) ?? peer) : peer;
    const own = [host.peerId.toString(), certificates.address, ...host.getMultiaddrs().map(unpinned)];
    if (own.includes(name)) throw new CodedError('PEER_INVALID', `${text} is this node. Name another one`);
    return peer;
  }

  /** A ban needs an identity, because many nodes may share a host. @throws PEER_UNKNOWN */
  #identify(peer: string): string {
    const name = isMultiaddr(peer) ? this.#peerIdsOf(peer)[0] : peer;
    if (name !== undefined) return name;
    throw new CodedError('PEER_UNKNOWN', `no peer is known at ${peer}. Give its peer id or its validator address`);
  }

  #peerIdsOf(peer: string): string[] {
    const { sessions, dialer } = this.#options;
    if (isValidatorAddress(peer)) {
      return sessions.all.filter((one) => keysOf(one).includes(peer)).map(({ peerId }) => peerId);
    }
    if (!isMultiaddr(peer)) return [peer];
    const address = multiaddr(peer);
    const isThere = (one: Session): boolean => one.listensAt(address) || isSameAddress(one.info().multiaddr, peer);
    const peerId =
      peerIdOf(address) ??
      sessions.all.find(isThere)?.peerId ??
      dialer.listPeers().find((one) => isSameAddress(one.address, peer))?.peerId;
    return peerId ? [peerId] : [];
  }

  /** The persistent addresses of a peer. */
  #addressesOf(peerId: string): string[] {
    const { dialer, sessions } = this.#options;
    const session = sessions.get(peerId);
    return dialer
      .listPeers()
      .filter((one) => (one.peerId === '' ? session?.listensAt(multiaddr(one.address)) : one.peerId === peerId))
      .map(({ address }) => address);
  }

  #isValidator(peer: string): boolean {
    const { validators, sessions, discovery } = this.#options;
    return (
      validators.has(peer) ||
      this.#peerIdsOf(peer).some((peerId) => sessions.get(peerId)?.isValidator || discovery.isValidator(peerId))
    );
  }

  /** True if this node validates, and no third validator is left to forward between it and the peer. */
  #isLastValidator(peer: string, nowMs: number): boolean {
    const { validators, certificates, ruleBook, sessions } = this.#options;
    const addressOf = (one: string): string => sessions.get(one)?.info().address || (ruleBook.addressOf(one) ?? one);
    const banned = activeBans(ruleBook.rules, nowMs).map((ban) => addressOf(ban.peer));
    const others = validators.current.filter((one) => one !== certificates.address && !banned.includes(one));
    return validators.isCurrent(certificates.address) && others.length === 1 && others[0] === addressOf(peer);
  }

  #connectedStatus(session: Session): PeerStatus {
    const { peerId, address, multiaddr, direction } = session.info();
    const role = this.#options.validators.isCurrent(address) ? 'validator' : 'observer';
    const state = session.admitted && session.link?.accepted ? role : 'handshake';
    const [persistent] = this.#addressesOf(peerId);
    return {
      ...this.#status(peerId, persistent ?? multiaddr, state),
      ...(persistent === undefined && { origin: 'discovered' }),
      address,
      direction,
      version: session.link?.version ?? '',
      queue: session.link?.queued ?? 0,
      carries: [...(session.credentials?.carried ?? [])],
      private: session.isPrivate,
    };
  }

  #status(peerId: string, multiaddr: string, state: PeerStatus['state']): PeerStatus {
    const otherNetwork = this.#options.offences.otherNetworkOf(peerId);
    return {
      peer_id: peerId,
      address: '',
      multiaddr,
      state,
      origin: this.#configured.includes(multiaddr) ? 'config' : 'added',
      direction: '',
      version: '',
      queue: 0,
      carries: [],
      private: this.#options.sessions.isPrivate(peerId),
      score: Math.round(this.#options.offences.scoreOf(peerId)),
      ...(otherNetwork !== undefined && { other_network: otherNetwork }),
    };
  }
}

/** The hex addresses that a peer has proven: its own, and those that it carries as a sentry. */
function keysOf({ credentials }: Session): string[] {
  return credentials?.address ? [credentials.address, ...credentials.carried] : [];
}

function isMultiaddr(peer: string): boolean {
  return peer.startsWith('/');
}

/** An address that is given without a peer id matches the same address with any peer id. */
function isSameAddress(known: string, given: string): boolean {
  return known === given || known.startsWith(`${given}/p2p/`);
}
