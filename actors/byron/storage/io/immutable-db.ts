import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from 'pino';
import { decodeHeader } from '#actors/byron/chain/block.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import type { Tip } from '#actors/byron/ledger/core/header-envelope.ts';
import { equalBytes } from '#wasm/bytes.ts';
import type { ChunkIndex, IndexedBlock } from '../core/chunk-index.ts';
import { Chunk, type ImmutableBlock } from './chunk.ts';
import { withDiskErrors } from './disk.ts';

const NAME = /^(\d{5,})\.chunk$/;
/** Older chunks kept open for peers that fetch history. Each peer reads one or two at a time. */
const CHUNKS_OPEN = 16;
/**
 * Epochs after a corrupt one that are kept until the gap is fetched. Each takes a few megabytes of memory meanwhile.
 * Later epochs are fetched again.
 */
const EPOCHS_KEPT = 30;

/** An immutable block's location. */
export interface ImmutableLocation {
  readonly epoch: number;
  readonly position: number;
}

export interface ImmutableDbOptions {
  readonly directory: string;
  readonly genesis: Genesis;
  /** Check every block, after an unclean shutdown. */
  readonly isThorough: boolean;
  /** Salvages the complete blocks that follow a corrupt one, from an offset in a file. */
  readonly adopt: (path: string, from: number) => void;
  readonly log: Logger;
}

/** The ImmutableDB: one chunk per epoch, in cardano-node's format. */
export class ImmutableDb {
  readonly #directory: string;
  readonly #slots: number;
  /** Epochs that have blocks, in order. */
  readonly #epochs: number[];
  /** Open chunks of earlier epochs, least recently used first. */
  readonly #open = new Map<number, Chunk>();
  #last: Chunk | undefined;
  #tip: Tip | undefined;

  private constructor(directory: string, slots: number, epochs: number[], last: Chunk | undefined) {
    this.#directory = directory;
    this.#slots = slots;
    this.#epochs = epochs;
    this.#last = last;
    if (last !== undefined) this.#tip = this.tipAt({ epoch: Number(last.index.epoch), position: last.index.count - 1 });
  }

  /** Opens the chain up to the first corruption, and repairs it. @throws CodedError BYRON_DATABASE_… */
  static open({ directory, genesis, isThorough, adopt, log }: ImmutableDbOptions): ImmutableDb {
    const slots = 10 * genesis.k;
    const found = withDiskErrors(directory, () => {
      mkdirSync(directory, { recursive: true });
      const chunks = readdirSync(directory).flatMap((name) => NAME.exec(name)?.[1] ?? []);
      // cardano-node writes an empty chunk for an epoch without blocks. It is not a gap.
      return chunks.filter((name) => statSync(join(directory, `${name}.chunk`)).size > 0);
    });
    const names = found.sort((a, b) => Number(a) - Number(b));
    const epochs: number[] = [];
    let last: Chunk | undefined;
    let rest: string[] = [];
    const renewIndex = (isOver: boolean): void => {
      if (last?.writeIndex(isOver)) log.warn({ path: last.path }, 'rebuilt a corrupt or missing ImmutableDB index');
    };
    for (const [i, name] of names.entries()) {
      const path = join(directory, name);
      const { chunk, damagedBytes } = Chunk.open(path, { epoch: BigInt(name), slots, isThorough, adopt });
      if (damagedBytes > 0)
        log.warn(
          { path: `${path}.chunk`, damagedBytes },
          'truncated a corrupt ImmutableDB chunk before its first invalid block',
        );
      if (chunk.index.count === 0 || !equalBytes(chunk.previous(), last?.lastHash() ?? genesis.hash)) {
        chunk.close();
        rest = names.slice(i);
        break;
      }
      renewIndex(true);
      last?.close();
      last = chunk;
      epochs.push(Number(name));
      rest = damagedBytes > 0 ? names.slice(i + 1) : [];
      if (rest.length > 0) break;
    }
    renewIndex(false);
    setAside(directory, rest, adopt, log);
    return new ImmutableDb(directory, slots, epochs, last);
  }

  /** The immutable tip, or `undefined` if the database is empty. */
  get tip(): Tip | undefined {
    return this.#tip;
  }

