import { compareBytes, equalBytes } from '#wasm/bytes.ts';
import { CborReader } from './cbor-reader.ts';
import { blob, head, join } from './cbor-writer.ts';
import { addressHashes, digest, KEY_BYTES } from './hashes.ts';

const COMMITMENTS = 0;
const OPENINGS = 1;
const CERTIFICATES_ONLY = 3;

/** The parts of an SSC (shared seed computation) payload, or their hashes in a proof. No ledger rule uses them. */
export interface SscParts {
  readonly kind: number;
  /** `undefined` for a certificates-only payload. */
  readonly first: Uint8Array | undefined;
  readonly certificates: Uint8Array;
}

export function readSscProof(reader: CborReader): SscParts {
  const kind = readKind(reader);
  return { kind, first: kind === CERTIFICATES_ONLY ? undefined : reader.blob(), certificates: reader.blob() };
}

export function readSscPayload(reader: CborReader): SscParts {
  const kind = readKind(reader);
  const start = reader.at;
  if (kind !== CERTIFICATES_ONLY) reader.expect('SSC commitments, openings or shares', () => skipFirst(reader, kind));
  const first = kind === CERTIFICATES_ONLY ? undefined : reader.since(start);
  reader.skipTag();
  const from = reader.at;
  reader.expect('VSS certificates', () => repeat(reader.array(), () => skipCertificate(reader)));
  return { kind, first, certificates: reader.since(from) };
}

/** @throws CodedError BYRON_MALFORMED */
export function matchesSscProof({ kind, first, certificates }: SscParts, proof: SscParts): boolean {
  if (kind !== proof.kind || (first && proof.first && !equalBytes(digest(first), proof.first))) return false;
  return equalBytes(digest(certificateMap(certificates)), proof.certificates);
}

/** The certificates are a set in the payload, but are hashed as a map keyed by key hash. */
function certificateMap(certificates: Uint8Array): Uint8Array {
  const reader = new CborReader(certificates);
  const entries = Array.from({ length: reader.array() }, () => {
    const start = reader.at;
    reader.record(4);
    repeat(3, () => reader.skip());
    const from = reader.at;
    reader.skipBlob(KEY_BYTES);
    return { key: reader.since(from), bytes: reader.since(start) };
  });
  const names = addressHashes(entries.map(({ key }) => key));
  const named = entries.map(({ bytes }, i) => ({ name: names[i] as Uint8Array, bytes }));
  named.sort((a, b) => compareBytes(a.name, b.name));
  return join(head(5, named.length), Buffer.concat(named.map(({ name, bytes }) => join(blob(name), bytes))));
}

/** Payload and proof start alike: a pair for certificates only, otherwise a triple. */
function readKind(reader: CborReader): number {
  const start = reader.at;
  const length = reader.array();
  const kind = reader.small(CERTIFICATES_ONLY);
  if (length !== (kind === CERTIFICATES_ONLY ? 2 : 3)) throw reader.fault('an SSC payload or proof', start);
  return kind;
}

function skipFirst(reader: CborReader, kind: number): void {
  if (kind === COMMITMENTS) {
    reader.skipTag();
    repeat(reader.array(), () => skipCommitment(reader));
  } else skipMap(reader, () => (kind === OPENINGS ? reader.skipBlob() : skipShares(reader)));
}

/** [key, [shares, proof of the secret], signature] */
function skipCommitment(reader: CborReader): void {
  reader.record(3);
  reader.skipBlob();
  reader.record(2);
  skipShares(reader);
  reader.record(4);
  repeat(3, () => reader.skipBlob());
  reader.list(() => reader.skipBlob());
  reader.skipBlob();
}

/** [VSS key, expiry epoch, signature, signing key] */
function skipCertificate(reader: CborReader): void {
  reader.record(4);
  reader.skipBlob();
  reader.uint();
  repeat(2, () => reader.skipBlob());
}

function skipShares(reader: CborReader): void {
  skipMap(reader, () => reader.list(() => reader.skipBlob()));
}

/** Skips a map whose keys are byte strings. */
function skipMap(reader: CborReader, skipValue: () => void): void {
  repeat(reader.map(), () => {
    reader.skipBlob();
    skipValue();
  });
}

function repeat(count: number, act: () => void): void {
  for (let i = 0; i < count; i++) act();
}
