import type { Connection, ConnectionGater, Libp2p, PeerId, PrivateKey, Stream } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '#runtime/errors.ts';
import type { Frame } from '#runtime/formats/frame.ts';
import { listenError } from '#runtime/io/libp2p/listen-error.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { Lease } from '../core/lease.ts';
import {
  decodeRequest,
  encodeResponse,
  FRAME_ANSWER,
  FRAME_REQUEST,
  REMOTE_PROTOCOL,
  RETIRED_PROTOCOLS,
  type RemoteRequest,
} from '../core/remote-wire.ts';
import { SIGNER_ERRORS } from '../errors.ts';
import type { ServerMetrics } from '../metrics.ts';
import type { NodeReport, Role, SignRequest } from '../protocol.ts';
import type { SignerHandlers } from '../signer.ts';
import { createLinkHost, MAX_STREAMS } from './link-host.ts';
import { LinkStream } from './link-stream.ts';

/** A validator sends about ten requests per block. A syncing node sends one certificate per block. */
const REQUESTS = { perSecond: 2_000, burst: 4_000 };
/** The rate limit for log lines about unknown peers. */
const LOG_RATE = { perSecond: 0.1, burst: 3 };
/** The most peers that this rate limit tracks. The least recently seen is evicted. */
const MAX_LOGGED_PEERS = 64;
/** A request takes one flush at most. The node sees a long one only as a signer that does not answer. */
const SLOW_REQUEST_MS = 2_000;
/** What a request for a signature implies about its node. */
const IN_ROUNDS = {
  isSyncing: false,
  hasQuorum: true,
  isStalled: false,
  isLeader: false,
  wasActive: true,
  wantsHandover: false,
};

export interface RemoteServerOptions {
  /** Multiaddr to listen on. */
  readonly listen: string;
  /** The signer's identity, whose peer id is in the node's configuration. */
  readonly key: PrivateKey;
  /** The peer ids of the nodes that may connect. */
  readonly allowed: ReadonlySet<string>;
  readonly networkId: string;
  readonly answers: SignerHandlers;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: ServerMetrics;
}

interface Session {
  readonly peerId: string;
  readonly stream: LinkStream;
  hasHello: boolean;
  hasReported: boolean;
}

/**
 * The signer's side of the connections. Only the node that holds the lease gets consensus messages signed. A node's new
 * connection replaces its previous one, so a restarted node need not wait for a timeout. The safety record alone decides what is signed, for any node.
 */
export class RemoteServer {
  readonly #options: RemoteServerOptions;
  readonly #requests: RateLimiter;
  #host: Libp2p | undefined;
  readonly #lease: Lease;
  /** By peer id. */
  readonly #sessions = new Map<string, Session>();
  /** The peer ids of the allowed nodes that were logged as too old. */
  readonly #outdated = new Set<string>();

