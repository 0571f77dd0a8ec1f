import { type Body, splitBlock, splitBody } from '#chain/blocks/body.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import { readCanonical } from '#chain/encoding/wire-reader.ts';
import { HotstuffMessageSchema } from '#chain/gen/consensus_pb.ts';
import { viewOf } from '#wasm/slices.ts';
import { bytesOf, type StoredBatch, type Transactions } from './batch-store.ts';
import { MAX_RUNS, RUN_BYTES, type Run } from './packets.ts';

/** 2^32 divided by the golden ratio. */
const MULTIPLIER = 0x9e3779b1;

interface Place {
  readonly batch: StoredBatch;
  readonly first: number;
}

/**
 * Finds the transactions of a proposal in gossip batches. Only a leader does that, so nothing is indexed on arrival.
 * Transactions are looked up by a seeded fingerprint and then compared, so a collision costs only a reference.
 */
export class RunFinder {
  readonly #seed: number;
  readonly #fingerprints = new WeakMap<Transactions, Int32Array>();
  /** The body of the last draft, until its proposal follows. The offsets are those in the body. */
  #draft: { readonly body: Body; readonly runs: readonly Run[] } | null = null;

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** Empty for a message without a block. @param batches in order of preference */
  find(message: Uint8Array, batches: readonly StoredBatch[]): Run[] {
    const body = nullIfInvalid(() => locateBody(message));
    if (body === null) return [];
    const draft = this.#draft;
    this.#draft = null;
    const runs = draft && equalBytes(draft.body, body) ? draft.runs : nullIfInvalid(() => this.#findIn(body, batches));
    return shift(runs ?? [], body.byteOffset - message.byteOffset);
  }

  /** Like `find`, for a well-formed draft block, which must not change afterwards. */
  findInDraft(draft: Uint8Array, batches: readonly StoredBatch[]): Run[] {
    const { body } = splitBlock(draft);
    const runs = this.#findIn(body, batches);
    // Otherwise the proposal is searched again, because more of it may have been gossiped by then.
    const isComplete = runs.reduce((sum, { length }) => sum + length, 0) === body.length;
    this.#draft = isComplete ? { body, runs } : null;
    return shift(runs, draft.length - body.length);
  }

  /** @throws BLOCK_MALFORMED */
  #findIn(body: Body, batches: readonly StoredBatch[]): Run[] {
    const block = { body, ends: splitBody(body).ends };
    const wanted = this.#fingerprintsOf(block);
    const places = this.#findPlaces(wanted, batches);
    const runs: Run[] = [];
    for (let index = 0; index < wanted.length && runs.length < MAX_RUNS; index++) {
      const place = places.get(wanted[index]!);
      if (!place) continue;
      const { batch, first } = place;
      const count = countEqual(wanted.subarray(index), this.#fingerprintsOf(batch).subarray(first));
      const bytes = bytesOf(block, index, count);
      index += count - 1;
      if (bytes.length <= RUN_BYTES || Buffer.compare(bytes, bytesOf(batch, first, count)) !== 0) continue;
      runs.push({ batch: batch.id, first, count, offset: bytes.byteOffset - body.byteOffset, length: bytes.length });
    }
    return runs;
  }

  #findPlaces(wanted: Int32Array, batches: readonly StoredBatch[]): Map<number, Place | null> {
    const places = new Map<number, Place | null>();
    for (const fingerprint of wanted) places.set(fingerprint, null);
    for (const batch of batches) {
      const fingerprints = this.#fingerprintsOf(batch);
      for (let first = 0; first < fingerprints.length; first++) {
        if (places.get(fingerprints[first]!) === null) places.set(fingerprints[first]!, { batch, first });
      }
    }
    return places;
  }

  #fingerprintsOf(transactions: Transactions): Int32Array {
    const fingerprints = this.#fingerprints.get(transactions) ?? computeFingerprints(transactions, this.#seed);
    this.#fingerprints.set(transactions, fingerprints);
    return fingerprints;
  }
}

/** The body is a view of the message. @throws BLOCK_MALFORMED */
function locateBody(message: Uint8Array): Body | null {
  const block = readCanonical(HotstuffMessageSchema, message)?.block;
  return block?.length ? splitBlock(block).body : null;
}

function shift(runs: readonly Run[], bytes: number): Run[] {
  return runs.map((run) => ({ ...run, offset: run.offset + bytes }));
}

function countEqual(one: Int32Array, other: Int32Array): number {
  let count = 0;
  while (count < one.length && one[count] === other[count]) count++;
  return count;
}

function computeFingerprints({ body, ends }: Transactions, seed: number): Int32Array {
  const view = viewOf(body);
  const fingerprints = new Int32Array(ends.length);
  for (let index = 0, at = 0; index < ends.length; index++) {
    const end = ends[index]!;
    let hash = seed | 0;
    for (; at + 4 <= end; at += 4) hash = mix(hash ^ view.getInt32(at, true));
    for (; at < end; at++) hash = mix(hash ^ body[at]!);
    fingerprints[index] = hash;
  }
  return fingerprints;
}

function mix(word: number): number {
  const product = Math.imul(word, MULTIPLIER);
  return product ^ (product >>> 15);
}
