import { equalBytes } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** The location of a record. A copy of the file has a different one. */
export interface Binding {
  /** The digest of the machine id (32 bytes), or null if there is none, as in most containers. */
  readonly machine: Uint8Array | null;
  /** The inode number of the record file. It survives restarts and renames, but not copies or restored backups. */
  readonly inode: bigint;
}

/** Makes the digest useless elsewhere, because machine-id(5) asks applications not to expose the id. */
const DOMAIN = 'potoroo/signer/machine/v1';

/** @param id the contents of /etc/machine-id @returns null if it is empty, as in an image that was never booted */
export function machineDigest(id: string): Uint8Array | null {
  const text = id.trim();
  return text === '' ? null : sha256(new TextEncoder().encode(`${DOMAIN}\n${text}`));
}

/**
 * Returns what shows that a record bound to `bound` and found at `here` is a copy, or null. Without a machine id, only
 * the inode is compared.
 */
export function detectCopy(bound: Binding, here: Binding): 'machine' | 'file' | null {
  const machines = bound.machine !== null && here.machine !== null;
  if (machines && !equalBytes(bound.machine!, here.machine!)) return 'machine';
  return bound.inode === here.inode ? null : 'file';
}

/** @throws CodedError SIGNER_RECORD_COPIED */
export function checkBinding(path: string, bound: Binding, here: Binding): void {
  const evidence = detectCopy(bound, here);
  if (evidence === null) return;
  const what = evidence === 'machine' ? 'was written on another machine' : 'is a copy, or was restored from a backup';
  throw new CodedError(
    'SIGNER_RECORD_COPIED',
    `${path} ${what}. The original signer may have kept signing, and two signers with one key can fork the chain. Inspect the record with \`potoroo signer status\`. To move a validator, export the record on the old machine and run \`potoroo signer import\` here. If the original is permanently lost, run \`potoroo signer accept\`.`,
    { path, evidence },
  );
}
