import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { CompactProposals } from '../../core/compact/compact-proposals.ts';
import { decodePacket, isPacket } from '../../core/compact/packets.ts';
import { MAX_TRACKED_PEERS } from '../../core/score.ts';
import { maxDirectBytes } from '../../core/tree/timing.ts';
import type { Session } from '../connections/session.ts';
import type { TreeStreamsOptions } from './tree-streams.ts';

/** A shorter proposal is sent whole: it about fits in TCP's first window, and needs no batch to have arrived. */
export const MIN_COMPACTED_BYTES = 16_384;
/** Restored bytes per peer, as for the bodies of trees. A short packet can stand for a whole block. */
const RESTORE_RATE = { perSecond: 32 * 1024 * 1024, burst: 128 * 1024 * 1024 };
/** A message that waits behind a proposal retains its whole buffer, so one in a larger buffer does not wait. */
const MAX_HELD_BUFFER_BYTES = 128 * 1024;
/** The proposal repeats all that a preview has sent, so a preview may take only this share of its block's size. */
const MAX_PREVIEW_SHARE = 1 / 32;

export interface CompactStreamsOptions extends TreeStreamsOptions {
  readonly maxMessageBytes: number;
  /** Publishes the unfinished gossip batches at once. */
  flushGossip(): void;
  deliverPreview(height: bigint, draft: Uint8Array): void;
}

export interface CompactStreamsEvents {
  message(from: Uint8Array, message: Uint8Array): void;
  /** @returns false if no tree was started */
  sendThroughTree(peers: readonly Session[], message: Uint8Array): boolean;
}

/** Runs compact proposals and previews on the consensus streams. */
export class CompactStreams {
  readonly proposals: CompactProposals;
  readonly #options: CompactStreamsOptions;
  readonly #events: CompactStreamsEvents;
  readonly #rates = new RateLimiter(RESTORE_RATE, MAX_TRACKED_PEERS);

  constructor(options: CompactStreamsOptions, events: CompactStreamsEvents) {
    this.#options = options;
    this.#events = events;
    const { sessions, metrics, clock, random } = options;
    this.proposals = new CompactProposals({
      clock,
      random,
      isDistant: (peerId) => sessions.get(peerId)?.isDistant ?? false,
      send: (peerId, packet) => sessions.get(peerId)?.link?.push(packet),
      sendThroughTree: (peerIds, proposal) => {
        const peers = peerIds.flatMap((peerId) => sessions.get(peerId) ?? []);
        return events.sendThroughTree(peers, proposal);
      },
      deliver: (peerId, proposal) => {
        const session = sessions.get(peerId);
        if (session?.isValidator) events.message(session.addressBytes, proposal);
      },
      deliverPreview: options.deliverPreview,
      count: (outcome) => metrics.compactProposals.inc({ outcome }),
      evicted: () => metrics.dropped.inc({ what: 'stored_batch' }),
    });
  }

  /** @param message must not change afterwards @returns false if it must be sent whole */
  broadcast(peers: readonly Session[], message: Uint8Array): boolean {
    if (peers.length === 0) return false;
    // The block may have transactions of an unfinished batch, which would otherwise be sent twice.
    this.#options.flushGossip();
    const peerIds = peers.map(({ peerId }) => peerId);
    return this.proposals.sender.send(
      peerIds,
      message,
      maxDirectBytes(this.#options.treeMode, peers.length, message.length),
    );
  }

  /** Sends a draft block to the public validators. A sentry would have to pass it on whole. */
  preview(height: bigint, draft: Uint8Array): void {
    const { sessions, treeMode } = this.#options;
    const peers = sessions.all.filter(({ proven, isSentry }) => proven && !isSentry).map(({ peerId }) => peerId);
    if (peers.length === 0) return;
    this.#options.flushGossip();
    const maxBytes = MAX_PREVIEW_SHARE * maxDirectBytes(treeMode, peers.length, draft.length);
    this.proposals.sender.preview(peers, height, draft, maxBytes);
  }

  /** Takes a validator's consensus message or packet. @throws FRAME_MALFORMED */
  receive({ peerId, addressBytes }: Session, message: Uint8Array): void {
    if (isPacket(message)) {
      this.#onPacket(peerId, addressBytes, message);
      return;
    }
    const { receiver } = this.proposals;
    const deliver = (): void => this.#events.message(addressBytes, message);
    if (message.buffer.byteLength > MAX_HELD_BUFFER_BYTES) deliver();
    else receiver.deliverInOrder(peerId, deliver);
    receiver.onMessage(message);
  }

  #onPacket(peerId: string, address: Uint8Array, bytes: Uint8Array): void {
    const { maxMessageBytes, metrics, offences, clock } = this.#options;
    const packet = decodePacket(bytes, maxMessageBytes);
    if (packet.kind === 'compact' && !this.#rates.take(peerId, packet.size, clock.now())) {
      metrics.dropped.inc({ what: 'consensus_in' });
      offences.count(peerId, 'consensus_rate');
      return;
    }
    if (packet.kind === 'preview') this.proposals.previews.onPreview(address, packet);
    else this.proposals.onPacket(peerId, packet);
  }
}
