import { join } from './cbor-writer.ts';
import { digest, digests } from './hashes.ts';

const LEAF = Uint8Array.of(0);
const BRANCH = Uint8Array.of(1);
const EMPTY_ROOT = Uint8Array.from(
  Buffer.from('0e5751c026e543b2e8ab2eb06099daa1d1e5df47778f7787faab45cdf12fe3a8', 'hex'),
);

/** The Merkle root over transactions without their witnesses. */
export function merkleRoot(transactions: readonly Uint8Array[]): Uint8Array {
  if (transactions.length === 0) return EMPTY_ROOT;
  return combine(digests(transactions.map((bytes) => join(LEAF, bytes))));
}

/** The left subtree takes the largest power of two that leaves at least one leaf for the right. */
function combine(leaves: readonly Uint8Array[]): Uint8Array {
  if (leaves.length === 1) return leaves[0] as Uint8Array;
  const left = 2 ** (Math.ceil(Math.log2(leaves.length)) - 1);
  return digest(join(BRANCH, combine(leaves.slice(0, left)), combine(leaves.slice(left))));
}
