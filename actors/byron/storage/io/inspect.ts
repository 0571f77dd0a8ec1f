import { existsSync, readdirSync, readFileSync, readSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readBlockFile } from '#actors/byron/block-file.ts';
import { type Header, headerOf } from '#actors/byron/chain/block.ts';
import { laterEraOf } from '#actors/byron/chain/eras.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import { equalBytes } from '#wasm/bytes.ts';
import { ENTRY_BYTES } from '../core/chunk-index.ts';

/** Larger than any header. */
const HEAD_BYTES = 2_000;
/** The names of ImmutableDB files in the first releases of cardano-node. */
const EARLY_FORMAT = /^\d+\.epoch$|^epoch-\d+\.dat$/;
const CHUNK = /^\d+\.chunk$/;
const VOLATILE_FILE = /^blocks-\d+\.dat$/;

/**
 * Checks, without writing, that a database directory holds nothing but this network's Byron chain. Recovery would take
 * anything else for corruption and remove it.
 * @throws CodedError BYRON_DATABASE_ERA, BYRON_DATABASE_FOREIGN
 */
export function inspectDatabase(path: string, genesis: Genesis): void {
  refuseSharedFiles(path);
  const chunks = filesOf(join(path, 'immutable'), CHUNK);
  const heads = chunks.map((file) => ({ file, bytes: readPart(file, 0, HEAD_BYTES) }));
  for (const { file, bytes } of heads) refuseLaterEra(path, file, bytes);
  const headers = heads.flatMap(({ bytes }) => intactHeader(bytes) ?? []);
  const firstChunk = join(path, 'immutable', '00000.chunk');
  const first = intactHeader(readPart(firstChunk, 0, HEAD_BYTES));
  const network = new NetworkEvidence(genesis);
  for (const header of headers) network.add(header);
  // Indexed blocks before the last one share its era.
  for (const file of chunks) scan(path, file, lastIndexedOffset(file), network);
  for (const file of filesOf(join(path, 'volatile'), VOLATILE_FILE)) scan(path, file, 0, network);

  const marker = readMarker(path);
  const other = network.otherChain(first, marker);
  if (other !== undefined)
    throw foreign(
      path,
      `holds the chain of ${other.name}, not of ${genesis.magic}. Use another directory, or the genesis file that matches this one.`,
      other.network,
    );
  if (filesOf(join(path, 'immutable'), EARLY_FORMAT).length > 0)
    throw foreign(path, 'has the format of an early cardano-node. Use another directory.');
  // This node writes the marker first, so these chunks were copied here.
  if (marker === undefined && chunks.length > 0 && !existsSync(firstChunk))
    throw foreign(path, 'has chunks but not immutable/00000.chunk. Copy all chunks from the first one on.');
}

/** This directory's lock does not cover a database that it lies in or links to, where a node may be running. */
function refuseSharedFiles(path: string): void {
  if (!existsSync(path)) return;
  if (filesOf(path, CHUNK).length + filesOf(path, VOLATILE_FILE).length > 0)
    throw foreign(path, 'holds block files directly. A database keeps its chunks in the subdirectory immutable/.');
  const own = realpathSync(path);
  for (const part of ['immutable', 'volatile', 'ledger'].map((name) => join(path, name)).filter(existsSync)) {
    const links = readdirSync(part, { withFileTypes: true }).filter((entry) => entry.isSymbolicLink());
    const files = links.map(({ name }) => join(part, name)).filter(existsSync);
    const directories = [realpathSync(part), ...files.map((file) => dirname(realpathSync(file)))];
    const other = directories.map(dirname).find((root) => root !== own && isDatabase(root));
    if (other !== undefined)
      throw foreign(part, `links into the database ${other}, which this node would modify. Copy the files instead.`);
  }
}

/** Whether a node has used this directory as its database. */
function isDatabase(path: string): boolean {
  return existsSync(join(path, 'protocolMagicId'));
}

