import { isObject, type JsonObject } from '../../../chain/json-rpc/json-text.ts';
import { parseBlockNumber } from '../../core/block-number.ts';
import { parseHash } from './ethereum.ts';

/** Remembers the events that a subscription has delivered, so that it can move to another backend without repeating any. */
interface EventHistory {
  /** Records the event. Returns false if the client must not get it, because it has it already. */
  add(event: unknown): boolean;
}

/** Blocks whose events are remembered. Events of older blocks are dropped. */
const MAX_BLOCKS = 256;
/** Pending transactions or removed logs that are remembered: some seconds of a busy network. */
const MAX_RECENT = 2_048;

interface SeenBlock {
  /** A block that returns after a reorganization gets a new id, so that it can be removed again. */
  readonly id: number;
  readonly number: bigint;
  /** The highest position that was delivered. Backends report the logs of a block in order. */
  readonly lastIndex: bigint;
  isRemoved: boolean;
}

/** The history of a `newHeads` or `logs` subscription. A header counts as the only event of its block. */
export class BlockHistory implements EventHistory {
  /** By block hash, oldest first. */
  readonly #blocks = new Map<string, SeenBlock>();
  /** The latest removals that were delivered, oldest first. */
  readonly #removals = new Set<string>();
  /** Events of unknown blocks up to this one are too old to be new. */
  #floor: bigint;
  #lastId = 0;
  #resumeAt: bigint;

  /** @param head the latest block when the subscription began */
  constructor(head: bigint) {
    this.#floor = head;
    this.#resumeAt = head + 1n;
  }

  /** The first block that may have events that were not delivered. */
  get resumeAt(): bigint {
    return this.#resumeAt;
  }

  /** True if every event of a backend with this head would be dropped for a long time. */
  isFarAheadOf(head: bigint): boolean {
    return this.#floor > head + BigInt(MAX_BLOCKS);
  }

  /** Records that every event up to and including this block was delivered. */
  complete(block: bigint): void {
    if (block >= this.#resumeAt) this.#resumeAt = block + 1n;
  }

  add(event: unknown): boolean {
    if (!isObject(event)) return false;
    const isLog = event.logIndex !== undefined;
    const hash = parseHash(isLog ? event.blockHash : event.hash);
    const number = parseBlockNumber(isLog ? event.blockNumber : event.number);
    const index = isLog ? positionOf(event) : 0n;
    // Pending logs belong to no block yet, so they cannot be recognized again.
    if (hash === null || number === null || index === null) return true;
    const seen = this.#blocks.get(hash);
    if (event.removed === true) return seen !== undefined && this.#remove(seen, index);
    if (seen === undefined ? number <= this.#floor : index <= seen.lastIndex && !seen.isRemoved) return false;
    this.#blocks.set(hash, { id: ++this.#lastId, number, lastIndex: index, isRemoved: false });
    // More logs of the same block may follow.
    this.#resumeAt = isLog ? number : number + 1n;
    this.#forgetOldest();
    return true;
  }

  #remove(block: SeenBlock, index: bigint): boolean {
    if (index > block.lastIndex || !addRecent(this.#removals, `${block.id} ${index}`)) return false;
    block.isRemoved = true;
    if (block.number < this.#resumeAt) this.#resumeAt = block.number;
    return true;
  }

  #forgetOldest(): void {
    if (this.#blocks.size <= MAX_BLOCKS) return;
    const [hash, { number }] = this.#blocks.entries().next().value!;
    this.#blocks.delete(hash);
    this.#floor = number;
  }
}

/** The history of any other subscription. It recognizes transactions by their hash, and lets all other events pass. */
export class TransactionHistory implements EventHistory {
  readonly #hashes = new Set<string>();

  add(event: unknown): boolean {
    const hash = parseHash(isObject(event) ? event.hash : event);
    return hash === null || addRecent(this.#hashes, hash);
  }
}

/** Orders the logs of a block. Some chains count `logIndex` within each transaction. */
function positionOf({ transactionIndex, logIndex }: JsonObject): bigint | null {
  const index = parseBlockNumber(logIndex);
  return index === null ? null : ((parseBlockNumber(transactionIndex) ?? 0n) << 64n) + index;
}

/** Returns false if the key is there already. */
function addRecent(keys: Set<string>, key: string): boolean {
  if (keys.has(key)) return false;
  if (keys.add(key).size > MAX_RECENT) keys.delete(keys.values().next().value!);
  return true;
}
