import type { Stream } from '@libp2p/interface';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import type { HealthCause } from '#api/health-reason.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { maxMessageBytesFor } from '../core/send-queue.ts';
import type { PersistentPeer } from './connections/dialer.ts';
import type { Session } from './connections/session.ts';
import type { ConsensusSender } from './consensus/mesh-sender.ts';
import { ConsensusStreams, type ConsensusStreamsEvents, type ConsensusStreamsOptions } from './consensus/streams.ts';
import { SentryClient } from './sentries/sentry-client.ts';
import { SentryServer } from './sentries/sentry-server.ts';

/** A new validator has found the others by then. */
const ISOLATION_GRACE_MS = 10_000;

export interface ConsensusRouterOptions
  extends Omit<ConsensusStreamsOptions, 'reachedBySentries' | 'distantFromSentries'> {
  /** True if `p2p.sentries` is set. */
  readonly isHidden: boolean;
  /** This node's peer id. */
  readonly peerId: string;
  readonly signer: Peer<SignerProtocol>;
  readonly ttlMs: number;
  listSentries(): PersistentPeer[];
}

export interface ConsensusRouterEvents extends ConsensusStreamsEvents {
  /** This node has begun to carry a validator, and so needs the other validators as peers. */
  carrying(): void;
}

/**
 * Decides which way consensus messages take. A public node uses the mesh of validators. A hidden one uses its sentries
 * instead, and a sentry passes messages between the mesh and its private validators.
 */
export class ConsensusRouter {
  readonly streams: ConsensusStreams;
  readonly #options: ConsensusRouterOptions;
  readonly #client: SentryClient;
  readonly #server: SentryServer;
  /** Since when this validator has had peers, but no validator among them. */
  #isolatedSinceMs: number | null = null;

  constructor(options: ConsensusRouterOptions, events: ConsensusRouterEvents) {
    this.#options = options;
    const { genesis, sessions, isHidden, isOwnSentry } = options;
    const linkOptions = { ...options, maxMessageBytes: maxMessageBytesFor(genesis.maxBlockBytes) };
    this.#client = new SentryClient(linkOptions, {
      message: events.message,
      reachable: () => this.streams.emitConnected(),
      wanted: events.wanted,
    });
    this.streams = new ConsensusStreams(
      { ...options, reachedBySentries: () => this.#client.reachable, distantFromSentries: () => this.#client.distant },
      {
        ...events,
        // A sentry's own consensus actor only follows the chain.
        message: (from, message) => this.#server.deliver(from, message) || events.message(from, message),
        connected: (validators, addresses) => {
          this.#server.report('reachable', this.streams.reachable.map(fromHex));
          this.#trackIsolation();
          events.connected(validators, addresses);
        },
        distant: (addresses) => {
          this.#server.report('distant', addresses);
          events.distant(addresses);
        },
        wanted: (addresses) => {
          this.#server.report('wanted', addresses);
          if (isHidden) this.#client.emitWanted();
          else events.wanted(addresses);
        },
        onAuthenticated: (session, connection) => {
          if (isOwnSentry(session.peerId)) this.#client.open(session.peerId, connection);
          events.onAuthenticated(session, connection);
        },
      },
    );
    this.#server = new SentryServer(
      { ...linkOptions, networkId: genesis.networkId, mesh: this.streams.sender },
      {
        carried: (certificates) => {
          const isNew = [...certificates.keys()].some((address) => !sessions.carriedHere.has(address));
          this.streams.carry(certificates);
          if (isNew) events.carrying();
        },
        accuse: (address, reason) => this.accuse(address, reason),
      },
    );
  }

  /** Where this node's own consensus messages go. */
  get sender(): ConsensusSender {
    return this.#options.isHidden ? this.#client : this.streams.sender;
  }

  /** Handles the link of a peer that wants this node as its sentry. */
  acceptSentryLink(stream: Stream, session: Session): void {
    this.#server.accept(stream, session);
  }

  /** Penalizes the peer with this address for provably false data. A sentry penalizes its own peers. */
  accuse(address: Uint8Array, reason: string): void {
    const { sessions, offences } = this.#options;
    for (const { peerId } of sessions.ofAddress(address)) offences.count(peerId, 'sync_lie', new Error(reason));
    this.#client.accuse(address);
  }

  onDisconnected(session: Session): void {
    this.#client.close(session.peerId);
    this.streams.close(session);
  }

  onValidatorSetChanged(): void {
    this.#server.onValidatorSetChanged();
    this.streams.onValidatorSetChanged();
    this.#trackIsolation();
  }

  stop(): void {
    this.streams.stop();
    this.#server.stop();
    this.#client.stop();
  }

  /** What keeps this node's messages from the other validators, or endangers them. */
  listProblems(): HealthCause[] {
    const { isHidden, listSentries, clock } = this.#options;
    if (isHidden) return this.#client.listProblems(listSentries(), this.#needsValidators());
    const isolatedMs = clock.monotonicMs() - (this.#isolatedSinceMs ?? Number.POSITIVE_INFINITY);
    return isolatedMs >= ISOLATION_GRACE_MS ? [{ code: 'ONLY_FULL_NODES', detail: '' }] : [];
  }

  #needsValidators(): boolean {
    const { validators, certificates } = this.#options;
    return validators.isCurrent(certificates.address) && validators.current.length > 1;
  }

  #trackIsolation(): void {
    const { sessions, clock } = this.#options;
    const hasPeers = sessions.all.some(({ isKnown }) => isKnown);
    const isIsolated = hasPeers && this.#needsValidators() && this.streams.reachable.length === 0;
    this.#isolatedSinceMs = isIsolated ? (this.#isolatedSinceMs ?? clock.monotonicMs()) : null;
  }
}
