import { compareBytes } from '../../../wasm/bytes.ts';
import type { CborReader } from './cbor-reader.ts';
import { blob, head, join } from './cbor-writer.ts';
import { addressHashes, digest, digests, KEY_BYTES } from './hashes.ts';

const LEAF = Uint8Array.of(0);
const BRANCH = Uint8Array.of(1);
const EMPTY_ROOT = Uint8Array.from(
  Buffer.from('0e5751c026e543b2e8ab2eb06099daa1d1e5df47778f7787faab45cdf12fe3a8', 'hex'),
);
const SET = 258n;
const EMPTY_MAP = Uint8Array.of(0xa0);
const CERTIFICATES_ONLY = 3;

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

/** The hashed parts of an SSC payload. */
export interface SscParts {
  readonly kind: number;
  /** `undefined` for a certificates-only payload. */
  readonly first: Uint8Array | undefined;
  readonly certificates: Uint8Array;
}

/** The certificates are a set in the payload, but are hashed as a map keyed by key hash. */
export function readSscPayload(reader: CborReader): SscParts {
  const { kind, hasFirst } = readSscKind(reader);
  const first = hasFirst ? reader.value() : undefined;
  reader.tag(SET);
  const count = reader.array();
  if (count === 0) return { kind, first, certificates: EMPTY_MAP };
  const entries = Array.from({ length: count }, () => {
    const start = reader.at;
    reader.record(4);
    for (let i = 0; i < 3; i++) reader.skip();
    const from = reader.at;
    reader.skipBlob(KEY_BYTES);
    return { key: reader.since(from), bytes: reader.since(start) };
  });
  const names = addressHashes(entries.map(({ key }) => key));
  const named = entries.map(({ bytes }, i) => ({ name: names[i] as Uint8Array, bytes }));
  named.sort((a, b) => compareBytes(a.name, b.name));
  const certificates = join(head(5, count), ...named.map(({ name, bytes }) => join(blob(name), bytes)));
  return { kind, first, certificates };
}

/** Payload and proof start alike: a pair for certificates only (tag 3), otherwise a triple. */
export function readSscKind(reader: CborReader): { kind: number; hasFirst: boolean } {
  const start = reader.at;
  const length = reader.array();
  const kind = reader.small(CERTIFICATES_ONLY);
  const hasFirst = kind !== CERTIFICATES_ONLY;
  if (length !== (hasFirst ? 3 : 2)) throw reader.fault('an SSC payload or proof', start);
  return { kind, hasFirst };
}
