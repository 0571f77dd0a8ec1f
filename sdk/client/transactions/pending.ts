import type { RequestOptions } from '#api/client/connection.ts';

/** A submitted transaction, and the heights at which it can be committed. */
export interface PendingTransaction {
  readonly hash: string;
  /** No earlier block contains it, unless `isCommitted` is set. */
  readonly firstHeight: bigint;
  readonly lastHeight: bigint;
  /** Only nodes of this network are asked about it. */
  readonly networkId?: string;
  /** True if the node has reported that an earlier block contains it. */
  readonly isCommitted?: boolean;
  /** If set, it is submitted again during the wait. */
  readonly bytes?: Uint8Array;
}

/** A signed transaction as plain JSON, which a program stores before it calls `submit`. */
export interface StoredTransaction {
  readonly hash: string;
  /** The canonical encoding, hex. */
  readonly bytes: string;
  /** The chain had no block of this height when the transaction was signed. */
  readonly firstHeight: number;
}

export interface CommitOptions extends RequestOptions {
  /**
   * The wait ends when the node commits no block, or does not respond, for this long. For a hash alone, it is the whole
   * wait.
   * Default: 60 s, or three block intervals if a transaction is followed to its expiry and they take longer.
   */
  readonly stallMs?: number | undefined;
  /**
   * Called with the node's reason when the cost exceeds the maximum fee. The wait goes on, as it may fall again. If it
   * does not, `TX_EXPIRED` has the reason.
   */
  readonly onMaxFeeExceeded?: ((reason: string) => void) | undefined;
  /** Like `onMaxFeeExceeded`, for every refusal of a repeated submission. Another node may still have the transaction. */
  readonly onRefused?: ((reason: string) => void) | undefined;
}
