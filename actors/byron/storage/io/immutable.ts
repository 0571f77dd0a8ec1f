import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from 'pino';
import { equalBytes } from '../../../../wasm/bytes.ts';
import { decodeHeader } from '../../chain/block.ts';
import type { Genesis } from '../../chain/genesis.ts';
import type { Tip } from '../../ledger/core/succession.ts';
import type { IndexedBlock } from '../core/chunk-index.ts';
import { Chunk, type FinalBlock } from './chunk.ts';
import { onDisk } from './disk.ts';

const NAME = /^(\d{5,})\.chunk$/;
/** Open beside the last one, for peers that fetch old blocks: one of them reads one or two at a time. */
const CHUNKS_OPEN = 16;
/**
 * Epochs behind a damaged one that are kept until the blocks between are there again; each takes some megabytes of memory until
 * then. Those after them are fetched again.
 */
const EPOCHS_KEPT = 30;

/** Where a final block is. */
export interface FinalPlace {
  readonly epoch: number;
  readonly position: number;
}

export interface ImmutableOptions {
  readonly folder: string;
  readonly genesis: Genesis;
  /** Reads every block: what ran before has not ended in order. */
  readonly isThorough: boolean;
  /** Takes over whole blocks behind a damaged one, from an offset of a file on. */
  readonly adopt: (path: string, from: number) => void;
  readonly log: Logger;
}

/** The blocks that are final, an epoch a chunk, in the form that other nodes of this network keep them. */
export class Immutable {
  readonly #folder: string;
  readonly #slots: number;
  /** Epochs that have blocks, in order. */
  readonly #epochs: number[];
  /** Of earlier epochs; the one that was used last is the last. */
  readonly #open = new Map<number, Chunk>();
  #last: Chunk | undefined;
  #tip: Tip | undefined;

  private constructor(folder: string, slots: number, epochs: number[], last: Chunk | undefined) {
    this.#folder = folder;
    this.#slots = slots;
    this.#epochs = epochs;
    this.#last = last;
    if (last !== undefined) this.#tip = this.tipAt({ epoch: Number(last.index.epoch), position: last.index.count - 1 });
  }

  /** Opens the chain up to the first damage, and repairs that. @throws CodedError BYRON_DATABASE_… */
  static open({ folder, genesis, isThorough, adopt, log }: ImmutableOptions): Immutable {
    const slots = 10 * genesis.k;
    const found = onDisk(folder, () => {
      mkdirSync(folder, { recursive: true });
      return readdirSync(folder).flatMap((name) => NAME.exec(name)?.[1] ?? []);
    });
    const names = found.sort((a, b) => Number(a) - Number(b));
    const epochs: number[] = [];
    let last: Chunk | undefined;
    let rest: string[] = [];
    const renewIndex = (isOver: boolean): void => {
      if (last?.writeIndex(isOver)) log.warn({ path: last.path }, 'rebuilt a corrupt or missing ImmutableDB index');
    };
    for (const [i, name] of names.entries()) {
      const path = join(folder, name);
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
    setAside(folder, rest, adopt, log);
    return new Immutable(folder, slots, epochs, last);
  }

  /** The last final block; `undefined` where there is none yet. */
  get tip(): Tip | undefined {
    return this.#tip;
  }

  /** Blocks that follow the tip, in their order. @throws CodedError BYRON_DATABASE_…; then a part of them may be there */
  append(blocks: readonly (FinalBlock & { readonly number: bigint })[]): void {
    for (let first = 0; first < blocks.length; ) {
      const epoch = this.#epochOf(blocks[first] as FinalBlock);
      let next = first + 1;
      while (next < blocks.length && this.#epochOf(blocks[next] as FinalBlock) === epoch) next++;
      this.#chunkFor(epoch).append(blocks.slice(first, next));
      const { hash, slot, number, isBoundary } = blocks[next - 1] as FinalBlock & { number: bigint };
      this.#tip = { hash, slot, number, isBoundary };
      first = next;
    }
  }

  /** `undefined` where there is no such block. */
  find(slot: bigint, hash: Uint8Array): FinalPlace | undefined {
    const epoch = Number(slot / BigInt(this.#slots));
    if (this.#epochs[this.#ordinal(epoch)] !== epoch) return undefined;
    const position = this.#chunk(epoch).index.find(slot, hash);
    return position === undefined ? undefined : { epoch, position };
  }

  /** The place after this one, or the first one; `undefined` at the tip. */
  next(place: FinalPlace | undefined): FinalPlace | undefined {
    if (place !== undefined && place.position + 1 < this.#chunk(place.epoch).index.count)
      return { epoch: place.epoch, position: place.position + 1 };
    const epoch = this.#epochs[place === undefined ? 0 : this.#ordinal(place.epoch) + 1];
    return epoch === undefined ? undefined : { epoch, position: 0 };
  }

  at({ epoch, position }: FinalPlace): IndexedBlock {
    return this.#chunk(epoch).index.at(position);
  }

  size({ epoch, position }: FinalPlace): number {
    return this.#chunk(epoch).size(position);
  }

  read({ epoch, position }: FinalPlace): Uint8Array {
    return this.#chunk(epoch).read(position);
  }

  header({ epoch, position }: FinalPlace): Uint8Array {
    return this.#chunk(epoch).header(position);
  }

  /** The block at a place as the end of a chain. */
  tipAt(place: FinalPlace): Tip {
    const { hash, slot, isBoundary } = this.at(place);
    return { hash, slot, isBoundary, number: decodeHeader(isBoundary ? 0 : 1, this.header(place)).number };
  }

  /** Has the disk take what was appended. */
  sync(): void {
    this.#last?.sync();
  }

  close(): void {
    this.#last?.close();
    for (const chunk of this.#open.values()) chunk.close();
  }

  #epochOf({ slot }: FinalBlock): number {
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
    for (let high = this.#epochs.length; low < high; ) {
      const middle = (low + high) >> 1;
      if ((this.#epochs[middle] as number) < epoch) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The chunk that is written to: a new one with a new epoch. */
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
    return join(this.#folder, epoch.toString().padStart(5, '0'));
  }
}

/** Blocks behind a gap are no longer final: they wait for those between, and nobody has to fetch them again. */
function setAside(folder: string, names: readonly string[], adopt: ImmutableOptions['adopt'], log: Logger): void {
  let kept = 0;
  for (const name of names) {
    const path = join(folder, name);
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
