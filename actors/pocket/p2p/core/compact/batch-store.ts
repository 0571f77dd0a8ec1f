import { type Body, fieldBytes, writeTransactionHead } from '#chain/blocks/body.ts';
import { type ByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { readCanonical } from '#chain/encoding/wire-reader.ts';
import { HotstuffMessageSchema } from '#chain/gen/consensus_pb.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { copyBytes } from '#wasm/slices.ts';
import { gossipDigest } from '../gossip/digest.ts';
import type { CompactHost } from './host.ts';
import { BATCH_ID_BYTES, type Run } from './packets.ts';

/** A backlog of about 65,000 transfers. */
export const MAX_STORE_BYTES = 16 * 1024 * 1024;
/** The objects of a batch. Without it, tiny batches would take many times the limit. */
const OVERHEAD_BYTES = 1_024;
/** A slow network takes about this long to commit a full store. */
const LIFETIME_MS = 30_000;
/** Expiry is checked at this interval. A batch this close to it is not referred to: a peer may have got it earlier. */
const SWEEP_MS = 5_000;
/** The proposals of a few views. */
const MAX_PROPOSALS = 8;

/** Encoded as in a block, so that a run is one range of bytes. Transaction i ends at `ends[i]`. */
export interface Transactions {
  readonly body: Body;
  readonly ends: Uint32Array;
}

export interface StoredBatch extends Transactions {
  readonly id: string;
}

interface Entry extends StoredBatch {
  readonly source: Source;
  readonly weight: number;
  readonly expiresMs: number;
  uncommitted: number;
}

interface Source {
  readonly name: string;
  /** Oldest first. */
  readonly entries: Set<Entry>;
  weight: number;
}

type StoreHost = Pick<CompactHost, 'clock' | 'evicted'>;

export function bytesOf({ body, ends }: Transactions, first: number, count: number): Uint8Array {
  return body.subarray(ends[first - 1] ?? 0, ends[first + count - 1]);
}

/**
 * The gossip batches that a proposal may refer to. A batch leaves when its transactions are committed, or when it
 * expires. If the store is full, the source with the most bytes loses its oldest batch, so a flood evicts only itself.
 */
export class BatchStore {
  readonly #host: StoreHost;
  /** By id, oldest first. */
  readonly #entries = new Map<string, Entry>();
  readonly #sources = new Map<string, Source>();
  /** By hex block hash. */
  readonly #proposed = new BoundedMap<string, readonly Run[]>(MAX_PROPOSALS);
  #weight = 0;
  #cancelSweep: (() => void) | undefined;

  constructor(host: StoreHost) {
    this.#host = host;
  }

  get bytes(): number {
    return this.#weight;
  }

  /** Stores a copy of a well-formed batch. @param name the peer that delivered it @returns its id */
  add(name: string, batch: ByteList): string {
    const id = toHex(gossipDigest(batch).subarray(0, BATCH_ID_BYTES));
    if (this.#entries.has(id)) return id;
    const { body, ends } = encodeAsInBlock(batch);
    const source = this.#sources.get(name) ?? { name, entries: new Set<Entry>(), weight: 0 };
    // A leader adds a fingerprint for each transaction.
    const weight = OVERHEAD_BYTES + body.length + 2 * ends.byteLength;
    const expiresMs = this.#host.clock.monotonicMs() + LIFETIME_MS;
    const entry = { id, body, ends, source, weight, expiresMs, uncommitted: ends.length };
    this.#entries.set(id, entry);
    this.#sources.set(name, source);
    source.entries.add(entry);
    source.weight += weight;
    this.#weight += weight;
    while (this.#weight > MAX_STORE_BYTES) this.#evict();
    this.#scheduleSweep();
    return id;
  }

  /** The bytes of a run. Undefined if its batch is unknown or has no such run. */
  read({ batch, first, count, length }: Run): Uint8Array | undefined {
    const entry = this.#entries.get(batch);
    const bytes = entry && first + count <= entry.ends.length ? bytesOf(entry, first, count) : undefined;
    return bytes?.length === length ? bytes : undefined;
  }

  /** The batches that peers probably have too, oldest first. */
  listShared(): StoredBatch[] {
    const soonMs = this.#host.clock.monotonicMs() + SWEEP_MS;
    return [...this.#entries.values()].filter(({ expiresMs }) => expiresMs > soonMs);
  }

  /** Notes what to release if the proposal is committed. It is not verified, so the first claim to a hash stands. */
  onProposed(proposal: Uint8Array, runs: readonly Run[]): void {
    const blockHash = readCanonical(HotstuffMessageSchema, proposal)?.blockHash;
    if (blockHash?.length === HASH_BYTES && !this.#proposed.has(toHex(blockHash)))
      this.#proposed.set(toHex(blockHash), runs);
  }

  onCommitted(blockHash: Uint8Array): void {
    const key = toHex(blockHash);
    for (const { batch, count } of this.#proposed.get(key) ?? []) {
      const entry = this.#entries.get(batch);
      if (entry === undefined) continue;
      entry.uncommitted -= count;
      if (entry.uncommitted <= 0) this.#remove(entry);
    }
    this.#proposed.delete(key);
  }

  stop(): void {
    this.#cancelSweep?.();
  }

  #evict(): void {
    const largest = [...this.#sources.values()].reduce((one, other) => (other.weight > one.weight ? other : one));
    const [oldest] = largest.entries;
    this.#remove(oldest!);
    this.#host.evicted();
  }

  #remove(entry: Entry): void {
    const { id, source, weight } = entry;
    this.#entries.delete(id);
    this.#weight -= weight;
    source.entries.delete(entry);
    source.weight -= weight;
    if (source.entries.size === 0) this.#sources.delete(source.name);
  }

  #scheduleSweep(): void {
    this.#cancelSweep ??= this.#host.clock.after(SWEEP_MS, () => {
      this.#cancelSweep = undefined;
      const nowMs = this.#host.clock.monotonicMs();
      for (const entry of this.#entries.values()) if (entry.expiresMs <= nowMs) this.#remove(entry);
      if (this.#entries.size > 0) this.#scheduleSweep();
    });
  }
}

function encodeAsInBlock(batch: ByteList): Transactions {
  const { starts, ends } = splitByteList(batch);
  const body = new Uint8Array(ends.reduce((sum, end, index) => sum + fieldBytes(end - starts[index]!), 0));
  for (let index = 0, at = 0; index < ends.length; index++) {
    const start = starts[index]!;
    at = copyBytes(batch, start, ends[index]!, body, writeTransactionHead(body, at, ends[index]! - start));
    ends[index] = at;
  }
  return { body, ends };
}
