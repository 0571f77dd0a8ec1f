import { recordMs } from '../record/histogram.ts';
import type { Kind } from '../record/run.ts';
import type { SignedTransaction } from './plan.ts';
import type { LoadStep } from './step.ts';
import type { Timeline } from './timeline.ts';

/** A node that is this far behind another is taken to be down, and the other's block counts. */
export const LAG_LIMIT_MS = 5_000;
/** A node could invent any number of codes. */
const MAX_CODES = 50;

export interface Tracked {
  readonly hash: string;
  /** Empty once they are no longer needed. */
  bytes: string;
  readonly kind: Kind;
  readonly step: LoadStep;
  readonly dueMs: number;
  state: 'queued' | 'sent' | 'accepted' | 'lost' | 'done';
  /** The node that it was last sent to. */
  node: number;
  /** Whose report of its block ends its latency: that node's, any node's, or the response to a wallet. */
  witness: 'node' | 'any' | 'response';
  /** A request went unanswered, so any node may have it. */
  isInDoubt: boolean;
}

interface TrackerEvents {
  onAccepted(transaction: Tracked): void;
  onCommit(transaction: Tracked, latencyMs: number): void;
}

/**
 * Follows each transaction from its due time to its outcome, and then forgets it. Reports may arrive in any order, and
 * more than once. Times are in ms since the start of the run.
 */
export class Tracker {
  readonly #timeline: Timeline;
  readonly #events: TrackerEvents;
  readonly #open = new Map<string, Tracked>();
  /** When each was first seen in a block of another node than its witness. Oldest first. */
  readonly #seen = new Map<Tracked, number>();
  #lost = 0;

  constructor(timeline: Timeline, events: TrackerEvents) {
    this.#timeline = timeline;
    this.#events = events;
  }

  /** The transactions that have no outcome yet. */
  get awaited(): number {
    return this.#open.size - this.#lost;
  }

  add({ hash, bytes }: SignedTransaction, kind: Kind, step: LoadStep, dueMs: number): Tracked {
    const one: Tracked = { hash, bytes, kind, step, dueMs, state: 'queued', node: 0, witness: 'any', isInDoubt: false };
    this.#open.set(hash, one);
    return one;
  }

  /** Forgets a transaction that was never sent. Returns false for any other. */
  withdraw(one: Tracked): boolean {
    if (one.state !== 'queued') return false;
    one.step.reached.dropped++;
    this.#forget(one);
    return true;
  }

  /** Returns false if it must not be sent, because its fate is known. */
  sending(one: Tracked, node: number, witness: Tracked['witness']): boolean {
    if (one.state === 'queued') one.step.reached.sent++;
    else if (one.state !== 'sent') return false;
    one.state = 'sent';
    one.node = node;
    if (!one.isInDoubt) one.witness = witness;
    return true;
  }

  unanswered(one: Tracked, nowMs: number): void {
    one.isInDoubt = true;
    this.#trustAnyNode(one, nowMs);
  }

  accepted(one: Tracked, nowMs: number): void {
    this.#accept(one, nowMs);
    if (one.witness === 'response') this.#trustAnyNode(one, nowMs);
  }

  refused(one: Tracked, code: string, nowMs: number): void {
    if (this.#seen.has(one)) this.committed(one, nowMs);
    if (one.state !== 'sent') return;
    const { refused } = one.step;
    const name = code in refused || Object.keys(refused).length < MAX_CODES ? code : 'other';
    refused[name] = (refused[name] ?? 0) + 1;
    this.#timeline.at(nowMs).refused++;
    this.#forget(one);
  }

  /** Records that a node has durably committed a block with this transaction, which may be anyone's. */
  seen(hash: string, node: number, nowMs: number): void {
    const one = this.#open.get(hash);
    if (one === undefined || one.state === 'queued') return;
    if (one.witness === 'any' || (one.witness === 'node' && one.node === node)) this.committed(one, nowMs);
    else if (!this.#seen.has(one)) this.#seen.set(one, nowMs);
  }

  /** Stops waiting for the witnesses of the transactions that other nodes have had in a block for so long. */
  commitSeen(nowMs: number, limitMs = LAG_LIMIT_MS): void {
    for (const [one, seenMs] of this.#seen) {
      if (nowMs - seenMs < limitMs) break;
      this.committed(one, nowMs);
    }
  }

  committed(one: Tracked, nowMs: number): void {
    if (one.state === 'done') return;
    this.#accept(one, nowMs);
    if (one.state === 'lost') this.#countLost(one, -1);
    const latencyMs = nowMs - one.dueMs;
    one.step.reached.committed++;
    recordMs(one.step.latency, latencyMs);
    recordMs(this.#timeline.at(one.dueMs).latency, latencyMs);
    this.#timeline.at(nowMs).committed++;
    this.#forget(one);
    this.#events.onCommit(one, latencyMs);
  }

  /** The transactions that this node has accepted, and that have no outcome yet. */
  listAccepted(node: number): Tracked[] {
    return [...this.#open.values()].filter((one) => one.state === 'accepted' && one.node === node);
  }

  /** Records that the accepting node's mempool lacks it. It stays tracked, because another mempool may have it. */
  missing(one: Tracked): void {
    if (one.state !== 'accepted' || this.#seen.has(one)) return;
    one.state = 'lost';
    this.#countLost(one, 1);
  }

  #countLost(one: Tracked, change: number): void {
    one.step.reached.lost += change;
    this.#lost += change;
  }

  #trustAnyNode(one: Tracked, nowMs: number): void {
    one.witness = 'any';
    if (this.#seen.has(one)) this.committed(one, nowMs);
  }

  #accept(one: Tracked, nowMs: number): void {
    if (one.state !== 'sent') return;
    one.state = 'accepted';
    one.bytes = '';
    one.step.reached.accepted++;
    this.#timeline.at(nowMs).accepted++;
    this.#events.onAccepted(one);
  }

  #forget(one: Tracked): void {
    one.state = 'done';
    this.#open.delete(one.hash);
    this.#seen.delete(one);
  }
}
