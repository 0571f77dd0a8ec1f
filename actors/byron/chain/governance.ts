import type { CborReader } from './cbor-reader.ts';
import { HASH_BYTES, KEY_BYTES } from './hashes.ts';
import { type Parameters, readChanges } from './parameters.ts';

const SIGNATURE_BYTES = 64;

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

export interface Proposal {
  readonly bytes: Uint8Array;
  /** The signed fields, without an array header. */
  readonly signedBytes: Uint8Array;
  readonly version: Version;
  readonly changes: Partial<Parameters>;
  readonly application: string;
  readonly applicationVersion: number;
  /** System tags of the installers. */
  readonly systems: readonly string[];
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
  const systems: string[] = [];
  for (let left = reader.map(); left > 0; left--) {
    systems.push(reader.text());
    reader.record(4);
    for (let i = 0; i < 4; i++) reader.blob(HASH_BYTES);
  }
  reader.skip();
  const signedBytes = reader.since(from);
  const proposer = reader.blob(KEY_BYTES);
  const signature = reader.blob(SIGNATURE_BYTES);
  const bytes = reader.since(start);
  return { bytes, signedBytes, version, changes, application, applicationVersion, systems, proposer, signature };
}

export function readVote(reader: CborReader): Vote {
  reader.record(4);
  const voter = reader.blob(KEY_BYTES);
  const proposal = reader.blob(HASH_BYTES);
  reader.true();
  return { voter, proposal, signature: reader.blob(SIGNATURE_BYTES) };
}
