import {
  type Block,
  decodeBlock,
  decodeHeader,
  type Header,
  hashOfHeader,
  headerOf,
  slotOfHeader,
} from '#actors/byron/chain/block.ts';
import { type CheckedBlock, checkBlocks } from '#actors/byron/chain/checked-block.ts';
import { hashKey, latin1 } from '#actors/byron/chain/hashes.ts';
import { slotAt, slotStartMs } from '#actors/byron/chain/slots.ts';
import type { DeviationFinder } from '#actors/byron/ledger/core/deviations.ts';
import { type Tip, validateEnvelope } from '#actors/byron/ledger/core/header-envelope.ts';
import { checkBlockIntegrity } from '#actors/byron/ledger/core/ledger.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { toHex } from '#wasm/bytes.ts';
import { LruMap } from '#wasm/lru.ts';
import { baseOf, type ChainState, endOf, tipOf } from './chain-state.ts';
import { isPreferred } from './core/block-tree.ts';
import { HEADER_OFFSET } from './io/chunk.ts';
import type { Point, Rejection, TaggedHeader } from './protocol.ts';

/** Allowed clock skew. */
const TOLERANCE_MS = 2_000;
/** Cache size for delegates named by certificates in blocks outside the selected chain. */
const DELEGATES_KEPT = 1_024;
/** Limit on blocks outside the selected chain: a multiple of k, with a minimum. */
const BRANCH_BLOCKS_MIN = 1_000;
const BRANCH_BLOCKS_PER_K = 5;
/**
 * The limit that applies to a boundary block that no signed block confirms. Anyone can make one, so they must not use
 * up the room of signed blocks.
 */
const UNCONFIRMED_BLOCKS_MAX = 64;

/** A new block that passed the checks that need no ledger state. */
export interface NewBlock {
  /** Its index in the examined batch. */
  readonly index: number;
  readonly bytes: Uint8Array;
  readonly header: Header;
  readonly checked: CheckedBlock;
}

/** Checks headers and blocks from peers before anything is stored. */
export class BlockPrecheck {
  readonly #blocks: ChainState;
  readonly #makers: () => readonly string[];
  readonly #deviations: DeviationFinder;
  readonly #clock: Clock;
  readonly #recentDelegates = new LruMap<string, true>(DELEGATES_KEPT);
  /** Blocks outside the selected chain at startup, which wait for missing parents. */
  #waiting = 0;

  /** @param makers key hashes of the current and scheduled delegates on the selected chain */
  constructor(blocks: ChainState, makers: () => readonly string[], deviations: DeviationFinder, clock: Clock) {
    this.#deviations = deviations;
    this.#blocks = blocks;
    this.#makers = makers;
    this.#clock = clock;
  }

  /** Call this after loading the database, so that its blocks do not count towards the limit for peers. */
  begin(): void {
    this.#waiting = this.#besides;
  }

