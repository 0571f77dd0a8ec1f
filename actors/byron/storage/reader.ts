import { latin1 } from '#actors/byron/chain/hashes.ts';
import type { Tip as ChainTip } from '#actors/byron/ledger/core/header-envelope.ts';
import { unknownPoint } from './block-precheck.ts';
import { baseOf, type ChainState, tipOf } from './chain-state.ts';
import type { VolatileBlock } from './core/block-tree.ts';
import { hashOf } from './core/stored-block.ts';
import { HEADER_OFFSET } from './io/chunk.ts';
import type { ImmutableLocation } from './io/immutable-db.ts';
import { ORIGIN, type Point, type StoredBlock, type StoredHeader, type Tip } from './protocol.ts';

/** A response ends with the block that exceeds this size. */
const ANSWER_BYTES = 2_000_000;

/** A block that can be read. */
type Found = { readonly final: ImmutableLocation } | { readonly recent: VolatileBlock };

/** Serves chain-sync and block-fetch queries. */
export class ChainReader {
  readonly #blocks: ChainState;

  constructor(blocks: ChainState) {
    this.#blocks = blocks;
  }

  tip(): Tip {
    return asTip(tipOf(this.#blocks));
  }

  immutable(): Tip {
    return asTip(this.#blocks.immutable.tip);
  }

  intersect(points: readonly Point[]): Point | null {
    const { fragment, immutable } = this.#blocks;
    const isChosen = ({ slot, hash }: Point): boolean =>
      hash.length === 0 || fragment.indexOf(latin1(hash)) !== undefined || immutable.find(slot, hash) !== undefined;
    return points.find(isChosen) ?? null;
  }

  /** Intersection candidates, denser near the tip. */
  checkpoints(): Point[] {
    const { fragment } = this.#blocks;
    const points: Point[] = [];
    for (
      let [depth, next] = [0, 1];
      depth < fragment.length;
      [depth, next] = [next, Math.max(next + 1, depth + next)]
    ) {
      const { slot, hash } = fragment.at(fragment.length - 1 - depth) as VolatileBlock;
      points.push({ slot, hash: hashOf(hash) });
    }
    return [...points, this.immutable().point];
  }

  headersAfter(after: Point, limit: number): { rollback: Point | null; headers: StoredHeader[]; tip: Tip } {
    const { rollback, from } = this.#start(after);
    const headers = gather(this.#chainAfter(from), limit, (found) => {
      const kind = this.#isBoundary(found) ? 0 : 1;
      const header = this.#header(found);
      return [{ kind, header, point: this.#point(found), size: this.#size(found) }, header.length];
    });
    return { rollback, headers, tip: this.tip() };
  }

  blocksAfter(after: Point, limit: number): { rollback: Point | null; blocks: StoredBlock[]; tip: Tip } {
    const { rollback, from } = this.#start(after);
    const blocks = gather(this.#chainAfter(from), limit, (found) => this.#block(found));
    return { rollback, blocks, tip: this.tip() };
  }

  range(from: Point, to: Point, after: Point | null, limit: number): { blocks: StoredBlock[] | null; isEnd: boolean } {
    const run = this.#run(after ?? from, to);
    if (run === undefined) return { blocks: null, isEnd: false };
    // A continuation already has the first block.
    if (after !== null) run.next();
    const blocks = gather(run, limit, (found) => this.#block(found));
    const last = blocks.at(-1)?.point ?? after;
    return { blocks, isEnd: last !== null && latin1(last.hash) === latin1(to.hash) };
  }

  /** The point from which a follower continues. @throws CodedError BYRON_POINT_UNKNOWN */
  #start(after: Point): { rollback: Point | null; from: Found | undefined } {
    if (after.hash.length === 0) return { rollback: null, from: undefined };
    const { branches, fragment, immutable } = this.#blocks;
    const final = immutable.find(after.slot, after.hash);
    if (final !== undefined) return { rollback: null, from: { final } };
    const name = latin1(after.hash);
    if (fragment.indexOf(name) !== undefined)
      return { rollback: null, from: { recent: branches.get(name) as VolatileBlock } };
    const base = baseOf(this.#blocks);
    for (let block = branches.get(name); block !== undefined; block = branches.get(block.previous)) {
      const { hash, slot, previous } = block;
      if (fragment.indexOf(hash) !== undefined)
        return { rollback: { slot, hash: hashOf(hash) }, from: { recent: block } };
      if (previous === base) return { rollback: this.immutable().point, from: this.#lastFinal() };
    }
    const fork = this.#blocks.forks.get(name);
    if (fork === undefined) throw unknownPoint(after);
    const { rollback, from } = this.#start(fork);
    return { rollback: rollback ?? fork, from };
  }

  #lastFinal(): { final: ImmutableLocation } | undefined {
    const { immutable } = this.#blocks;
    const final = immutable.tip && immutable.find(immutable.tip.slot, immutable.tip.hash);
    return final && { final };
  }

  /** The selected chain after a block, or from the origin. */
  *#chainAfter(from: Found | undefined): Generator<Found> {
    const { fragment, immutable } = this.#blocks;
    let index = 0;
    if (from !== undefined && 'recent' in from) index = (fragment.indexOf(from.recent.hash) ?? 0) + 1;
    else
      for (let final = immutable.next(from?.final); final !== undefined; final = immutable.next(final)) yield { final };
    for (let recent = fragment.at(index); recent !== undefined; recent = fragment.at(++index)) yield { recent };
  }

  /** The blocks between two points, inclusive, or `undefined` if the second does not descend from the first. */
  #run(from: Point, to: Point): IterableIterator<Found> | undefined {
    const { branches, immutable } = this.#blocks;
    let stop = immutable.find(to.slot, to.hash);
    const path: Found[] = [];
    if (stop === undefined) {
      const first = latin1(from.hash);
      const base = baseOf(this.#blocks);
      let name = latin1(to.hash);
      for (let recent = branches.get(name); recent !== undefined && name !== base; recent = branches.get(name)) {
        path.unshift({ recent });
        if (name === first) return path.values();
        name = recent.previous;
      }
      if (name !== base) return undefined;
      stop = this.#lastFinal()?.final;
    }
    const start = immutable.find(from.slot, from.hash);
    if (start === undefined || stop === undefined || start.epoch > stop.epoch) return undefined;
    if (start.epoch === stop.epoch && start.position > stop.position) return undefined;
    return this.#finalRun(start, stop, path);
  }

  *#finalRun(start: ImmutableLocation, stop: ImmutableLocation, rest: readonly Found[]): Generator<Found> {
    const { immutable } = this.#blocks;
    for (let final: ImmutableLocation | undefined = start; final !== undefined; final = immutable.next(final)) {
      yield { final };
      if (final.epoch === stop.epoch && final.position === stop.position) break;
    }
    yield* rest;
  }

  #block(found: Found): [StoredBlock, number] {
    const bytes =
      'final' in found ? this.#blocks.immutable.read(found.final) : this.#blocks.volatile.read(found.recent.location);
    return [{ point: this.#point(found), bytes }, bytes.length];
  }

  #header(found: Found): Uint8Array {
    if ('final' in found) return this.#blocks.immutable.header(found.final);
    return this.#blocks.volatile.read(found.recent.location, HEADER_OFFSET, found.recent.headerSize);
  }

  #point(found: Found): Point {
    const { slot, hash } = 'final' in found ? this.#blocks.immutable.at(found.final) : found.recent;
    return { slot, hash: typeof hash === 'string' ? hashOf(hash) : hash };
  }

  #isBoundary(found: Found): boolean {
    return 'final' in found ? this.#blocks.immutable.at(found.final).isBoundary : found.recent.isBoundary;
  }

  #size(found: Found): number {
    return 'final' in found ? this.#blocks.immutable.size(found.final) : found.recent.location.size;
  }
}

export function asTip(tip: ChainTip | undefined): Tip {
  if (tip === undefined) return { point: ORIGIN, blockNumber: 0n };
  return { point: { slot: tip.slot, hash: tip.hash }, blockNumber: tip.number };
}

function gather<T>(run: Iterable<Found>, limit: number, read: (found: Found) => [T, number]): T[] {
  const gathered: T[] = [];
  let bytes = 0;
  for (const found of run) {
    if (gathered.length >= limit || bytes >= ANSWER_BYTES) break;
    const [one, size] = read(found);
    gathered.push(one);
    bytes += size;
  }
  return gathered;
}
