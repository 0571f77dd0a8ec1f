import type { Libp2p, PrivateKey } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { Logger } from 'pino';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { afterAwake, type Clock } from '#runtime/clock.ts';
import { CodedError, fromErrorRecord, hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { Frame } from '#runtime/formats/frame.ts';
import type { Random } from '#runtime/random.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import {
  decodeResponse,
  encodeRequest,
  FRAME_ANSWER,
  FRAME_REQUEST,
  type Identity,
  parseReply,
  REMOTE_PROTOCOL,
  type RemoteMethod,
  type RemoteMethods,
  type RemoteRequest,
} from '../core/remote-wire.ts';
import { SIGNER_ERRORS } from '../errors.ts';
import type { RemoteMetrics } from '../metrics.ts';
import { NODE_STATES, type NodeReport, type ReportReply, type Role } from '../protocol.ts';
import { createLinkHost, LINK_TIMEOUT_MS } from './link-host.ts';
import { LinkStream } from './link-stream.ts';
import type { SignerIdentityCache } from './signer-identity-cache.ts';

/** Shorter than the 5 s timeout of consensus, so that it sees SIGNER_UNREACHABLE instead of its own deadline. */
const ANSWER_TIMEOUT_MS = 4_000;
/** A validator cannot vote without its signer, so it reconnects more often than to a peer. */
const LONGEST_WAIT_MS = 3_000;
/** The delay after another node took over the connection. Without it, the two would displace each other constantly. */
const REPLACED_WAIT_MS = 15_000;
/** The code for every connection failure that has no signer error code of its own. */
const UNREACHED = 'SIGNER_UNREACHABLE';
/** The most pending requests. Signing, witnessing, certifying and checkpoints each send one at a time. */
const MAX_OPEN = 64;

export interface RemoteClientOptions {
  /** Multiaddr that ends with the signer's peer id. */
  readonly address: string;
  /** This end's identity, which the signer must allow. */
  readonly key: PrivateKey;
  readonly networkId: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: RemoteMetrics;
  readonly remembered: SignerIdentityCache;
}

interface Open {
  readonly stream: LinkStream;
  readonly settle: (answer: { body: unknown } | { error: unknown }) => void;
}

/**
 * The node's side of a remote signer connection. It reconnects indefinitely. While the signer is disconnected, new and
 * pending requests fail with SIGNER_UNREACHABLE. They are safe to retry, because the signer returns the same result.
 */
export class RemoteClient {
  readonly #options: RemoteClientOptions;
  readonly #host: Libp2p;
  readonly #open = new Map<number, Open>();
  #stream: LinkStream | undefined;
  /** True once the signer's identity has been given to other actors. */
  #isIdentityShared = false;
  #nextId = 0;
  #failures = 0;
  /** The error that was last logged for the current outage. */
  #loggedError: string | undefined;
  /** The cause of the current outage, if known. */
  #cause: string | undefined;
  #replaced = false;
  #stopped = false;
  #cancelRetry: () => void = () => undefined;

  private constructor(options: RemoteClientOptions, host: Libp2p) {
    this.#options = options;
    this.#host = host;
  }

  /** Resolves after the first connection attempt, whether or not it succeeded. */
  static async start(options: RemoteClientOptions): Promise<RemoteClient> {
    const host = await createLinkHost({ key: options.key, listen: [], gate: {} });
    await host.start();
    const client = new RemoteClient(options, host);
    await client.#connect();
    return client;
  }

  /** The last identity that the signer reported. @throws SIGNER_UNREACHABLE if it has never connected */
  identity(): Identity {
    const { identity } = this.#options.remembered;
    this.#isIdentityShared = identity !== undefined;
    if (identity !== undefined) return identity;
    throw this.#unreachable(this.#cause ?? 'this node has never reached it');
  }

  /** While the signer is unreachable, returns the last certificate until it expires. @throws as `ask` */
  async certify(body: RemoteMethods['certify']['body']): Promise<RemoteMethods['certify']['reply']> {
    const { remembered, clock } = this.#options;
    try {
      const reply = await this.ask('certify', body);
      remembered.certified(reply.certificate);
      return reply;
    } catch (error) {
      const certificate = remembered.certificate(body.peerId, clock.now());
      if (certificate === undefined || !hasCode(error, 'SIGNER_UNREACHABLE')) throw error;
      return certificate;
    }
  }