/** The content of `protocolMagicId`, if that file exists. */
export function readMarker(path: string): string | undefined {
  const file = join(path, 'protocolMagicId');
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

/** Collects what the stored headers reveal about their network. One matching header outweighs corrupt ones. */
class NetworkEvidence {
  readonly #genesis: Genesis;
  readonly #delegates: readonly Uint8Array[];
  #otherMagic: number | undefined;
  #hasOwnMagic = false;
  #hasOwnOrigin = false;
  #hasOtherOrigin = false;
  #hasOwnDelegate = false;
  #hasOtherDelegate = false;

  constructor(genesis: Genesis) {
    this.#genesis = genesis;
    this.#delegates = [...genesis.certificates.values()].map(({ delegate }) => delegate);
  }

  add({ magic, previous, epoch, delegate }: Header): void {
    if (magic === this.#genesis.magic) this.#hasOwnMagic = true;
    else this.#otherMagic = magic;
    if (delegate !== undefined) {
      this.#hasOwnDelegate ||= this.#delegates.some((known) => equalBytes(known, delegate));
      this.#hasOtherDelegate = !this.#hasOwnDelegate;
    } else if (equalBytes(previous, this.#genesis.hash)) this.#hasOwnOrigin = true;
    else if (epoch === 0n) this.#hasOtherOrigin = true;
  }

  /** @param first the first immutable header, which decides if the marker is torn */
  otherChain(first: Header | undefined, marker: string | undefined): { name: string; network: string } | undefined {
    // The magic in a boundary block is not validated, so only main blocks can contradict the genesis hash.
    const hasMainBlock = this.#hasOwnDelegate || this.#hasOtherDelegate;
    if (this.#hasOwnOrigin && (this.#hasOwnMagic || !hasMainBlock)) return undefined;
    const own = this.#genesis.magic.toString();
    const stored = this.#hasOwnMagic ? undefined : this.#otherMagic;
    const network = (first?.magic ?? stored)?.toString() ?? (marker || own);
    if (network !== own) return { name: `network ${/^\d{1,10}$/.test(network) ? network : 'unknown'}`, network };
    const isOther = !this.#hasOwnOrigin && (this.#hasOtherOrigin || this.#hasOtherDelegate);
    return isOther ? { name: 'another genesis', network } : undefined;
  }
}

/** Reads a file's blocks up to the first corrupt one, which is left to recovery. */
function scan(path: string, file: string, from: number, network: NetworkEvidence): void {
  let at = from;
  try {
    if (from >= statSync(file).size) return;
    for (const block of readBlockFile(file, from)) {
      network.add(headerOf(block));
      at += block.length;
    }
  } catch (error) {
    // A running node may remove a file at any time.
    if (!hasCode(error, 'BYRON_MALFORMED') && !hasCode(error, 'ENOENT')) throw error;
    refuseLaterEra(path, file, readPart(file, at, HEAD_BYTES));
  }
}

function refuseLaterEra(path: string, file: string, bytes: Uint8Array): void {
  const era = laterEraOf(bytes);
  if (era === undefined) return;
  throw new CodedError(
    'BYRON_DATABASE_ERA',
    `${file} holds blocks of a later era (${era}), and this node reads only Byron. Nothing was changed. Use another directory, and copy the chunks of the Byron era into its immutable/ to avoid downloading them.`,
    { path, file, era },
  );
}

function foreign(path: string, cause: string, network?: string): CodedError {
  return new CodedError('BYRON_DATABASE_FOREIGN', `${path} ${cause}`, { path, network });
}

/** The offset of the last block in a chunk's index, or 0 if the index is missing or does not point to a block. */
function lastIndexedOffset(chunk: string): number {
  const index = chunk.replace(/chunk$/, 'secondary');
  const entries = Math.floor((statSync(index, { throwIfNoEntry: false })?.size ?? 0) / ENTRY_BYTES);
  if (entries === 0) return 0;
  const offset = Number(readPart(index, (entries - 1) * ENTRY_BYTES, ENTRY_BYTES).readBigUInt64BE());
  return Number.isSafeInteger(offset) && intactHeader(readPart(chunk, offset, HEAD_BYTES)) ? offset : 0;
}

function intactHeader(bytes: Uint8Array): Header | undefined {
  try {
    return headerOf(bytes);
  } catch (error) {
    if (hasCode(error, 'BYRON_MALFORMED')) return undefined;
    throw error;
  }
}

function filesOf(directory: string, pattern: RegExp): string[] {
  const names = existsSync(directory) ? readdirSync(directory).sort() : [];
  return names.filter((name) => pattern.test(name)).map((name) => join(directory, name));
}

/** Returns fewer bytes at the end of the file, and none if there is no file. */
function readPart(file: string, offset: number, size: number): Buffer {
  if (!existsSync(file)) return Buffer.alloc(0);
  using opened = openForReading(file);
  const bytes = Buffer.alloc(size);
  return bytes.subarray(0, readSync(opened.fd, bytes, 0, size, offset));
}