  private constructor(options: RemoteServerOptions) {
    this.#options = options;
    this.#requests = new RateLimiter(REQUESTS, options.allowed.size);
    const { allowed, clock } = options;
    this.#lease = new Lease({
      nodes: allowed.size,
      firstTerm: Math.floor(clock.now()),
      startedMs: clock.monotonicMs(),
    });
  }

  /** @throws PORT_BUSY, LISTEN_FAILED */
  static async listen(options: RemoteServerOptions): Promise<RemoteServer> {
    const server = new RemoteServer(options);
    const gate = allowOnly(options);
    const host = await createLinkHost({ key: options.key, listen: [options.listen], gate });
    server.#host = host;
    await host.handle(REMOTE_PROTOCOL, (stream, connection) => server.#onStream(stream, connection), {
      maxInboundStreams: MAX_STREAMS,
    });
    await host.handle(RETIRED_PROTOCOLS, (_, connection) => server.#refuseOutdated(connection));
    try {
      await host.start();
    } catch (error) {
      await host.stop();
      throw listenError([options.listen], '--listen', error);
    }
    return server;
  }

  /** The listen addresses with the peer id, in the form that `signer.remote` expects. */
  get addresses(): string[] {
    return this.#host?.getMultiaddrs().map(String) ?? [];
  }

  async stop(): Promise<void> {
    for (const { stream } of this.#sessions.values()) stream.close('the signer is stopping');
    await this.#host?.stop();
  }

  #refuseOutdated(connection: Connection): void {
    const node = connection.remotePeer.toString();
    connection.abort(new Error('outdated protocol'));
    if (this.#outdated.has(node)) return;
    this.#outdated.add(node);
    this.#options.log.warn({ node }, 'refused a node of a release before 2.0.0: upgrade Potoroo on that node');
  }

  #onStream(stream: Stream, connection: Connection): void {
    const { clock, log } = this.#options;
    const peerId = connection.remotePeer.toString();
    const session: Session = {
      peerId,
      hasHello: false,
      hasReported: false,
      stream: new LinkStream(stream, clock, {
        frame: (frame) => this.#onFrame(session, frame),
        closed: (reason) => {
          connection.abort(new Error(reason));
          if (this.#sessions.get(peerId) !== session) return;
          this.#sessions.delete(peerId);
          this.#lease.onDisconnected(peerId);
          log.warn({ node: peerId, reason }, 'node disconnected');
        },
      }),
    };
  }

  #onFrame(session: Session, { kind, payload }: Frame): void {
    if (kind !== FRAME_REQUEST) throw new CodedError('SIGNER_LINK_MALFORMED', 'A node sent a frame of unknown kind.');
    const request = decodeRequest(payload);
    const { clock, log } = this.#options;
    const beganMs = clock.monotonicMs();
    session.stream.send(FRAME_ANSWER, this.#answer(session, request));
    const tookMs = clock.monotonicMs() - beganMs;
    if (tookMs >= SLOW_REQUEST_MS)
      log.warn(
        { ask: request.ask, took_ms: tookMs },
        'a request was slow: check the disk and the load of this machine',
      );
  }

  #answer(session: Session, request: RemoteRequest): Uint8Array {
    const { id } = request;
    try {
      if (!this.#requests.take(session.peerId, 1, this.#options.clock.monotonicMs())) {
        throw new CodedError(
          'MAILBOX_FULL',
          'The node sends more requests than a validator needs. Slow down and retry.',
        );
      }
      return encodeResponse({ id, body: this.#reply(session, request) });
    } catch (error) {
      const { code, message, data } = toErrorRecord(error);
      if (code === INTERNAL_ERROR) this.#options.log.error({ ask: request.ask, error: message }, 'a request failed');
      return encodeResponse({ id, error: { code, message, data } });
    }
  }

  #reply(session: Session, { ask, body }: RemoteRequest): object {
    const { answers, clock } = this.#options;
    if (ask === 'hello') return this.#onHello(session, body.networkId);
    if (!session.hasHello) throw new CodedError('SIGNER_LINK_MALFORMED', 'The first request of a node must be hello.');
    if (ask === 'report') {
      session.hasReported = true;
      const role = this.#onReport(session.peerId, body);
      const commitQc = this.#lease.findMissedDecision(session.peerId, clock.monotonicMs());
      return { role, ...(commitQc && { commitQc }) };
    }
    if (ask === 'sign') {
      this.#checkLease(session, body);
      const signed = answers.sign(body);
      this.#lease.onSigned(body, clock.monotonicMs());
      return signed;
    }
    // `decodeRequest` has validated the body against the schema of its method.
    return answers[ask](body as never);
  }

  #onReport(node: string, report: NodeReport): Role {
    const { answers, clock, log, metrics } = this.#options;
    const [signedHeight, nowMs, former] = [answers.record({}).height, clock.monotonicMs(), this.#lease.holder];
    const cause = this.#lease.onReport(node, report, signedHeight, nowMs);
    if (cause !== null) {
      metrics.takeovers.inc({ cause });
      const level = cause === 'vacant' || cause === 'handover' ? 'info' : 'warn';
      log[level]({ node, former, cause, height: report.height }, 'the signer now serves this node');
    }
    return this.#lease.roleOf(node, signedHeight, nowMs);
  }

  /** @throws SIGNER_STANDBY */
  #checkLease({ peerId, hasReported }: Session, { height }: SignRequest): void {
    // A node that has just reconnected has not reported yet.
    if (!hasReported) this.#onReport(peerId, { ...IN_ROUNDS, height });
    if (!this.#lease.isHeldBy(peerId)) throw new CodedError('SIGNER_STANDBY', SIGNER_ERRORS.SIGNER_STANDBY);
  }

  #onHello(session: Session, networkId: string): object {
    const { answers, log } = this.#options;
    if (networkId !== this.#options.networkId) {
      throw new CodedError(
        'SIGNER_LINK_NETWORK',
        `The signer is on network ${this.#options.networkId}, but the node is on ${networkId}. Check both genesis files and the signer address. A second launch needs \`potoroo genesis relaunch\` in both homes.`,
        { signer: this.#options.networkId, node: networkId },
      );
    }
    session.hasHello = true;
    const former = this.#sessions.get(session.peerId);
    this.#sessions.set(session.peerId, session);
    if (former !== session) log.info({ node: session.peerId }, 'node connected');
    if (former !== undefined && former !== session) this.#replace(former);
    return answers.identity({});
  }

  /** Only a second node with the same link key reads the notice. A node that reconnects has closed its end. */
  #replace(former: Session): void {
    former.hasHello = false;
    const code = 'SIGNER_LINK_REPLACED';
    const message = 'Another connection took the signer over.';
    former.stream.send(FRAME_ANSWER, encodeResponse({ id: 0, error: { code, message, data: {} } }));
    former.stream.finish('it was replaced by a newer connection');
  }
}

/** Refuses other peers after the Noise handshake has authenticated them, before any request is read. */
function allowOnly({ allowed, clock, log }: RemoteServerOptions): ConnectionGater {
  const logLimiter = new RateLimiter(LOG_RATE, MAX_LOGGED_PEERS);
  return {
    denyInboundEncryptedConnection(peer: PeerId) {
      const node = peer.toString();
      if (allowed.has(node)) return false;
      if (logLimiter.take(node, 1, clock.monotonicMs()))
        log.warn({ node }, 'refused a node that is not listed in --allow');
      return true;
    },
  };
}
