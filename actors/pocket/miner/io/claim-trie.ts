import { setImmediate as turn } from 'node:timers/promises';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeCountedRelay, relayDigest } from '#chain/relays/counted-relay.ts';
import { CLAIM_TRIE, type ClaimedRelay, relayAt } from '#chain/relays/relay-path.ts';
import type { MessageProof } from '#chain/transactions/messages.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { SparseMerkleTrie, TrieKernel } from '#wasm/trie/trie.ts';
import { type RelayLog, unitsOfRecord } from './relay-log.ts';

interface LoggedRelay extends ClaimedRelay {
  readonly record: Uint8Array;
}

/** The secret of a session in which every relay counts. */
const NO_SECRET = new Uint8Array();
/**
 * Relays are grouped by the first two bytes of their paths, so that one can be found without holding all in memory.
 */
const BUCKETS = 2 ** 16;

/**
 * The trie of a claim, built from the log in one pass. A million relays take about 250 MB in a separate kernel.
 * Building it at once takes seconds, where updating it for each relay would take minutes.
 */
export class ClaimTrie {
  readonly #log: RelayLog;
  readonly #secret: Uint8Array;
  readonly #units: BigUint64Array;
  readonly #trie: SparseMerkleTrie;

  private constructor(log: RelayLog, secret: Uint8Array, units: BigUint64Array, trie: SparseMerkleTrie) {
    this.#log = log;
    this.#secret = secret;
    this.#units = units;
    this.#trie = trie;
  }

  static async build(log: RelayLog, secret: Uint8Array = NO_SECRET): Promise<ClaimTrie> {
    const units = new BigUint64Array(BUCKETS);
    let trie = SparseMerkleTrie.empty(new TrieKernel(CLAIM_TRIE));
    for await (const records of log.read()) {
      const fresh = firstOnes(loggedRelays(records, secret)).filter(({ digest }) => !trie.has(digest));
      for (const { digest, computeUnits } of fresh) {
        const bucket = bucketOf(digest);
        units[bucket] = units[bucket]! + computeUnits;
      }
      trie = trie.advance(
        fresh.map(({ digest, record, computeUnits }) => ({ key: digest, value: record, weight: computeUnits })),
      );
      await turn();
    }
    return new ClaimTrie(log, secret, units, trie);
  }

  /** 48 bytes: hash, sum of the compute units, number of relays. */
  get root(): Uint8Array {
    return this.#trie.root;
  }

  get units(): bigint {
    return this.#trie.sum;
  }

  /** The record at a compute unit position, and its path to the root. */
  async show(position: bigint): Promise<Pick<MessageProof, 'record' | 'path'>> {
    let before = 0n;
    let bucket = 0;
    while (bucket < BUCKETS - 1 && before + this.#units[bucket]! <= position) before += this.#units[bucket++]!;
    const near: LoggedRelay[] = [];
    for await (const records of this.#log.read()) {
      near.push(...loggedRelays(records, this.#secret).filter(({ digest }) => bucketOf(digest) === bucket));
      await turn();
    }
    const drawn = relayAt(firstOnes(near), position - before);
    if (drawn === undefined) throw new Error(`no relay at ${position}: the log does not match the claim`);
    const { sideNodes, bitMask, numSideNodes } = SparseMerkleTrie.compact(this.#trie.prove(drawn.digest), CLAIM_TRIE);
    return { record: drawn.record, path: { sideNodes: [...sideNodes], bitMask, numSideNodes } };
  }

  release(): void {
    this.#trie.release();
  }
}

/** A request that was served twice, before and after a crash, counts once. */
function firstOnes(relays: readonly LoggedRelay[]): LoggedRelay[] {
  const seen = new Set<string>();
  return relays.filter(({ digest }) => {
    const name = toHex(digest);
    return !seen.has(name) && seen.add(name);
  });
}

function loggedRelays(records: readonly Uint8Array[], secret: Uint8Array): LoggedRelay[] {
  return records.map((record) => {
    const requestHash = sha256(decodeCountedRelay(record).meta);
    return { record, digest: relayDigest(secret, requestHash), computeUnits: unitsOfRecord(record) };
  });
}

function bucketOf(digest: Uint8Array): number {
  const [high = 0, low = 0] = sha256(digest);
  return high * 256 + low;
}
