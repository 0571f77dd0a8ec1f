import { toHex } from '#chain/encoding/hex.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { BatchStore } from './batch-store.ts';
import type { CompactHost } from './host.ts';
import { type Compact, encodeMissing, expandCompact } from './packets.ts';

/** A missing batch is usually on its way. It is given about as long as a request would take. */
const NEAR_WAIT_MS = 20;
const DISTANT_WAIT_MS = 200;
/** After a round without an answer, the peer's later messages and its offer of the whole proposal take effect. */
const ANSWER_MS = 2_000;
/** A late answer is still used for this long, because a slow link would otherwise carry the bytes twice. */
const LATE_ANSWER_MS = 20_000;
/** A leader may propose the next block before a slow validator has the last one. */
const MAX_AWAITED_PER_PEER = 2;
/** Messages that wait behind one proposal. One more releases them all. */
const MAX_HELD = 64;

interface Awaited {
  readonly peer: string;
  readonly compact: Compact;
  /** The bytes of each run, as far as they are known. */
  readonly parts: (Uint8Array | undefined)[];
  /** The indexes of the runs that wait for each batch. */
  readonly lacking: Map<string, number[]>;
  /** The indexes of the requested runs. Null before the request. */
  requested: number[] | null;
  /** Deliveries of the peer's later messages. Null once the answer is overdue. */
  held: (() => void)[] | null;
  cancelTimer(): void;
}

/** Restores proposals from gossip batches. It waits briefly for missing ones, and then makes one request for all. */
export class CompactReceiver {
  readonly #host: CompactHost;
  readonly #store: BatchStore;
  /** Oldest first. The array is replaced on each change, because a delivery may happen during a loop over it. */
  #awaited: readonly Awaited[] = [];
  /** Each sentry of a leader sends the same proposal. */
  #last: { readonly id: string; readonly proposal: Uint8Array } | undefined;

  constructor(host: CompactHost, store: BatchStore) {
    this.#host = host;
    this.#store = store;
  }

  onCompact(peer: string, compact: Compact): void {
    if (this.#last?.id === compact.id && this.#last.proposal.length === compact.size) {
      this.#host.deliver(peer, this.#last.proposal);
      return;
    }
    const earlier = this.#awaited.filter((one) => one.peer === peer);
    if (earlier.some((one) => one.compact.id === compact.id)) return;
    if (earlier.length >= MAX_AWAITED_PER_PEER) this.#drop(earlier[0]!);
    const parts = compact.runs.map((run) => this.#store.read(run));
    const lacking = new Map<string, number[]>();
    for (const [index, { batch }] of compact.runs.entries()) {
      if (parts[index] !== undefined) continue;
      if (!lacking.has(batch)) lacking.set(batch, []);
      lacking.get(batch)!.push(index);
    }
    const awaited: Awaited = { peer, compact, parts, lacking, requested: null, held: [], cancelTimer: () => undefined };
    this.#awaited = [...this.#awaited, awaited];
    if (lacking.size === 0) {
      this.#host.count('known');
      this.#restore(awaited);
      return;
    }
    const waitMs = this.#host.isDistant(peer) ? DISTANT_WAIT_MS : NEAR_WAIT_MS;
    awaited.cancelTimer = this.#host.clock.after(waitMs, () => this.#request(awaited));
  }

  /** The store has a new batch. */
  onBatch(id: string): void {
    for (const awaited of this.#awaited) {
      const { compact, parts, lacking, requested } = awaited;
      for (const index of lacking.get(id) ?? []) parts[index] = this.#store.read(compact.runs[index]!);
      if (!lacking.delete(id) || parts.includes(undefined)) continue;
      if (requested === null) this.#host.count('awaited');
      this.#restore(awaited);
    }
  }

  onFill(peer: string, id: string, bytes: Uint8Array): void {
    const awaited = this.#awaited.find((one) => one.peer === peer && one.compact.id === id);
    if (!awaited?.requested) return;
    let at = 0;
    for (const index of awaited.requested) {
      const { length } = awaited.compact.runs[index]!;
      awaited.parts[index] = bytes.subarray(at, at + length);
      at += length;
    }
    this.#restore(awaited);
  }

  /** A message has arrived whole, which ends any wait for it. */
  onMessage(message: Uint8Array): void {
    const mayBeAwaited = this.#awaited.some(({ compact }) => compact.size === message.length);
    if (mayBeAwaited) this.#complete(toHex(sha256(message)), message);
  }

  /** True if this peer's offer of the proposal needs no pull. */
  isExpected(peer: string, id: string): boolean {
    return this.#awaited.some((one) => one.peer === peer && one.compact.id === id && one.held !== null);
  }

  /**
   * Delivers a peer's message after its proposals. Consensus would download the whole block if a certificate overtook
   * it. A peer can delay only its own messages in this way.
   */
  deliverInOrder(peer: string, deliver: () => void): void {
    const awaited = this.#awaited.findLast((one) => one.peer === peer && one.held !== null);
    if (!awaited?.held) deliver();
    else if (awaited.held.push(deliver) > MAX_HELD) release(awaited);
  }

  /** A stream to or from the peer has ended, and a request or its answer may be lost. */
  onInterrupted(peer: string): void {
    for (const awaited of this.#awaited) if (awaited.peer === peer) release(awaited);
  }

  stop(): void {
    for (const awaited of this.#awaited) awaited.cancelTimer();
    this.#awaited = [];
  }

  #request(awaited: Awaited): void {
    const { clock } = this.#host;
    awaited.requested = awaited.parts.flatMap((part, index) => (part === undefined ? [index] : []));
    awaited.cancelTimer = clock.after(ANSWER_MS, () => {
      awaited.cancelTimer = clock.after(LATE_ANSWER_MS, () => this.#drop(awaited));
      release(awaited);
    });
    this.#host.count('requested');
    this.#host.send(awaited.peer, encodeMissing(awaited.compact.id, awaited.requested));
  }

  #restore(awaited: Awaited): void {
    const { compact, parts } = awaited;
    const proposal = expandCompact(compact, parts as Uint8Array[]);
    if (proposal.length !== compact.size || toHex(sha256(proposal)) !== compact.id) {
      this.#drop(awaited);
      return;
    }
    this.#store.onProposed(proposal, compact.runs);
    this.#last = { id: compact.id, proposal };
    this.#complete(compact.id, proposal);
  }

  /** The size must match too, because a peer's rate limit is charged by the size that it claims. */
  #complete(id: string, proposal: Uint8Array): void {
    for (const awaited of this.#awaited) {
      if (awaited.compact.id !== id || awaited.compact.size !== proposal.length) continue;
      this.#host.deliver(awaited.peer, proposal);
      this.#forget(awaited);
    }
  }

  #drop(awaited: Awaited): void {
    this.#host.count('dropped');
    this.#forget(awaited);
  }

  #forget(awaited: Awaited): void {
    this.#awaited = this.#awaited.filter((one) => one !== awaited);
    awaited.cancelTimer();
    awaited.lacking.clear();
    release(awaited);
  }
}

function release(awaited: Awaited): void {
  const { held } = awaited;
  awaited.held = null;
  for (const deliver of held ?? []) deliver();
}
