import type { ClaimId } from '../../chain/state/claim.ts';
import { messageCount } from '../../chain/transactions/message-kinds.ts';
import { ibcBytesOf, type PreparedTransaction } from './prepared-transaction.ts';

/** What a proposal may contain. */
export interface BlockLimits {
  /** For transactions, each counted with `overheadBytes` more than its length. */
  readonly bytes: number;
  readonly overheadBytes: number;
  /** A batch counts each of its messages. */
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

/** `skip`: the transaction does not fit, but later ones may. `full`: the block ends here, so nothing overtakes it. */
type Fit = 'fits' | 'skip' | 'full';

/** The space left in a proposal. Only a transaction that is taken counts against the limits. */
export class BlockSpace {
  readonly #limits: BlockLimits;
  readonly #used = { bytes: 0, transactions: 0, ibcBytes: 0 };
  /** By the first height of a session. */
  readonly #quotas = new Map<bigint, Record<Quota, number>>();
  /** The room that the claims and reports of this block may need for their proofs. */
  #futureProofBytes = 0;

  constructor(limits: BlockLimits) {
    this.#limits = limits;
  }

  /** @param other null for a plain transfer */
  fit(length: number, other: PreparedTransaction | null): Fit {
    const quota = quotaOf(other);
    const limits = this.#limits;
    const used = this.#used;
    if (used.transactions >= limits.transactions) return 'full';
    if (quota !== null && !this.#hasRoom(quota, other!)) return 'skip';
    if (used.ibcBytes + ibcBytesOf(other) > limits.ibcBytes) return 'skip';
    const bytes = length + limits.overheadBytes;
    // Too large even for an empty block: waiting for it would hold up the queue until it expires.
    if (bytes > limits.bytes) return 'skip';
    // A batch that exceeds a proposer's own limit gets a block to itself.
    if (used.transactions > 0 && used.transactions + countOf(other) > limits.transactions) return 'full';
    return used.bytes + bytes > limits.bytes ? 'full' : 'fits';
  }

  take(length: number, other: PreparedTransaction | null): void {
    const quota = quotaOf(other);
    this.#used.ibcBytes += ibcBytesOf(other);
    if (quota !== null) this.#quotasOf(other!)[quota]++;
    if (quota !== null && !isProof(other)) this.#futureProofBytes += PROOF_BYTES;
    this.#used.transactions += countOf(other);
    this.#used.bytes += length + this.#limits.overheadBytes;
  }

  /** A proof is larger than its claim, and a missing one is fined. So a block takes no more than a block can prove. */
  #hasRoom(quota: Quota, submission: PreparedTransaction): boolean {
    if (this.#quotasOf(submission)[quota] >= this.#limits[quota === 'reportProofs' ? 'reports' : quota]) return false;
    return isProof(submission) || this.#futureProofBytes + PROOF_BYTES <= this.#limits.bytes;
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
