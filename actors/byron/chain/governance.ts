import { compareBytes, toHex } from '#wasm/bytes.ts';
import { readEmptyAttributes } from './address.ts';
import type { CborReader } from './cbor-reader.ts';
import { HASH_BYTES, KEY_BYTES, SIGNATURE_BYTES } from './hashes.ts';
import { type Parameters, readChanges } from './parameters.ts';

/** Major, minor, alternative. */
export type Version = readonly [number, number, number];

/** A delegation certificate: a genesis key delegates block signing to another key. */
export interface Certificate {
  /** The epoch in which it takes effect. */
  readonly epoch: bigint;
  /** Its original bytes, which the signature covers. */
  readonly epochBytes: Uint8Array;
  readonly issuer: Uint8Array;
  readonly delegate: Uint8Array;
  readonly signature: Uint8Array;
}

/** The installer of a proposed software version for one system. */
export interface Installer {
  readonly system: string;
  /** In hex. */
  readonly hash: string;
}

export interface Proposal {
  readonly bytes: Uint8Array;
  /** The signed fields, without an array header. */
  readonly signedBytes: Uint8Array;
  readonly version: Version;
  readonly changes: Partial<Parameters>;
  readonly application: string;
  readonly applicationVersion: number;
  readonly installers: readonly Installer[];
  readonly proposer: Uint8Array;
  readonly signature: Uint8Array;
}

export interface Vote {
  readonly voter: Uint8Array;
  readonly proposal: Uint8Array;
  /** The original bytes of the proposal's id, which the signature covers. */
  readonly idBytes: Uint8Array;
  readonly signature: Uint8Array;
}

export function readVersion(reader: CborReader): Version {
  reader.record(3);
  return [reader.small(0xffff), reader.small(0xffff), reader.small(0xff)];
}

export function readCertificate(reader: CborReader): Certificate {
  reader.record(4);
  const start = reader.at;
  return {
    epoch: reader.uint(),
    epochBytes: reader.since(start),
    issuer: reader.blob(KEY_BYTES),
    delegate: reader.blob(KEY_BYTES),
    signature: reader.blob(SIGNATURE_BYTES),
  };
}

export function readProposal(reader: CborReader): Proposal {
  const start = reader.at;
  reader.record(7);
  const from = reader.at;
  const version = readVersion(reader);
  const changes = readChanges(reader);
  reader.record(2);
  const application = readName(reader).name;
  const applicationVersion = reader.small();
  const installers = readInstallers(reader);
  readEmptyAttributes(reader);
  const signedBytes = reader.since(from);
  const proposer = reader.blob(KEY_BYTES);
  const signature = reader.blob(SIGNATURE_BYTES);
  const bytes = reader.since(start);
  return { bytes, signedBytes, version, changes, application, applicationVersion, installers, proposer, signature };
}

function readInstallers(reader: CborReader): Installer[] {
  // Only the second of four hashes is in use. In a block, the others may have any length.
  const skipUnused = (): void => reader.skipBlob(reader.isStrict ? HASH_BYTES : undefined);
  let last: Uint8Array | undefined;
  return Array.from({ length: reader.map() }, () => {
    const start = reader.at;
    const { name: system, bytes } = readName(reader);
    if (last !== undefined && compareBytes(last, bytes) >= 0) reader.deviate('system tags in ascending order', start);
    last = bytes;
    reader.record(4);
    skipUnused();
    const hash = toHex(reader.blob(HASH_BYTES));
    skipUnused();
    skipUnused();
    return { system, hash };
  });
}

/** Decoding drops a leading byte order mark, which would let the name pass for ASCII. */
function readName(reader: CborReader): { name: string; bytes: Uint8Array } {
  const start = reader.at;
  const bytes = reader.textBytes();
  const name = reader.inner(reader.since(start)).text();
  if (Buffer.byteLength(name) < bytes.length) reader.deviate('a name without a byte order mark', start);
  return { name, bytes };
}

export function readVote(reader: CborReader): Vote {
  reader.record(4);
  const voter = reader.blob(KEY_BYTES);
  const start = reader.at;
  const proposal = reader.blob(HASH_BYTES);
  const idBytes = reader.since(start);
  // In a block, a vote counts in favour and is signed as such, whatever its flag says.
  if (!reader.flag() && reader.isStrict) throw reader.fault('true', reader.at - 1);
  return { voter, proposal, idBytes, signature: reader.blob(SIGNATURE_BYTES) };
}
