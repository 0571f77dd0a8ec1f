import { mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { decodeHeader } from '#chain/blocks/block.ts';
import { max } from '#chain/encoding/bigint.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import {
  decodeSnapshotChunk,
  decodeSnapshotManifest,
  isSnapshotChunk,
  type SnapshotChunkInfo,
  type SnapshotManifest,
} from '#chain/sync/snapshot.ts';
import { decodeSyncResponse, encodeSyncResponse } from '#chain/sync/sync.ts';
import { CodedError } from '#runtime/errors.ts';
import { syncDirectory } from '#runtime/util/atomic-write.ts';
import { snapshotTrieEntry } from '../../core/snapshots/snapshot-keys.ts';
import { StateTries } from '../../core/tries.ts';
import type { StoredHeader } from '../../protocol.ts';
import type { Database } from '../database.ts';
import { readExtent, requireUnpruned } from '../read-chain.ts';
import { extendChanges, findGap } from '../validator-changes/gaps.ts';
import { heightAfter, readChanges } from '../validator-changes/read.ts';
import { chunkFile, manifestFile, readIfExists, type SnapshotSource, writeDurable } from './snapshot-files.ts';
import { restoreSnapshot } from './snapshot-restore.ts';
import { UnfinishedSnapshot } from './snapshot-store.ts';
import { writeSnapshot } from './snapshot-write.ts';

/**
 * An exported snapshot. Its directory has the same layout as those in a home's `snapshots/`, and also holds the
 * validator set changes up to its height.
 */
export class SnapshotDirectory implements SnapshotSource {
  readonly manifest: SnapshotManifest;
  readonly #directory: string;

  private constructor(directory: string, manifest: SnapshotManifest) {
    this.#directory = directory;
    this.manifest = manifest;
  }

  /** @throws SNAPSHOT_MISSING, or SNAPSHOT_* for an inconsistent manifest */
  static async open(directory: string): Promise<SnapshotDirectory> {
    const bytes = await readIfExists(manifestFile(directory));
    if (bytes !== null) return new SnapshotDirectory(directory, decodeSnapshotManifest(bytes));
    const message = `${directory} contains no snapshot. Specify a directory with a "manifest" file.`;
    throw new CodedError('SNAPSHOT_MISSING', message, { directory });
  }

  /** @throws SNAPSHOT_INCOMPLETE */
  async *chunks(): AsyncGenerator<{ info: SnapshotChunkInfo; bytes: Uint8Array }> {
    for (const [index, info] of this.manifest.chunks.entries()) {
      const file = chunkFile(this.#directory, index);
      const bytes = await readIfExists(file);
      if (bytes === null || !isSnapshotChunk(info, bytes)) {
        const fault = bytes === null ? 'is missing' : 'does not match the manifest';
        throw new CodedError('SNAPSHOT_INCOMPLETE', `${file} ${fault}: copy the snapshot again`, { file });
      }
      yield { info, bytes };
    }
  }

  /** The validator set changes in pages. They are not verified. @throws SYNC_* if a file is damaged */
  async *changes(): AsyncGenerator<StoredHeader[]> {
    for (let index = 0; ; index++) {
      const bytes = await readIfExists(changesFile(this.#directory, index));
      const page = bytes && decodeSyncResponse(bytes);
      if (page?.kind !== 'headers') return;
      yield page.headers;
    }
  }
}

/**
 * Writes the snapshot of a height to a new directory, which gets its final name only when it is complete.
 * @param height 0 for the latest possible height
 * @throws SNAPSHOT_HEIGHT, HEIGHT_PRUNED
 */
export async function createSnapshot(
  database: Database,
  directory: string,
  { height, genesis }: { height: bigint; genesis: Genesis },
): Promise<SnapshotDirectory> {
  const { stateFrom, latest } = await database.run(Number.POSITIVE_INFINITY, readExtent);
  const last = latest - 1n;
  const first = max(stateFrom, 1n);
  const chosen = height === 0n ? last : height;
  if (height > 0n) requireUnpruned(height, stateFrom);
  if (chosen < first || chosen > last) throw noHeight(first, last);
  const unfinished = await mkdtemp(`${directory}.`);
  try {
    await exportChanges(database, unfinished, chosen);
    const finish = async () => {
      await syncDirectory(unfinished);
      await rename(unfinished, directory);
      await syncDirectory(dirname(directory));
    };
    const request = { height: chosen, genesis, pause: async () => undefined };
    const target = { begin: async () => new UnfinishedSnapshot(unfinished, finish) };
    await database.longTransaction((tx) => writeSnapshot(tx, target, request));
    return await SnapshotDirectory.open(directory);
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
}

async function exportChanges(database: Database, directory: string, height: bigint): Promise<void> {
  for (let index = 0, from = 1n; ; index++) {
    const page = await database.run(Number.POSITIVE_INFINITY, (sql) => readChanges(sql, from));
    const headers = page.filter(({ header }) => decodeHeader(header).height <= height);
    if (headers.length === 0) return;
    await writeDurable(changesFile(directory, index), encodeSyncResponse({ kind: 'headers', headers }));
    from = heightAfter(headers);
  }
}

function changesFile(directory: string, index: number): string {
  return join(directory, `validator-changes-${index}`);
}

function noHeight(first: bigint, last: bigint): CodedError {
  const message =
    first > last
      ? 'No snapshot can be created yet: the next block must be committed first.'
      : `Snapshots can be created for heights ${first} to ${last}: the next block must be committed first.`;
  return new CodedError('SNAPSHOT_HEIGHT', message, { first, last });
}

/**
 * Replaces the chain with the state of a snapshot, in one transaction, and records the validator set changes that lead
 * to it.
 * @throws as restoreSnapshot and extendChanges
 */
export async function restoreFrom(
  database: Database,
  snapshot: SnapshotDirectory,
  { genesis, relays }: { genesis: Genesis; relays: RelayRules | null },
): Promise<void> {
  await database.longTransaction(async (tx) => {
    (await restoreSnapshot(tx, snapshot, { genesis, relays })).tip.tries.release();
    // Even without a gap, a set may be missing that was replaced by its predecessor. The signer may still be at it.
    let after = (await findGap(tx()))?.after ?? 0n;
    const before = snapshot.manifest.header.height;
    for await (const changes of snapshot.changes())
      after = await extendChanges(tx, genesis, { after, before }, changes);
  });
}

/**
 * Rebuilds the tries from all values and checks them against the header's state hash.
 * @throws SNAPSHOT_*, STATE_HASH_MISMATCH
 */
export async function verifyState(snapshot: SnapshotSource): Promise<void> {
  const { header } = snapshot.manifest;
  let tries = StateTries.empty();
  try {
    for await (const { info, bytes } of snapshot.chunks()) {
      const { tree, values } = decodeSnapshotChunk(bytes);
      tries = tries.advance({ [tree]: values.map((value) => snapshotTrieEntry(info.tree, value)) });
    }
    if (equalBytes(tries.stateHash, header.stateHash)) return;
    throw new CodedError(
      'STATE_HASH_MISMATCH',
      `The snapshot does not match the state hash of block ${header.height}. Get it from another node.`,
      { height: header.height, computed: toHex(tries.stateHash), claimed: toHex(header.stateHash) },
    );
  } finally {
    tries.release();
  }
}
