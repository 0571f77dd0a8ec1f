import { toHex } from '../../../wasm/bytes.ts';
import type { CborReader } from './cbor-reader.ts';
import { HASH_BYTES, KEY_BYTES, SIGNATURE_BYTES } from './hashes.ts';
import { type Parameters, readChanges } from './parameters.ts';

/** Major, minor, alternative. */
export type Version = readonly [number, number, number];

/** A delegation certificate: a genesis key delegates block signing to another key. */
export interface Certificate {
  /** The epoch in which it takes effect. */
  readonly epoch: bigint;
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
  readonly signature: Uint8Array;
}

export function readVersion(reader: CborReader): Version {
  reader.record(3);
  return [reader.small(0xffff), reader.small(0xffff), reader.small(0xff)];
}

export function readCertificate(reader: CborReader): Certificate {
  reader.record(4);
  return {
    epoch: reader.uint(),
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
  const application = reader.text();
  const applicationVersion = reader.small();
  const installers: Installer[] = [];
  for (let left = reader.map(); left > 0; left--) {
    const system = reader.text();
    reader.record(4);
    // Only the second hash is in use.
    const hashes = Array.from({ length: 4 }, () => reader.blob(HASH_BYTES));
    installers.push({ system, hash: toHex(hashes[1] as Uint8Array) });
  }
  reader.skip();
  const signedBytes = reader.since(from);
  const proposer = reader.blob(KEY_BYTES);
  const signature = reader.blob(SIGNATURE_BYTES);
  const bytes = reader.since(start);
  return { bytes, signedBytes, version, changes, application, applicationVersion, installers, proposer, signature };
}

export function readVote(reader: CborReader): Vote {
  reader.record(4);
  const voter = reader.blob(KEY_BYTES);
  const proposal = reader.blob(HASH_BYTES);
  reader.true();
  return { voter, proposal, signature: reader.blob(SIGNATURE_BYTES) };
}
