import { toHex } from '#chain/encoding/hex.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { TREE_COPIES } from '../tree/timing.ts';
import type { BatchStore } from './batch-store.ts';
import type { CompactHost } from './host.ts';
import { encodeCompact, encodeFill, encodePreview, type Run } from './packets.ts';
import { RunFinder } from './run-finder.ts';

/** Proposals that are kept for requests, and for how long. A request comes within a round trip and a short wait. */
const MAX_KEPT = 4;
const KEPT_MS = 5_000;

interface Sent {
  readonly id: string;
  readonly proposal: Uint8Array;
  readonly runs: readonly Run[];
  /** The peers that may still make their one request. */
  readonly peers: Set<string>;
  filledBytes: number;
  cancelExpiry(): void;
}

/** Sends proposals as references to gossip batches, and serves what a peer lacks from the proposal itself. */
export class CompactSender {
  readonly #host: CompactHost;
  readonly #store: BatchStore;
  readonly #finder: RunFinder;
  /** Oldest first. */
  #sent: Sent[] = [];

  constructor(host: CompactHost, store: BatchStore) {
    this.#host = host;
    this.#store = store;
    this.#finder = new RunFinder(Math.floor(host.random.fraction() * 2 ** 32));
  }

  /**
   * @param proposal must not change afterwards
   * @param maxBytes the largest compact form that is worth sending
   * @returns false if the message must be sent whole
   */
  send(peers: readonly string[], proposal: Uint8Array, maxBytes: number): boolean {
    const runs = this.#finder.find(proposal, this.#store.listShared());
    if (runs.length === 0) return false;
    this.#store.onProposed(proposal, runs);
    const id = toHex(sha256(proposal));
    const packet = encodeCompact(id, proposal, runs);
    if (packet.length > maxBytes) return false;
    const cancelExpiry = this.#host.clock.after(KEPT_MS, () => this.#forget(sent));
    const sent: Sent = { id, proposal, runs, peers: new Set(peers), filledBytes: 0, cancelExpiry };
    if (this.#sent.push(sent) > MAX_KEPT) this.#forget(this.#sent[0]!);
    for (const peer of peers) this.#host.send(peer, packet);
    this.#host.count('sent');
    return true;
  }

  /**
   * Sends a draft block, unless its short form exceeds `maxBytes`. Nothing of it can be requested.
   * @param draft must not change afterwards
   */
  preview(peers: readonly string[], height: bigint, draft: Uint8Array, maxBytes: number): void {
    const packet = encodePreview(height, draft, this.#finder.findInDraft(draft, this.#store.listShared()));
    if (packet.length <= maxBytes) for (const peer of peers) this.#host.send(peer, packet);
  }

  onMissing(peer: string, id: string, bits: Uint8Array): void {
    const sent = this.#sent.find((one) => one.id === id && one.peers.has(peer));
    if (sent === undefined) return;
    const { proposal, runs, peers } = sent;
    const fill = encodeFill(id, proposal, runs, bits);
    sent.filledBytes += fill.length;
    // Many peers lack much, so a tree is cheaper for the rest.
    if (sent.filledBytes > TREE_COPIES * proposal.length && this.#host.sendThroughTree([...peers], proposal)) {
      this.#forget(sent);
      return;
    }
    peers.delete(peer);
    this.#host.send(peer, fill);
  }

  stop(): void {
    for (const sent of this.#sent) this.#forget(sent);
  }

  #forget(sent: Sent): void {
    sent.cancelExpiry();
    this.#sent = this.#sent.filter((one) => one !== sent);
  }
}