  /** Hashes blocks, and verifies their signatures: from the first recent block on, by the Haskell node's rule. */
  check(blocks: readonly Block[]): CheckedBlock[] {
    const { magic } = this.#blocks.genesis;
    const historyEnd = this.#historyEnd();
    const recent = blocks.findIndex((block) => this.#slotOf(block) >= historyEnd);
    if (recent < 0) return checkBlocks(blocks, magic);
    return [...checkBlocks(blocks.slice(0, recent), magic), ...checkBlocks(blocks.slice(recent), magic, true)];
  }

  /** Returns the new blocks, up to the first one that is rejected. */
  examine(stored: readonly Uint8Array[]): { fresh: NewBlock[]; refused: Rejection | null } {
    const blocks: Block[] = [];
    let refused: Rejection | null = null;
    try {
      for (const bytes of stored) blocks.push(decodeBlock(bytes));
    } catch (error) {
      refused = refusalOf(blocks.length, error);
    }
    const fresh: NewBlock[] = [];
    const { genesis } = this.#blocks;
    const freshTips = new Map<string, Tip>();
    const makers = new Set(this.#makers());
    const historyEnd = this.#historyEnd();
    const batch = this.check(blocks);
    let confirmed: Set<string> | undefined;
    const isConfirmed = (name: string): boolean => {
      confirmed ??= confirmedParents(batch, makers);
      return confirmed.has(name);
    };
    let unconfirmed = 0;
    for (const [index, checked] of batch.entries()) {
      const name = latin1(checked.hash);
      const bytes = stored[index] as Uint8Array;
      const header = headerOf(bytes);
      if (freshTips.has(name) || this.isKnown(header, checked.hash)) continue;
      const { isBoundary, number } = header;
      try {
        const parent = freshTips.get(latin1(header.previous)) ?? this.#parentOf(header);
        const slot = validateEnvelope(header, isBoundary, parent, genesis);
        checkBlockIntegrity(checked);
        this.#checkTime(header);
        this.#checkMaker(header, makers);
        checkWrapper(bytes, header);
        const deviation = this.#deviations.find(checked);
        if (deviation !== undefined) checkDeviation(deviation, slot < historyEnd, isConfirmed(name));
        const isNextTip = index === batch.length - 1 && isPreferred(header, tipOf(this.#blocks));
        if (isBoundary && !isNextTip && !isConfirmed(name)) this.#checkRoom(UNCONFIRMED_BLOCKS_MAX, unconfirmed++);
        else this.#checkRoom(Math.max(BRANCH_BLOCKS_MIN, BRANCH_BLOCKS_PER_K * genesis.k));
        freshTips.set(name, { hash: checked.hash, slot, number, isBoundary });
      } catch (error) {
        return { fresh, refused: refusalOf(index, error) };
      }
      if (checked.block.kind === 'main')
        for (const { delegate } of checked.block.certificates) this.#recentDelegates.set(hashKey(delegate), true);
      fresh.push({ index, bytes, header, checked });
    }
    return { fresh, refused };
  }

  /** Implements the `wanted` request. @throws CodedError BYRON_POINT_UNKNOWN */
  wanted(after: Point, headers: readonly TaggedHeader[]) {
    const { genesis, immutable } = this.#blocks;
    const wanted: boolean[] = [];
    const makers = new Set(this.#makers());
    const horizon = (tipOf(this.#blocks)?.slot ?? 0n) + 2n * BigInt(genesis.k);
    let last = this.#endAt(after);
    let earlyMs = 0;
    for (const [index, { kind, header: bytes }] of headers.entries()) {
      try {
        const header = decodeHeader(kind, bytes);
        const slot = validateEnvelope(header, header.isBoundary, last, genesis);
        const hash = hashOfHeader(header);
        const isKnown = this.isKnown(header, hash);
        if (!isKnown) {
          if (last !== undefined && immutable.tip !== undefined && last.slot < immutable.tip.slot) throw tooDeep();
          earlyMs = Math.max(earlyMs, this.#checkTime(header));
          // Beyond the horizon, certificates in the blocks in between may have changed the delegates.
          if (slot <= horizon) this.#checkMaker(header, makers);
        }
        wanted.push(!isKnown);
        last = { hash, slot, number: header.number, isBoundary: header.isBoundary };
      } catch (error) {
        return { wanted, earlyMs, refused: refusalOf(index, error) };
      }
    }
    return { wanted, earlyMs, refused: null };
  }

  #endAt(point: Point): Tip | undefined {
    const { slot, hash } = point;
    if (hash.length === 0) return undefined;
    const { branches, immutable } = this.#blocks;
    const block = branches.get(latin1(hash));
    if (block !== undefined) return endOf(block);
    const location = immutable.find(slot, hash);
    if (location === undefined) throw unknownPoint(point);
    return immutable.tipAt(location);
  }

  /** Whether the block is in the ImmutableDB or the VolatileDB. */
  isKnown(header: Header, hash: Uint8Array): boolean {
    const { branches, immutable } = this.#blocks;
    if (branches.get(latin1(hash)) !== undefined) return true;
    const slot = this.#slotOf(header);
    return immutable.tip !== undefined && slot <= immutable.tip.slot && immutable.find(slot, hash) !== undefined;
  }

  /** Undefined for the first block of the chain. */
  #parentOf({ previous }: Header): Tip | undefined {
    const name = latin1(previous);
    if (name === baseOf(this.#blocks)) return this.#blocks.immutable.tip;
    const parent = this.#blocks.branches.get(name);
    if (parent !== undefined) return endOf(parent);
    const message = 'The previous block is unknown, or is already in the immutable part of the chain.';
    throw new CodedError('BYRON_PREVIOUS', message);
  }

  /** Returns the time until the block's slot begins. */
  #checkTime(header: Header): number {
    const slot = this.#slotOf(header);
    const earlyMs = slotStartMs(this.#blocks.genesis, slot) - this.#clock.now();
    if (earlyMs <= TOLERANCE_MS) return Math.max(0, earlyMs);
    const message = `Slot ${slot} begins in ${Math.ceil(earlyMs / 1000)} s. Check this machine's clock.`;
    throw new CodedError('BYRON_FUTURE', message, { slot, early_ms: earlyMs });
  }

  /**
   * Checks that the signer is a plausible delegate. The ledger checks this only once the branch is selected, and until
   * then anyone could fill the disk.
   */
  #checkMaker({ delegate }: Header, makers: ReadonlySet<string>): void {
    if (delegate === undefined) return;
    const name = hashKey(delegate);
    if (makers.has(name) || this.#recentDelegates.get(name) !== undefined) return;
    throw new CodedError(
      'BYRON_DELEGATE',
      `The block was signed by ${name}, which is not the delegate of a genesis key.`,
    );
  }

  /** @param pending blocks of this batch that count as stored */
  #checkRoom(limit: number, pending = 0): void {
    const most = limit + this.#waiting;
    if (this.#besides + pending <= most) return;
    throw new CodedError('BYRON_BRANCHES_FULL', `More than ${most} stored blocks are outside the selected chain.`, {
      most,
    });
  }

  /** Number of volatile blocks outside the selected chain. */
  get #besides(): number {
    return this.#blocks.branches.size - this.#blocks.fragment.length;
  }

  /** The first slot of the recent blocks, which the network may not have accepted yet: the epoch of k slots ago. */
  #historyEnd(): bigint {
    const { genesis } = this.#blocks;
    const k = BigInt(genesis.k);
    const slot = slotAt(genesis, this.#clock.now()) - k;
    return slot - (slot % (10n * k));
  }

  #slotOf(header: Header | Block): bigint {
    return slotOfHeader(header, 10n * BigInt(this.#blocks.genesis.k));
  }
}

/** No hash covers the bytes before the header, and the database finds headers at a fixed offset. */
function checkWrapper(stored: Uint8Array, header: Header): void {
  if (header.bytes.byteOffset - stored.byteOffset === HEADER_OFFSET) return;
  throw new CodedError('BYRON_MALFORMED', 'The bytes before the header are not in their shortest form.');
}

/** A deviation is tolerated only in history that a delegate has built on, so that a node can join such a network. */
function checkDeviation(deviation: CodedError, isHistorical: boolean, isConfirmed: boolean): void {
  if (!isHistorical) throw deviation;
  if (isConfirmed) return;
  const message = `cardano-ledger refuses the block, and no signed block extends it. ${deviation.message}`;
  throw new CodedError('BYRON_UNCONFIRMED', message);
}

/** The hashes that a delegate's block in this batch descends from, directly or through boundary blocks. */
function confirmedParents(batch: readonly CheckedBlock[], makers: ReadonlySet<string>): Set<string> {
  const confirmed = new Set<string>();
  for (const { block, hash, unsigned } of batch.toReversed()) {
    const isSigned = block.kind === 'main' && !unsigned.has(block) && makers.has(hashKey(block.delegate));
    if (isSigned || confirmed.has(latin1(hash))) confirmed.add(latin1(block.previous));
  }
  return confirmed;
}

export function unknownPoint({ slot, hash }: Point): CodedError {
  const message = `Block ${toHex(hash)} at slot ${slot} is unknown. Find a new intersection.`;
  return new CodedError('BYRON_POINT_UNKNOWN', message, { slot });
}

function tooDeep(): CodedError {
  const message = 'Adopting the block would roll back more than k blocks, which are immutable.';
  return new CodedError('BYRON_FORK_TOO_DEEP', message);
}

/** @throws any error that is not a validation failure */
function refusalOf(index: number, error: unknown): Rejection {
  if (!(error instanceof CodedError) || error.code.startsWith('BYRON_DATABASE')) throw error;
  return { index, code: error.code, message: error.message };
}
