import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeQc, verifyVotes } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import {
  decodeSnapshotManifest,
  encodeSnapshotManifest,
  isSnapshotChunk,
  type SnapshotChunkInfo,
  type SnapshotManifest,
} from '#chain/sync/snapshot.ts';
import { orNull } from '#runtime/errors.ts';
import { syncDirectory } from '#runtime/util/atomic-write.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { CutChunk } from '../../core/snapshots/snapshot-chunks.ts';
import { chunkFile, manifestFile, writeDurable } from './snapshot-files.ts';

/** The newest, and the one before it, which a peer may be halfway through. */
const KEPT = 2;
/** The directory of a snapshot in progress. */
const UNFINISHED = '.new';
/** The hash of the manifest, whose list of chunks nothing else covers. Releases up to 0.7.0 write none. */
const CHECKSUM_FILE = 'checksum';

/** Called once the snapshot is removed. */
type OnDamage = (height: bigint, file: string) => void;

/**
 * The local snapshots, each in a directory named after its height. A directory gets its final name only when it is
 * complete on disk. Every read is checked, and removes a snapshot that is damaged.
 */
export class SnapshotStore {
  readonly #directory: string;
  #heights: bigint[] = [];
  readonly #onDamage: OnDamage | undefined;
  /** Decoding the manifest for each chunk would take quadratic time. */
  readonly #chunkLists = new BoundedMap<bigint, readonly SnapshotChunkInfo[]>(KEPT);

  constructor(directory: string, onDamage?: OnDamage) {
    this.#directory = directory;
    this.#onDamage = onDamage;
  }

  /** Creates the directory, removes unfinished snapshots, and lists the rest. */
  async open(): Promise<void> {
    await mkdir(this.#directory, { recursive: true });
    const names = await readdir(this.#directory);
    for (const name of names.filter((one) => one.endsWith(UNFINISHED))) await this.#delete(name);
    await this.list();
  }

  /** Reads the list again. `db prune` adds and removes snapshots while the node runs. */
  async list(): Promise<void> {
    await mkdir(this.#directory, { recursive: true });
    const names = await readdir(this.#directory);
    this.#heights = names.filter((name) => /^[1-9][0-9]{0,18}$/.test(name)).map(BigInt);
    this.#heights.sort(ascending);
  }

  /** By ascending height. */
  get heights(): readonly bigint[] {
    return this.#heights;
  }

  /** Canonical bytes; null where there is no such snapshot. */
  async manifest(height: bigint): Promise<Uint8Array | null> {
    if (!this.#heights.includes(height)) return null;
    const directory = this.#directoryOf(height);
    const checksum = await readUnlessLost(join(directory, CHECKSUM_FILE));
    return this.#readChecked(height, manifestFile(directory), (bytes) =>
      checksum === null ? isCertifiedManifest(bytes) : equalBytes(sha256(bytes), checksum),
    );
  }

  async chunk(height: bigint, index: number): Promise<Uint8Array | null> {
    const chunks = this.#chunkLists.get(height) ?? (await this.read(height))?.chunks;
    const info = chunks?.[index];
    if (chunks === undefined || info === undefined || !this.#heights.includes(height)) return null;
    this.#chunkLists.set(height, chunks);
    return this.#readChecked(height, chunkFile(this.#directoryOf(height), index), (bytes) =>
      isSnapshotChunk(info, bytes),
    );
  }

  async #readChecked(
    height: bigint,
    file: string,
    isIntact: (bytes: Uint8Array) => boolean,
  ): Promise<Uint8Array | null> {
    const bytes = await readUnlessLost(file);
    if (bytes !== null && isIntact(bytes)) return bytes;
    // A newer snapshot or `db prune` may have removed it meanwhile.
    if (!this.#heights.includes(height)) return null;
    const isDamaged = existsSync(this.#directoryOf(height));
    await this.remove(height).finally(() => isDamaged && this.#onDamage?.(height, file));
    return null;
  }

  /** Reads a manifest. Returns null if it is damaged or has another version. */
  async read(height: bigint): Promise<SnapshotManifest | null> {
    const bytes = await this.manifest(height);
    return bytes && nullIfInvalid(() => decodeSnapshotManifest(bytes));
  }

  /** Starts a new snapshot. */
  async begin(height: bigint): Promise<UnfinishedSnapshot> {
    const directory = this.#directoryOf(height);
    const unfinished = `${directory}${UNFINISHED}`;
    await rm(unfinished, { recursive: true, force: true });
    await mkdir(unfinished);
    return new UnfinishedSnapshot(unfinished, () => this.adopt(unfinished, height));
  }

  /** Adds a complete directory as the snapshot of a height, and prunes the oldest snapshots. */
  async adopt(complete: string, height: bigint): Promise<void> {
    await writeDurable(join(complete, CHECKSUM_FILE), sha256(await readFile(manifestFile(complete))));
    await syncDirectory(complete);
    await this.remove(height);
    await rename(complete, this.#directoryOf(height));
    await syncDirectory(this.#directory);
    this.#heights = [...this.#heights.filter((one) => one !== height), height].sort(ascending);
    for (const old of this.#heights.slice(0, -KEPT)) await this.remove(old);
  }

  async remove(height: bigint): Promise<void> {
    this.#heights = this.#heights.filter((one) => one !== height);
    this.#chunkLists.delete(height);
    await this.#delete(String(height));
  }

  #directoryOf(height: bigint): string {
    return join(this.#directory, String(height));
  }

  #delete(name: string): Promise<void> {
    return rm(join(this.#directory, name), { recursive: true, force: true });
  }
}

/** A snapshot that is being written. */
export class UnfinishedSnapshot {
  readonly #directory: string;
  readonly #finish: () => Promise<void>;
  readonly #chunks: SnapshotChunkInfo[] = [];
  /** The size of the chunks written so far. */
  bytes = 0;

  constructor(directory: string, finish: () => Promise<void>) {
    this.#directory = directory;
    this.#finish = finish;
  }

  async add(chunk: CutChunk): Promise<void> {
    await writeDurable(chunkFile(this.#directory, this.#chunks.length), chunk.bytes);
    this.#chunks.push(chunk.info);
    this.bytes += chunk.bytes.length;
  }

  /** Header, QC and voters as canonical bytes. */
  async finish(parts: { header: Uint8Array; commitQc: Uint8Array; voters: Uint8Array }): Promise<void> {
    const manifest = encodeSnapshotManifest({ ...parts, chunks: this.#chunks });
    await writeDurable(manifestFile(this.#directory), manifest);
    await this.#finish();
  }
}

/** Other errors, such as a lack of file descriptors, say nothing about the file. */
function readUnlessLost(path: string): Promise<Uint8Array | null> {
  return orNull(readFile(path), 'ENOENT', 'EIO');
}

function isCertifiedManifest(bytes: Uint8Array): boolean {
  const verify = (): void => {
    const { header, commitQc, voters } = decodeSnapshotManifest(bytes);
    verifyVotes(decodeQc(commitQc), voters, header.networkId);
  };
  return nullIfInvalid(verify) !== null;
}

function ascending(a: bigint, b: bigint): number {
  return a < b ? -1 : 1;
}
