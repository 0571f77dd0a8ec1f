import { sha256 } from '#wasm/hash/hash.ts';
import { digestOf, encodeInner, encodeLeaf } from '#wasm/trie/encoding.ts';
import { bitAt, resolveSpec } from '#wasm/trie/spec.ts';
import { uint64At } from '../encoding/bigint.ts';
import { compareBytes, equalBytes } from '../encoding/hex.ts';

/** The trie of a claim: the digests of its relays as keys, their records as values, their compute units as weights. */
export const CLAIM_TRIE = { sum: true } as const;

const SPEC = resolveSpec(CLAIM_TRIE);
const LARGEST_SUM = 2n ** 64n - 1n;

/** A relay as it is in the trie of its claim. */
export interface ClaimedRelay {
  /** 32 bytes. */
  readonly digest: Uint8Array;
  readonly computeUnits: bigint;
}

/**
 * True if the path leads from the relay to the root and the relay covers the position. A sum that overflows on the path
 * fails, because it would count units that were not served.
 * @param recordHash SHA-256 of the record
 * @param sideNodes from the leaf to the root, including those of empty subtrees
 */
export function verifyRelayPath(
  root: Uint8Array,
  { digest, computeUnits }: ClaimedRelay,
  recordHash: Uint8Array,
  sideNodes: readonly Uint8Array[],
  position: bigint,
): boolean {
  const path = sha256(digest);
  const totals = new Uint8Array(16);
  const view = new DataView(totals.buffer);
  view.setBigUint64(0, computeUnits);
  view.setBigUint64(8, 1n);
  const leaf = encodeLeaf(path, Buffer.concat([recordHash, totals]));
  let node = digestOf(SPEC, sha256(leaf), leaf);
  let before = 0n;
  for (const [i, side] of sideNodes.entries()) {
    if (side.length !== SPEC.digestBytes || readUnitSum(node) + readUnitSum(side) > LARGEST_SUM) return false;
    const isRight = bitAt(path, sideNodes.length - 1 - i) === 1;
    if (isRight) before += readUnitSum(side);
    const inner = isRight ? encodeInner(SPEC, side, node) : encodeInner(SPEC, node, side);
    node = digestOf(SPEC, sha256(inner), inner);
  }
  return equalBytes(node, root) && before <= position && position < before + computeUnits;
}

/** The relay at a position, when relays are laid out in trie order, each as wide as its compute units. */
export function relayAt<T extends ClaimedRelay>(relays: readonly T[], position: bigint): T | undefined {
  const withPaths = relays.map((relay) => ({ relay, path: sha256(relay.digest) }));
  withPaths.sort((a, b) => compareBytes(a.path, b.path));
  let end = 0n;
  for (const { relay } of withPaths) {
    end += relay.computeUnits;
    if (end > position) return relay;
  }
  return undefined;
}

/** The sum in a digest, or in a root. */
export function readUnitSum(digest: Uint8Array): bigint {
  return uint64At(digest, 32);
}