  /** Appends blocks in chain order. @throws CodedError BYRON_DATABASE_…, in which case some may have been written */
  append(blocks: readonly (ImmutableBlock & { readonly number: bigint })[]): void {
    for (let first = 0; first < blocks.length;) {
      const epoch = this.#epochOf(blocks[first] as ImmutableBlock);
      let next = first + 1;
      while (next < blocks.length && this.#epochOf(blocks[next] as ImmutableBlock) === epoch) next++;
      this.#chunkFor(epoch).append(blocks.slice(first, next));
      const { hash, slot, number, isBoundary } = blocks[next - 1] as ImmutableBlock & { number: bigint };
      this.#tip = { hash, slot, number, isBoundary };
      first = next;
    }
  }

  /** `undefined` where there is no such block. */
  find(slot: bigint, hash: Uint8Array): ImmutableLocation | undefined {
    const epoch = Number(slot / BigInt(this.#slots));
    if (this.#epochs[this.#ordinal(epoch)] !== epoch) return undefined;
    const position = this.#chunk(epoch).index.find(slot, hash);
    return position === undefined ? undefined : { epoch, position };
  }

  /** The epochs that have blocks, in order. */
  get epochs(): readonly number[] {
    return this.#epochs;
  }

  /** @param epoch one of `epochs` */
  indexOf(epoch: number): ChunkIndex {
    return this.#chunk(epoch).index;
  }

  /** The next location, or the first one. `undefined` at the tip. */
  next(location: ImmutableLocation | undefined): ImmutableLocation | undefined {
    if (location !== undefined && location.position + 1 < this.#chunk(location.epoch).index.count)
      return { epoch: location.epoch, position: location.position + 1 };
    const epoch = this.#epochs[location === undefined ? 0 : this.#ordinal(location.epoch) + 1];
    return epoch === undefined ? undefined : { epoch, position: 0 };
  }

  at({ epoch, position }: ImmutableLocation): IndexedBlock {
    return this.#chunk(epoch).index.at(position);
  }

  size({ epoch, position }: ImmutableLocation): number {
    return this.#chunk(epoch).size(position);
  }

  read({ epoch, position }: ImmutableLocation): Uint8Array {
    return this.#chunk(epoch).read(position);
  }

  header({ epoch, position }: ImmutableLocation): Uint8Array {
    return this.#chunk(epoch).header(position);
  }

  /** The block at a location, as a tip. */
  tipAt(location: ImmutableLocation): Tip {
    const { hash, slot, isBoundary } = this.at(location);
    return { hash, slot, isBoundary, number: decodeHeader(isBoundary ? 0 : 1, this.header(location)).number };
  }

  /** Syncs the appended blocks to disk. */
  sync(): void {
    this.#last?.sync();
  }

  close(): void {
    this.#last?.close();
    for (const chunk of this.#open.values()) chunk.close();
  }

  #epochOf({ slot }: ImmutableBlock): number {
    return Number(slot / BigInt(this.#slots));
  }

  #chunk(epoch: number): Chunk {
    if (this.#last !== undefined && Number(this.#last.index.epoch) === epoch) return this.#last;
    const chunk = this.#open.get(epoch) ?? this.#reopen(epoch);
    this.#open.delete(epoch);
    this.#open.set(epoch, chunk);
    const [eldest] = this.#open.keys();
    if (eldest !== undefined && this.#open.size > CHUNKS_OPEN) {
      this.#open.get(eldest)?.close();
      this.#open.delete(eldest);
    }
    return chunk;
  }

  #reopen(epoch: number): Chunk {
    const options = { epoch: BigInt(epoch), slots: this.#slots, isThorough: false, adopt: () => undefined };
    return Chunk.open(this.#path(epoch), options).chunk;
  }

  /** How many epochs before this one have blocks. */
  #ordinal(epoch: number): number {
    let low = 0;
    for (let high = this.#epochs.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((this.#epochs[middle] as number) < epoch) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The chunk to append to. A new epoch starts a new one. */
  #chunkFor(epoch: number): Chunk {
    if (this.#last !== undefined && Number(this.#last.index.epoch) === epoch) return this.#last;
    this.#last?.finish();
    const next = Chunk.create(this.#path(epoch), BigInt(epoch), this.#slots);
    this.#last?.close();
    this.#last = next;
    this.#epochs.push(epoch);
    return next;
  }

  #path(epoch: number): string {
    return join(this.#directory, epoch.toString().padStart(5, '0'));
  }
}

/** Blocks after a gap become volatile again. They wait for the gap to be filled and need not be fetched again. */
function setAside(directory: string, names: readonly string[], adopt: ImmutableDbOptions['adopt'], log: Logger): void {
  let kept = 0;
  for (const name of names) {
    const path = join(directory, name);
    if (kept < EPOCHS_KEPT && statSync(`${path}.chunk`).size > 0) {
      adopt(`${path}.chunk`, 0);
      kept++;
    }
    for (const ending of ['chunk', 'primary', 'secondary']) rmSync(`${path}.${ending}`, { force: true });
  }
  if (kept > 0)
    log.warn(
      { kept, lost: names.length - kept },
      'keeping the chunks after the corruption until the missing blocks are fetched',
    );
}
