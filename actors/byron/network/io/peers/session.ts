import { formatAddress, type PeerAddress } from '#actors/byron/peering/address.ts';
import { ChangeNotifier } from '#actors/byron/peering/change-notifier.ts';
import { tracesForPeer } from '#actors/byron/traces.ts';
import { CodedError } from '#runtime/errors.ts';
import { Candidate } from '../../core/candidate.ts';
import { blockFetch } from '../../core/protocols/block-fetch.ts';
import { chainSync } from '../../core/protocols/chain-sync.ts';
import type { NegotiatedVersion } from '../../core/protocols/handshake.ts';
import { keepAlive } from '../../core/protocols/keep-alive.ts';
import { type PeerSharingMessage, peerSharing } from '../../core/protocols/peer-sharing.ts';
import type { PeerEncoding } from '../../core/protocols/transaction-encoding.ts';
import { txSubmission } from '../../core/protocols/tx-submission.ts';
import type { NetworkContext } from '../context.ts';
import { fetchBlocks } from '../initiator/block-fetch.ts';
import { type ChainSyncState, findIntersection, followHeaders } from '../initiator/chain-sync.ts';
import { runKeepAlive } from '../initiator/keep-alive.ts';
import { offerTransactions } from '../initiator/tx-submission.ts';
import type { Channel } from '../mux/channel.ts';
import type { Connection } from '../mux/connection.ts';
import { serve } from '../mux/serve.ts';
import { serveBlocks } from '../responder/block-fetch.ts';
import { serveHeaders } from '../responder/chain-sync.ts';
import { serveKeepAlive } from '../responder/keep-alive.ts';
import { servePeers } from '../responder/peer-sharing.ts';
import { receiveTransactions } from '../responder/tx-submission.ts';

/** Time for all mini-protocols to terminate. */
const LEAVE_MS = 10_000;

export interface SessionOptions {
  /** The peer's listen address, or the source address of an inbound connection. */
  readonly peer: PeerAddress;
  readonly connection: Connection;
  readonly agreement: NegotiatedVersion;
  /** The peer opened the connection. */
  readonly isInbound: boolean;
  readonly shared: NetworkContext;
  readonly knownPeers: (count: number) => readonly PeerAddress[];
}

/** Runs the mini-protocols with one peer after the handshake. */
export class PeerSession {
  readonly peer: PeerAddress;
  readonly #connection: Connection;
  readonly #shared: NetworkContext;
  readonly #encoding: PeerEncoding;
  readonly #sharing: Channel<PeerSharingMessage> | undefined;
  #followed: ChainSyncState | undefined;
  /** Round-trip time of the last keep-alive. */
  roundTripMs: number | undefined;

  constructor({ peer, connection, agreement, isInbound, shared, knownPeers }: SessionOptions) {
    this.peer = peer;
    this.#connection = connection;
    this.#shared = { ...shared, traces: tracesForPeer(shared.traces, formatAddress(peer)) };
    this.#encoding = shared.encodings.open(peer);
    void connection.closed.then(() => shared.encodings.close(peer, this.#encoding));
    const isDuplex = !agreement.initiatorOnly;
    if (isInbound || isDuplex) this.#serve(agreement, knownPeers);
    if (!isInbound || isDuplex) {
      const keepAliveTask = runKeepAlive(connection.open(keepAlive, 'client'), shared.clock, (roundTripMs) => {
        this.roundTripMs = roundTripMs;
      });
      connection.run(keepAliveTask);
      if (agreement.peerSharing) this.#sharing = connection.open(peerSharing, 'client');
    }
    connection.settled();
  }

  /** Promotes the peer to hot: starts chain-sync, block-fetch and tx-submission. */
  promoteToHot(): void {
    const connection = this.#connection;
    connection.run(this.#follow());
    connection.run(offerTransactions(connection.open(txSubmission, 'client'), this.#shared, this.#encoding));
  }

  /** True if a peer-sharing request can be sent now. */
  get sharesPeers(): boolean {
    return this.#sharing?.unanswered === 0;
  }

  /** Sends a peer-sharing request. */
  async requestPeers(count: number): Promise<readonly PeerAddress[]> {
    try {
      await this.#sharing?.send({ type: 'ask', count });
      const answer = await this.#sharing?.receive();
      return answer?.type === 'peers' ? answer.peers.slice(0, count) : [];
    } catch (error) {
      this.#connection.close(error as Error);
      return [];
    }
  }

  /** Terminates the mini-protocols, then closes the connection. */
  closeGracefully(): void {
    const reason = new CodedError('PEER_CLOSED', 'the peer was replaced by peer churn');
    this.#shared.clock.after(LEAVE_MS, () => this.#connection.close(reason));
    this.#stopFollowing();
  }

  async #follow(): Promise<void> {
    const connection = this.#connection;
    const headers = connection.open(chainSync, 'client');
    const blocks = connection.open(blockFetch, 'client');
    const intersection = await findIntersection(headers, this.#shared);
    const followed: ChainSyncState = {
      candidate: new Candidate(intersection),
      news: new ChangeNotifier(),
      isStopping: false,
    };
    this.#followed = followed;
    // Tasks that wait for this peer would otherwise wait forever.
    void connection.closed.then(() => this.#stopFollowing());
    connection.run(fetchBlocks(blocks, followed, this.#shared));
    await followHeaders(headers, followed, this.#shared);
  }

  #stopFollowing(): void {
    if (!this.#followed) return;
    this.#followed.isStopping = true;
    this.#followed.news.notify();
  }

  #serve(agreement: NegotiatedVersion, knownPeers: SessionOptions['knownPeers']): void {
    const connection = this.#connection;
    const shared = this.#shared;
    serve(connection, chainSync, (channel) => serveHeaders(channel, shared));
    serve(connection, blockFetch, (channel) => serveBlocks(channel, shared));
    serve(connection, txSubmission, (channel) => receiveTransactions(channel, shared, this.#encoding));
    serve(connection, keepAlive, serveKeepAlive);
    if (agreement.peerSharing) serve(connection, peerSharing, (channel) => servePeers(channel, knownPeers));
  }
}
