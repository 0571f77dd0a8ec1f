import { ibcBytesOf, type PreparedTransaction } from './prepared-transaction.ts';

/** What a proposal may contain. */
export interface BlockLimits {
  /** For transactions, each counted with `overheadBytes` more than its length. */
  readonly bytes: number;
  readonly overheadBytes: number;
  readonly transactions: number;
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

/** `skip`: the transaction does not fit, but later ones may. `full`: the block ends here, so nothing overtakes it. */
type Fit = 'fits' | 'skip' | 'full';

/** The space left in a proposal. Only a transaction that is taken counts against the limits. */
export class BlockSpace {
  readonly #limits: BlockLimits;
  readonly #used = { bytes: 0, transactions: 0, claims: 0, proofs: 0, reports: 0, reportProofs: 0, ibcBytes: 0 };

  constructor(limits: BlockLimits) {
    this.#limits = limits;
  }

  /** @param other null for a plain transfer */
  fit(length: number, other: PreparedTransaction | null): Fit {
    const quota = quotaOf(other);
    const limits = this.#limits;
    const used = this.#used;
    if (used.transactions >= limits.transactions) return 'full';
    if (quota !== null && used[quota] >= limits[quota === 'reportProofs' ? 'reports' : quota]) return 'skip';
    if (used.ibcBytes + ibcBytesOf(other) > limits.ibcBytes) return 'skip';
    const bytes = length + limits.overheadBytes;
    // Too large even for an empty block: waiting for it would hold up the queue until it expires.
    if (bytes > limits.bytes) return 'skip';
    return used.bytes + bytes > limits.bytes ? 'full' : 'fits';
  }

  take(length: number, other: PreparedTransaction | null): void {
    const quota = quotaOf(other);
    this.#used.ibcBytes += ibcBytesOf(other);
    if (quota !== null) this.#used[quota]++;
    this.#used.transactions++;
    this.#used.bytes += length + this.#limits.overheadBytes;
  }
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
