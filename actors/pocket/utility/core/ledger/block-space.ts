import type { ClaimId } from '#chain/state/relays/claim.ts';
import { messageCount } from '#chain/transactions/message-kinds.ts';
import { ibcBytesOf, type PreparedTransaction, weightOf } from './prepared-transaction.ts';
import { MAX_BLOCK_TRANSACTIONS } from './rules.ts';

/** What a proposal may contain. */
export interface BlockLimits {
  /** For transactions, each counted with `overheadBytes` more than its length. */
  readonly bytes: number;
  readonly overheadBytes: number;
  /** The budget of weight. */
  readonly transactions: number;
  /** For each session, like `proofs` and `reports`. The windows of several sessions can be open at once. */
  readonly claims: number;
  readonly proofs: number;
  /** Reports and their proofs each have this limit. */
  readonly reports: number;
  /** For IBC transactions together. */
  readonly ibcBytes: number;
}

/** The messages that have their own room in a block. */
const QUOTAS = {
  'utility.MessageClaim': 'claims',
  'utility.MessageProof': 'proofs',
  'utility.MessageReport': 'reports',
  'utility.MessageReportProof': 'reportProofs',
} as const;
export type Quota = (typeof QUOTAS)[keyof typeof QUOTAS];

/** The proof for a claim of a million relays: its record, its path and the transaction around them. */
const PROOF_BYTES = 3_072;

/** Claims, reports and proofs have deadlines, so their quotas limit them. They use at most this part of the budget. */
const SUBMISSION_SHARE = 1 / 4;

/** `skip`: the transaction does not fit, but later ones may. `full`: its sender's later ones must not overtake it. */
type Fit = 'fits' | 'skip' | 'full';

/**
 * The space left in a proposal. Only a transaction that is taken counts against the limits. Transactions that fit
 * together do so in any order.
 */
export class BlockSpace {
  readonly #limits: BlockLimits;
  /** One transaction may weigh more than this, and then counts as this much. So it neither starves nor fills a block. */
  readonly #halfBudget: number;
  #hasOversized = false;
  readonly #used = { bytes: 0, weight: 0, messages: 0, ibcBytes: 0, submissionWeight: 0, promisedProofs: 0 };
  /** By the first height of a session. */
  readonly #quotas = new Map<bigint, Record<Quota, number>>();

  constructor(limits: BlockLimits) {
    this.#limits = limits;
    this.#halfBudget = Math.max(1, Math.floor(limits.transactions / 2));
  }

  /** The used part of the budget or of the bytes, whichever is larger. From 0 to 1. */
  get fullness(): number {
    return Math.max(this.#used.weight / this.#limits.transactions, this.#used.bytes / this.#limits.bytes);
  }

  /** The part of an empty block that a transaction takes. */
  shareOf(length: number, other: PreparedTransaction | null): number {
    return Math.max(this.#chargeOf(other) / this.#limits.transactions, length / this.#limits.bytes);
  }

  /** @param other null for a plain transfer */
  fit(length: number, other: PreparedTransaction | null): Fit {
    const quota = quotaOf(other);
    const limits = this.#limits;
    const used = this.#used;
    if (quota !== null && !this.#hasRoom(quota, other!)) return 'skip';
    if (used.ibcBytes + ibcBytesOf(other) > limits.ibcBytes) return 'skip';
    const bytes = length + limits.overheadBytes;
    // Too large even for an empty block: waiting for it would hold up the queue until it expires.
    if (bytes > limits.bytes) return 'skip';
    if (used.weight + this.#chargeOf(other) > limits.transactions) return 'full';
    if (this.#hasOversized && this.#isOversized(other)) return 'full';
    // Only the limits of several blocks together have a larger budget.
    if (used.messages + countOf(other) > Math.max(MAX_BLOCK_TRANSACTIONS, limits.transactions)) return 'full';
    return used.bytes + bytes > limits.bytes ? 'full' : 'fits';
  }

  take(length: number, other: PreparedTransaction | null): void {
    const quota = quotaOf(other);
    const charge = this.#chargeOf(other);
    const used = this.#used;
    used.ibcBytes += ibcBytesOf(other);
    used.weight += charge;
    used.messages += countOf(other);
    used.bytes += length + this.#limits.overheadBytes;
    this.#hasOversized ||= this.#isOversized(other);
    if (quota === null) return;
    this.#quotasOf(other!)[quota]++;
    used.submissionWeight += charge;
    if (!isProof(other)) used.promisedProofs++;
  }

  #isOversized(other: PreparedTransaction | null): boolean {
    return weightOf(other) > this.#halfBudget && quotaOf(other) === null;
  }

  /** What a transaction takes of the budget. */
  #chargeOf(other: PreparedTransaction | null): number {
    if (quotaOf(other) === null) return Math.min(weightOf(other), this.#halfBudget);
    const left = Math.floor(SUBMISSION_SHARE * this.#limits.transactions) - this.#used.submissionWeight;
    return Math.min(weightOf(other), left);
  }

  /**
   * A missing proof is fined, and some proposers may take none. So a block takes half as many claims and reports as a
   * block can prove, rounded up. A small budget limits them too, but never the proofs that earlier blocks have promised.
   */
  #hasRoom(quota: Quota, submission: PreparedTransaction): boolean {
    const { claims, proofs, reports, bytes, transactions } = this.#limits;
    const taken = this.#quotasOf(submission)[quota];
    if (isProof(submission)) return taken < (quota === 'proofs' ? proofs : reports);
    const { promisedProofs } = this.#used;
    if (promisedProofs >= transactions || (2 * promisedProofs + 1) * PROOF_BYTES > bytes) return false;
    return taken < (quota === 'claims' ? Math.min(claims, proofs / 2) : reports / 2);
  }

  #quotasOf({ transaction }: PreparedTransaction): Record<Quota, number> {
    const { sessionHeight } = transaction.message as ClaimId;
    const used = this.#quotas.get(sessionHeight) ?? { claims: 0, proofs: 0, reports: 0, reportProofs: 0 };
    this.#quotas.set(sessionHeight, used);
    return used;
  }
}

function countOf(other: PreparedTransaction | null): number {
  return other === null ? 1 : messageCount(other.transaction.message);
}

/** True if it pays for fewer messages than it weighs. Fees are fixed, so such work is cheaper than transfers. */
export function isHeavy(other: PreparedTransaction | null): boolean {
  return weightOf(other) > countOf(other);
}

/** The limits of `blocks` blocks together. */
export function scaleLimits(limits: BlockLimits, blocks: number): BlockLimits {
  const { bytes, overheadBytes, transactions, claims, proofs, reports, ibcBytes } = limits;
  return {
    bytes: bytes * blocks,
    overheadBytes,
    transactions: transactions * blocks,
    claims: claims * blocks,
    proofs: proofs * blocks,
    reports: reports * blocks,
    ibcBytes: ibcBytes * blocks,
  };
}

/** @param prepared null for a plain transfer */
export function quotaOf(prepared: PreparedTransaction | null): Quota | null {
  if (prepared === null || prepared.claim === null) return null;
  return QUOTAS[prepared.transaction.message.type as keyof typeof QUOTAS];
}

/** True for the proof of a claim or a report. */
export function isProof(prepared: PreparedTransaction | null): boolean {
  const quota = quotaOf(prepared);
  return quota === 'proofs' || quota === 'reportProofs';
}