  /** @throws as `ask` */
  async report(report: NodeReport): Promise<ReportReply & { role: Role }> {
    const { metrics } = this.#options;
    const reply = await this.ask('report', report);
    const role = reply.role!;
    metrics.active.set(Number(role.term > 0));
    for (const state of NODE_STATES) metrics.nodes.set({ state }, role.nodes[state]);
    return { ...reply, role };
  }

  /** @throws SIGNER_UNREACHABLE, MAILBOX_FULL, or the signer's own error */
  async ask<K extends RemoteMethod>(ask: K, body: RemoteMethods[K]['body']): Promise<RemoteMethods[K]['reply']> {
    const stream = this.#stream;
    if (stream === undefined) throw this.#unreachable(this.#cause ?? 'there is no connection');
    const { clock, metrics } = this.#options;
    const sinceNs = clock.monotonicNs();
    const reply = await this.#exchange(stream, ask, body);
    // Reports are frequent and write nothing, so they would hide a slow disk.
    if (ask !== 'report') metrics.seconds.observe(Number(clock.monotonicNs() - sinceNs) / 1e9);
    return reply;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cancelRetry();
    this.#stream?.close('the node is stopping');
    this.#failAll(this.#stream, 'the node is stopping');
    await this.#host.stop();
  }

  async #exchange<K extends RemoteMethod>(
    stream: LinkStream,
    ask: K,
    body: RemoteMethods[K]['body'],
  ): Promise<RemoteMethods[K]['reply']> {
    if (this.#open.size >= MAX_OPEN) {
      throw new CodedError('MAILBOX_FULL', 'Too many pending requests to the remote signer. Retry shortly.', { ask });
    }
    // Id 0 is reserved for unsolicited messages from the signer.
    const id = (this.#nextId++ % 0xffffffff) + 1;
    // An encoding error is the caller's fault and must not close the connection.
    const request = encodeRequest({ id, ask, body } as RemoteRequest);
    const answer = await new Promise<{ body: unknown } | { error: unknown }>((resolve) => {
      const cancel = afterAwake(this.#options.clock, ANSWER_TIMEOUT_MS, () => {
        // The machine or the link may have failed silently. Only reconnecting can tell.
        stream.close(`no answer within ${ANSWER_TIMEOUT_MS} ms`);
      });
      this.#open.set(id, {
        stream,
        settle: (given) => {
          cancel();
          this.#open.delete(id);
          resolve(given);
        },
      });
      stream.send(FRAME_REQUEST, request);
    });
    if ('error' in answer) throw answer.error;
    return parseReply(ask, answer.body);
  }

  /** Makes one connection attempt. Never throws: a failure schedules a retry. */
  async #connect(): Promise<void> {
    const { address, log, metrics, networkId } = this.#options;
    let stream: LinkStream | undefined;
    try {
      stream = await this.#dial();
      const identity = await this.#exchange(stream, 'hello', { networkId });
      this.#checkIdentity(identity);
      if (this.#stopped) throw this.#unreachable('the node is stopping');
      this.#stream = stream;
      this.#failures = 0;
      this.#loggedError = undefined;
      this.#cause = undefined;
      this.#replaced = false;
      metrics.connected.set(1);
      metrics.connects.inc({ outcome: 'connected' });
      log.info({ address, validator: toHex(identity.address) }, 'remote signer connected');
    } catch (error) {
      stream?.close('the handshake failed');
      if (this.#stopped) return;
      metrics.connects.inc({ outcome: 'failed' });
      this.#logFailure(error);
      this.#retry();
    }
  }

  async #dial(): Promise<LinkStream> {
    const signal = AbortSignal.timeout(LINK_TIMEOUT_MS);
    const connection = await this.#host.dial(multiaddr(this.#options.address), { signal, force: true });
    try {
      const stream = await connection.newStream(REMOTE_PROTOCOL, { signal });
      const link: LinkStream = new LinkStream(stream, this.#options.clock, {
        frame: (frame) => this.#onFrame(frame),
        closed: (reason) => {
          connection.abort(new Error(reason));
          this.#onClosed(link, reason);
        },
      });
      return link;
    } catch (error) {
      connection.abort(error as Error);
      if ((error as Error).name !== 'UnsupportedProtocolError') throw error;
      throw new CodedError('SIGNER_OUTDATED', SIGNER_ERRORS.SIGNER_OUTDATED);
    }
  }

  /**
   * If the validator key behind the peer id has changed, the node must restart, because its state is for the old key.
   */
  #checkIdentity(identity: Identity): void {
    const { remembered } = this.#options;
    const before = remembered.identity;
    if (this.#isIdentityShared && before !== undefined && !equalBytes(before.publicKey, identity.publicKey)) {
      throw new CodedError(
        'SIGNER_KEY_CHANGED',
        `The validator of the remote signer changed from ${toHex(before.address)} to ${toHex(identity.address)}. If that is intended, restart this node.`,
        { address: toHex(identity.address) },
      );
    }
    remembered.met(identity);
  }

  #onFrame({ kind, payload }: Frame): void {
    if (kind !== FRAME_ANSWER)
      throw new CodedError('SIGNER_LINK_MALFORMED', 'The signer sent a frame of unknown kind.');
    const { id, ...answer } = decodeResponse(payload);
    if (!('error' in answer)) {
      this.#open.get(id)?.settle(answer);
      return;
    }
    if (answer.error.code === 'SIGNER_LINK_REPLACED') this.#replaced = true;
    this.#open.get(id)?.settle({ error: fromErrorRecord(answer.error) });
  }

  #onClosed(stream: LinkStream, reason: string): void {
    const { log, metrics, address } = this.#options;
    this.#failAll(stream, reason);
    if (this.#stream !== stream) return;
    this.#stream = undefined;
    metrics.connected.set(0);
    metrics.active.set(0);
    metrics.nodes.reset();
    if (this.#stopped) return;
    const why = this.#replaced ? 'another node took over its connection' : reason;
    log.warn({ address, reason: why }, 'remote signer is unreachable: nothing is signed until it reconnects');
    this.#loggedError = UNREACHED;
    this.#cause = why;
    this.#retry();
  }

  #failAll(stream: LinkStream | undefined, reason: string): void {
    for (const open of [...this.#open.values()]) {
      if (open.stream === stream) open.settle({ error: this.#unreachable(reason) });
    }
  }

  /** Logs once per outage, and again if the cause changes. */
  #logFailure(error: unknown): void {
    const { address, log } = this.#options;
    const { code, message } = toErrorRecord(error);
    // All system and libp2p errors mean the same thing: no signer at that address accepts this node.
    const kind = code in SIGNER_ERRORS ? code : UNREACHED;
    const level = kind === this.#loggedError ? 'debug' : 'warn';
    this.#loggedError = kind;
    this.#cause = kind === UNREACHED ? undefined : `${code}: ${message}`;
    const fields = { address, own_peer_id: this.#host.peerId.toString(), reason: message };
    if (kind !== UNREACHED) log[level]({ ...fields, code }, 'the remote signer cannot be used');
    else
      log[level](
        fields,
        'cannot connect to the remote signer: check that it is running, with --allow for the peer id of this node',
      );
  }

  #retry(): void {
    if (this.#stopped) return;
    const { clock, random } = this.#options;
    const waitMs = this.#replaced
      ? REPLACED_WAIT_MS
      : backoffMs(Math.max(0, this.#failures - 1), random.fraction(), LONGEST_WAIT_MS);
    this.#failures++;
    this.#cancelRetry = clock.after(waitMs, () => void this.#connect());
  }

  #unreachable(reason: string): CodedError {
    const { address } = this.#options;
    // The address is omitted, because this message appears in the public health endpoint.
    return new CodedError(
      'SIGNER_UNREACHABLE',
      `The remote signer (signer.remote) is unreachable (${reason}). The node keeps reconnecting.`,
      { address },
    );
  }
}
