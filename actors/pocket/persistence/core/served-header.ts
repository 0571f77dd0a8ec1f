import { decodeHeader } from '#chain/blocks/block.ts';
import { changesValidators, decodeNextValidators } from '#chain/blocks/validator-changes.ts';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { unpackHeader } from './packed-header.ts';

/** A stored header, before it is checked. */
export interface HeaderRow {
  readonly height: bigint;
  readonly header: Uint8Array;
  readonly commitQc: Uint8Array;
  /** The next header, if it is stored and matches its hash. */
  readonly child: Uint8Array | null;
}

/**
 * The commit QC to serve with a header, or null if the two do not match. The QC in the child is preferred to the stored
 * one: a hash covers it, so its signatures need no verification.
 */
export function certificateOf({ header, commitQc, child }: HeaderRow): Uint8Array | null {
  return nullIfInvalid(() => {
    const qc = child === null ? commitQc : Buffer.from(decodeHeader(child).quorumCertificate);
    return equalBytes(decodeQc(qc).blockHash, sha256(header)) ? qc : null;
  });
}

/** A row of the table `block`. */
export interface BlockRow extends Omit<HeaderRow, 'child'> {
  readonly hash: Uint8Array;
}

/** Unpacks the headers of rows that are in order of height, and gives each its child. */
export function unpackRows<T extends BlockRow>(stored: readonly T[]): (T & HeaderRow)[] {
  const headers = stored.map(({ header }) => unpackHeader(header));
  return stored.map((row, at) => {
    const next = stored[at + 1];
    const hasChild = next?.height === row.height + 1n && equalBytes(sha256(headers[at + 1]!), next.hash);
    return { ...row, header: headers[at]!, child: hasChild ? headers[at + 1]! : null };
  });
}

/** False if an intact header changes the validators to another set than this. */
export function hasNextValidators(row: { readonly header: Uint8Array; readonly validators: Uint8Array }): boolean {
  const header = decodeHeader(row.header);
  return !changesValidators(header) || nullIfInvalid(() => decodeNextValidators(header, row.validators)) !== null;
}
