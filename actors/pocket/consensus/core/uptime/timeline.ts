/**
 * What a validator's node was doing when, which explains a block that lacks its signature. The vote for a block is
 * wanted between that block's timestamp and the next one's, so the cause is what took most of that time. A node often
 * learns of the block much later, and what it does then says nothing.
 */

/** Why a block lacks the signature. With `standby`, another node had the key's turn. */
export const MISS_CAUSES = ['no_proposal', 'late_execution', 'signer', 'late_vote', 'down', 'standby'] as const;
export type MissCause = (typeof MISS_CAUSES)[number];

/** The node between two inputs of the core. */
export interface Activity {
  readonly height: bigint;
  /** The last height for which it has sent a COMMIT vote. */
  readonly votedHeight: bigint;
  /** True if it has accepted a proposal in its current round. */
  readonly hasProposal: boolean;
  /** True while a block is executed or stored. */
  readonly isExecuting: boolean;
  /** True from a request to the signer until its next signature. */
  readonly awaitsSigner: boolean;
  /** True while it catches up, or does not know the network's height. */
  readonly isBehind: boolean;
  readonly isStandby: boolean;
}

/** It lasts until the next one begins. */
interface Span extends Pick<Activity, 'height' | 'votedHeight' | 'hasProposal'> {
  readonly fromMs: number;
  /** What keeps the node from voting. Null if it only waits for the other validators. */
  readonly obstacle: MissCause | null;
}

/** A height has about ten. */
export const MAX_SPANS = 4_096;
/** A node that finds itself behind this soon after an outage is behind because of it. */
const RECOVERY_MS = 2_000;
/** A span that applies to all heights alike. Without its height, a long sync is a single span. */
const ANY_HEIGHT = { height: 0n, hasProposal: false } as const;

export class Timeline {
  readonly #maxSilenceMs: number;
  /** Invariant: never empty, and ordered by time. */
  readonly #spans: Span[] = [{ ...ANY_HEIGHT, votedHeight: 0n, fromMs: Number.NEGATIVE_INFINITY, obstacle: 'down' }];
  #recordedMs = Number.NEGATIVE_INFINITY;
  /** When the last outage ended. */
  #resumedMs = Number.NEGATIVE_INFINITY;
  /** Why the node has fallen behind. Null while it is not. */
  #lagCause: MissCause | null = null;

  /** @param maxSilenceMs after a longer time without a record, the process must have been suspended */
  constructor(maxSilenceMs: number) {
    this.#maxSilenceMs = maxSilenceMs;
  }

  get size(): number {
    return this.#spans.length;
  }

  record(activity: Activity, nowMs: number): void {
    // The clock may have been set back.
    while (this.#spans.length > 1 && this.#last.fromMs > nowMs) this.#spans.pop();
    if (nowMs - this.#recordedMs > this.#maxSilenceMs) this.#recordOutage(nowMs);
    this.#recordedMs = nowMs;
    this.#lagCause = activity.isBehind ? (this.#lagCause ?? this.#explainLag(nowMs)) : null;
    const { height, hasProposal, votedHeight } = activity;
    const general = activity.isStandby ? 'standby' : this.#lagCause;
    if (general) this.#add({ ...ANY_HEIGHT, votedHeight, fromMs: nowMs, obstacle: general });
    else this.#add({ height, hasProposal, votedHeight, fromMs: nowMs, obstacle: findObstacle(activity) });
  }

  /** Why the vote for a block is missing. @param fromMs its timestamp @param toMs that of the next block */
  explain(height: bigint, fromMs: number, toMs: number): MissCause {
    const durations = new Map<MissCause, number>();
    for (const [index, span] of this.#spans.entries()) {
      if (span.fromMs >= toMs) break;
      const durationMs = Math.min(toMs, this.#spans[index + 1]?.fromMs ?? toMs) - Math.max(fromMs, span.fromMs);
      const cause = durationMs > 0 && blame(span, height);
      if (cause) durations.set(cause, (durations.get(cause) ?? 0) + durationMs);
    }
    // Without any, the decision has overtaken the proposal.
    return [...durations].sort(([, a], [, b]) => b - a)[0]?.[0] ?? 'no_proposal';
  }

  /** Drops what only an earlier block could need. */
  forgetBefore(timeMs: number): void {
    let count = 0;
    while ((this.#spans[count + 1]?.fromMs ?? Number.POSITIVE_INFINITY) <= timeMs) count++;
    this.#spans.splice(0, count);
  }

  get #last(): Span {
    return this.#spans.at(-1)!;
  }

  #recordOutage(nowMs: number): void {
    const { votedHeight, obstacle } = this.#last;
    if (obstacle !== 'standby') this.#add({ ...ANY_HEIGHT, votedHeight, fromMs: this.#recordedMs, obstacle: 'down' });
    this.#resumedMs = nowMs;
    this.#lagCause = null;
  }

  /** The blocks that pass during a catch-up are missed for the same reason as those before it. */
  #explainLag(nowMs: number): MissCause {
    if (nowMs - this.#resumedMs < RECOVERY_MS) return 'down';
    const { obstacle } = this.#last;
    return obstacle === null || obstacle === 'standby' ? 'no_proposal' : obstacle;
  }

  #add(span: Span): void {
    if (isSame(this.#last, span)) return;
    this.#spans.push(span);
    if (this.#spans.length > MAX_SPANS) this.#spans.splice(1, 1);
  }
}

/** A vote is signed while its block is executed, and a working signer is done long before. */
function findObstacle({ awaitsSigner, isExecuting }: Activity): MissCause | null {
  if (awaitsSigner) return 'signer';
  return isExecuting ? 'late_execution' : null;
}

/** What a span contributes to a missing vote at this height. Null if the node had moved on. */
function blame(span: Span, height: bigint): MissCause | null {
  const { obstacle } = span;
  if (obstacle === 'standby') return obstacle;
  if (span.votedHeight >= height) return 'late_vote';
  if (span.height > height) return null;
  if (span.height < height) return obstacle ?? 'no_proposal';
  // Without a proposal, the node executes a block that is already decided.
  if (!span.hasProposal) return obstacle === 'signer' ? obstacle : 'no_proposal';
  return obstacle ?? 'late_vote';
}

function isSame(a: Span, b: Span): boolean {
  const isSameHeight = a.height === b.height && a.votedHeight === b.votedHeight;
  return isSameHeight && a.hasProposal === b.hasProposal && a.obstacle === b.obstacle;
}
