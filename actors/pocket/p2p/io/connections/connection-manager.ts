import type { Connection } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { findAddressProblem } from '../../core/address.ts';
import type { Host } from '../libp2p-host.ts';
import type { P2pMetrics } from '../metrics.ts';
import type { ViolationTracker } from '../violations.ts';
import { prunePeerStore } from './prune-peer-store.ts';
import type { Session } from './session.ts';
import type { Sessions } from './sessions.ts';

/** A connection is closed if its handshake is not complete in this time. Longer than a signer restart. */
const ADMISSION_TIMEOUT_MS = 20_000;
/** Advertised addresses kept per peer: as many as a node can configure. */
const MAX_ADDRESSES = 16;
/** Interval of peer store pruning. The peers seen in this time take a few megabytes at most. */
const FORGET_MS = 60_000;

export interface ConnectionManagerOptions {
  readonly host: Host;
  readonly sessions: Sessions;
  readonly offences: ViolationTracker;
  readonly metrics: P2pMetrics;
  readonly clock: Clock;
  readonly log: Logger;
  /** The current limit, which follows the number of validators and sentries. */
  maxConnections(): number;
}

export interface ConnectionManagerEvents {
  /** True for a peer that is protected from eviction before its handshake: configured, or a known validator. */
  isExpected(peerId: string): boolean;
  /** The peer connected, or its current connection changed. */
  connected(session: Session, connection: Connection): void;
  /** Its last connection is closed. */
  disconnected(session: Session): void;
}

/** Enforces the connection limit and closes duplicate connections. */
export class ConnectionManager {
  readonly #options: ConnectionManagerOptions;
  readonly #events: ConnectionManagerEvents;
  #stopped = false;
  #cancelForgetting = (): void => {};

  constructor(options: ConnectionManagerOptions, events: ConnectionManagerEvents) {
    this.#options = options;
    this.#events = events;
  }

  start(): void {
    const { host } = this.#options;
    host.addEventListener('connection:open', ({ detail }) => this.#onOpen(detail));
    host.addEventListener('connection:close', ({ detail }) => this.#onClose(detail));
    host.addEventListener('peer:identify', ({ detail: { peerId, listenAddrs } }) => {
      const session = this.#options.sessions.get(peerId.toString());
      if (session === undefined) return;
      const addresses = listenAddrs.slice(0, MAX_ADDRESSES).map(String);
      session.addresses = addresses.filter((address) => findAddressProblem(address, 'dial') === undefined);
    });
    // A peer may have connected before the event listeners were attached.
    for (const connection of host.getConnections()) this.#onOpen(connection);
    this.#forgetLater();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelForgetting();
  }

  #forgetLater(): void {
    if (this.#stopped) return;
    this.#cancelForgetting = this.#options.clock.after(FORGET_MS, () => void this.#forget());
  }

  async #forget(): Promise<void> {
    const { host, log } = this.#options;
    try {
      await prunePeerStore(host);
    } catch (error) {
      log.warn({ error: toErrorRecord(error) }, 'could not prune the peer store');
    }
    this.#forgetLater();
  }

  #onOpen(connection: Connection): void {
    const peerId = connection.remotePeer.toString();
    const { host, sessions, offences, clock, maxConnections } = this.#options;
    if (this.#stopped || offences.isBanned(peerId)) {
      connection.abort(new Error('banned'));
      return;
    }
    if (host.getConnections().length > maxConnections() && !this.#makeRoom(connection)) return;
    const session = sessions.enter(host.peerId.toString(), peerId);
    session.opened(connection, clock.monotonicMs());
    const cancel = clock.after(ADMISSION_TIMEOUT_MS, () => {
      if (session.isAdmitted(connection)) return;
      offences.count(peerId, 'handshake_timeout');
      connection.abort(new Error('no handshake'));
    });
    connection.addEventListener('close', cancel);
    this.#settle(session);
  }

  /**
   * Evicts the least valuable connection: the oldest unauthenticated one, or else the newest non-validator. Returns
   * false if that is the new connection itself.
   */
  #makeRoom(connection: Connection): boolean {
    const { sessions, offences } = this.#options;
    const unauthenticated = sessions.all
      .filter(({ peerId, isValidator, isPrivate }) => !isValidator && !isPrivate && !this.#events.isExpected(peerId))
      .flatMap((session) => session.connections.filter(({ outbound }) => !outbound || session.admitted))
      .sort((a, b) => a.openedMs - b.openedMs);
    const unproven = unauthenticated.find(({ admitted }) => !admitted);
    const leaving = (unproven ?? unauthenticated.at(-1))?.connection ?? connection;
    const isReserved = connection.direction === 'outbound' || sessions.isPrivate(connection.remotePeer.toString());
    if (leaving === connection && isReserved) return true;
    offences.count(leaving.remotePeer.toString(), 'too_many_connections');
    leaving.abort(new Error('too many connections'));
    return leaving !== connection;
  }

  /** Closes all but one of the connections to the peer. */
  #settle(session: Session): void {
    const { current } = session;
    if (current === undefined) return;
    for (const duplicate of session.duplicates()) {
      this.#options.metrics.duplicates.inc();
      duplicate.close().catch((error: Error) => duplicate.abort(error));
    }
    if (session.link?.connection !== current) this.#events.connected(session, current);
  }

  #onClose(connection: Connection): void {
    const { sessions } = this.#options;
    const session = sessions.get(connection.remotePeer.toString());
    if (session === undefined) return;
    session.closed(connection);
    if (session.connected) {
      this.#settle(session);
      return;
    }
    sessions.leave(session.peerId);
    this.#events.disconnected(session);
  }
}
