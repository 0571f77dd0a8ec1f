import { defineProtocol, message, request } from '#runtime/messaging/protocol.ts';

/** A position on a chain. A boundary block may share its slot with the next block, so points are compared by hash. */
export interface Point {
  slot: bigint;
  /** Empty at the origin, before the first block. */
  hash: Uint8Array;
}

/** Before the first block. */
export const ORIGIN: Point = { slot: 0n, hash: new Uint8Array() };
export interface Tip {
  point: Point;
  /** 0 at the origin. */
  blockNumber: bigint;
}

/** A header in its original bytes. `kind` is 0 for a boundary block and 1 for a main block. */
export interface TaggedHeader {
  kind: number;
  header: Uint8Array;
}
/** A header as served to chain-sync clients. */
export interface StoredHeader extends TaggedHeader {
  point: Point;
  /** Size of the stored block, [kind, block]. */
  size: number;
}
export interface StoredBlock {
  point: Point;
  /** [kind, block], in its original bytes. */
  bytes: Uint8Array;
}

/** A mempool item. `kind`: 0 transaction with its witnesses, 1 delegation certificate, 2 update proposal, 3 vote. */
export interface MempoolItem {
  kind: number;
  bytes: Uint8Array;
}
export interface MempoolEntry {
  kind: number;
  id: Uint8Array;
  /** Length of `bytes`. */
  size: number;
  /** Increases with every item added. */
  ticket: bigint;
}
/** The result of submitting an item. `code` is empty if it was accepted or already present. */
export interface SubmitResult {
  id: Uint8Array;
  code: string;
  message: string;
  /** The complete CBOR rejection reason, [[0, …]], as local-tx-submission sends it after tag 2. Empty if none. */
  reason: Uint8Array;
}

/** The template of the block for a slot. */
export interface BlockTemplate {
  /**
   * `leader` if the delegate may forge. Otherwise the reason: `not_leader`; `empty` (no block to extend yet); `late`
   * (the chain is past the slot); `window` (its genesis key reached the signature threshold).
   */
  standing: string;
  previous: Uint8Array;
  number: bigint;
  /** As many mempool items as fit, in order. */
  items: MempoolItem[];
}

/** What a local client can query about the ledger after one block. */
export interface LedgerView extends Tip {
  /** The update state, in cardano-node's CBOR encoding. */
  updateState: Uint8Array;
}

/** The first invalid item of a batch, and the reason. */
export interface Rejection {
  index: number;
  /** A BYRON_… error code. */
  code: string;
  message: string;
}

/**
 * Stores the chain, runs chain selection and holds the mempool. Chain queries are stateless: a follower keeps only its
 * current point. An unknown point fails with BYRON_POINT_UNKNOWN, and the caller must find a new intersection.
 * Responses are limited to about 2 MB (a single block may be larger), so fewer than `limit` results do not imply the
 * end of the chain.
 */
export const storageProtocol = defineProtocol('storage', {
  ask: {
    /** The first of the points that is on the selected chain, or null. The origin always is. */
    intersect: request<{ points: Point[] }, { point: Point | null; tip: Tip }>('normal', 5_000),
    /**
     * The newest of these blocks that is on the selected chain, or null. Hashes have 32 bytes. The first search for an
     * old or unknown block reads the index of every later epoch.
     */
    locate: request<{ hashes: Uint8Array[] }, { point: Point | null }>('bulk', 60_000),
    /** The tip and the immutable tip. */
    tips: request<object, { tip: Tip; immutable: Tip }>('normal', 5_000),
    /**
     * The ledger at the tip, at the immutable tip, or at any point between them. For another point `view` is null, and
     * `isTooOld` is true if it is on the selected chain.
     */
    ledgerAt: request<{ at: Point | 'tip' | 'immutable' }, { view: LedgerView | null; isTooOld: boolean }>(
      'normal',
      5_000,
    ),
    /**
     * Points on the selected chain, newest first: 0, 1, 2, 3, 5, 8, 13 … blocks below the tip, then the immutable tip
     * or the origin.
     */
    checkpoints: request<object, { points: Point[] }>('normal', 5_000),
    /**
     * The headers after `after` on the selected chain. If `after` was rolled back, `rollback` is the intersection and
     * the list continues from there.
     * @throws BYRON_POINT_UNKNOWN
     */
    headersAfter: request<
      { after: Point; limit: number },
      { rollback: Point | null; headers: StoredHeader[]; tip: Tip }
    >('normal', 5_000),
    /** Like `headersAfter`, with whole blocks. @throws BYRON_POINT_UNKNOWN */
    blocksAfter: request<{ after: Point; limit: number }, { rollback: Point | null; blocks: StoredBlock[]; tip: Tip }>(
      'normal',
      10_000,
    ),
    /**
     * The blocks between two points, inclusive, on any fork. `blocks` is null if there is no such range, and `isEnd` is
     * true if the last one is `to`. To page, pass the last returned point as `after`; start with null.
     */
    range: request<
      { from: Point; to: Point; after: Point | null; limit: number },
      { blocks: StoredBlock[] | null; isEnd: boolean }
    >('normal', 10_000),
    /**
     * Validates headers that extend the stored block `after`, on any fork. Signatures are left to `add`. `wanted` has
     * one flag per header up to the rejected one: true if its body is missing. `earlyMs` is the time until the last
     * header's slot begins; hold it back until then. Headers beyond the allowed clock skew are rejected. Add the bodies
     * before offering the next headers.
     * @throws BYRON_POINT_UNKNOWN
     */
    wanted: request<
      { after: Point; headers: TaggedHeader[] },
      { wanted: boolean[]; earlyMs: number; refused: Rejection | null }
    >('normal', 10_000),
    /**
     * Adds blocks ([kind, block], parents first) and runs chain selection. Known blocks are skipped, and those before a
     * rejected one are kept. `added` counts the new ones. Send 1 to 8 MB at a time while syncing, because signatures
     * are verified in batches, and single blocks at the tip.
     */
    add: request<{ blocks: Uint8Array[] }, { tip: Tip; added: number; refused: Rejection | null }>('high', 60_000),
    /** Builds a block template for the forge. @param delegate hash of the delegate key, hex */
    prospect: request<{ slot: bigint; delegate: string }, BlockTemplate>('high', 10_000),
    /** Removes the items of a template from the mempool, after the block with them turned out to be invalid. */
    discard: request<{ items: MempoolItem[] }, object>('high', 10_000),
    /**
     * Submits items to the mempool, in order. If it is full, `wait` waits up to 20 s for room. After that, or without
     * `wait`, the code is BYRON_MEMPOOL_FULL and the items may be submitted again.
     */
    submit: request<{ items: MempoolItem[]; wait: boolean }, { verdicts: SubmitResult[] }>('bulk', 30_000),
    /** Mempool items added after a ticket (0 for all), in arrival order. */
    pendingAfter: request<{ ticket: bigint; limit: number }, { entries: MempoolEntry[] }>('normal', 5_000),
    /** Mempool items by id; null for those that were removed. */
    pendingItems: request<{ ids: Uint8Array[] }, { items: (MempoolItem | null)[] }>('normal', 5_000),
    /** Mempool usage. `slot` is the slot for which its contents are valid. */
    mempool: request<object, { slot: bigint; capacity: number; bytes: number; count: number }>('normal', 5_000),
  },
  emit: {
    /** The selected chain changed. Several changes may be coalesced. */
    tip: message<{ tip: Tip }>('normal'),
    /** Items were added to the mempool, up to this ticket. */
    pending: message<{ ticket: bigint }>('bulk'),
  },
});
export type StorageProtocol = typeof storageProtocol;
