import { max, min } from '#chain/encoding/bigint.ts';
import type { BlockId } from '../../core/rpc/block-number.ts';
import { withMembers } from '../../core/rpc/rpc-exchange.ts';
import { REORG_DEPTH } from '../../tracker/core/backend-view.ts';
import type { Log } from './log.ts';

/** Blocks with logs that are remembered. Only a backend that invents blocks reaches this between two catch-ups. */
const MAX_BLOCKS = 4_096;
/** Each history keeps its latest logs, in order to report them as removed. All histories of a kind share the total. */
const KEPT_BYTES = { total: 64 * 2 ** 20, min: 16 * 1024, max: 4 * 2 ** 20 };
/** The most logs with one position that are told apart once a block's logs are no longer kept. */
const MAX_CHECKSUMS = 1_024;
const UTF8 = { encoder: new TextEncoder(), decoder: new TextDecoder() };

/** A height up to which every event has been delivered. If it has no block, the hash is that of the block before it. */
export interface Anchor {
  readonly number: bigint;
  readonly hash: string;
}

interface DeliveredBlock extends Anchor {
  /** The highest position that was delivered. Backends report the logs of a block in order. */
  lastPosition: bigint;
  /** Of the delivered logs at that position. */
  lastChecksums: number[];
  /** The logs that the client has, by `keyOf`. Null once they no longer fit. */
  logs: Map<string, string> | null;
  /** Of the logs that calls have returned, while `logs` are kept. An event may give them another position. */
  readonly fetchedChecksums: Set<number>;
  /** True once a backend has begun to report the block's logs as removed. */
  isRemoved: boolean;
}

/** The bytes of logs that each of this many histories may keep. */
export function keptBytesFor(histories: number): number {
  return Math.max(KEPT_BYTES.min, Math.min(KEPT_BYTES.max, KEPT_BYTES.total / histories));
}

/**
 * What a filter or a subscription has delivered. It needs no state at a backend, so any servicer can continue where
 * another one stopped. The methods return the source text of the events to deliver.
 */
export class EventHistory {
  /** The last block before those whose logs are remembered. */
  floor: Anchor;
  /** The head at the start, while it has shown no logs. The client may have loaded them from another backend. */
  unread: Anchor | undefined;
  /** True if the tip had no logs. A backend may show a block before it has indexed them. */
  #isTipOpen = false;
  /** Oldest first, and never empty. */
  #anchors: Anchor[] = [];
  /** By block hash, oldest first. */
  readonly #blocks = new Map<string, DeliveredBlock>();
  readonly #maxKeptBytes: () => number;
  #keptBytes = 0;
  /** The lowest block whose logs a backend has withdrawn since the last catch-up. */
  #withdrawnFrom: bigint | undefined;

  /** @param blocks oldest first. Events start after the last one. */
  constructor(blocks: readonly BlockId[], maxKeptBytes: () => number) {
    this.#maxKeptBytes = maxKeptBytes;
    for (const block of blocks) this.addAnchor(block);
    this.floor = this.tip;
  }

  get tip(): Anchor {
    return this.#anchors.at(-1)!;
  }

  /** The highest block of which anything has been delivered. Live logs go beyond the tip. */
  get highest(): bigint {
    return [...this.#blocks.values()].reduce((top, { number }) => max(top, number), this.tip.number);
  }

  /** Newest first. The blocks of withdrawn logs must be read again, even if they return. */
  get anchors(): Anchor[] {
    const usable = this.#anchors.filter(({ number }) => number < (this.#withdrawnFrom ?? number + 1n));
    return (usable.length > 0 ? usable : this.#anchors).toReversed();
  }

  /** The last block that need not be read again. */
  get closed(): bigint {
    return max(this.floor.number, this.tip.number - BigInt(this.#isTipOpen));
  }

  /** True if nothing is left to deliver while this block is the head. */
  isCompleteAt({ number, hash }: Anchor): boolean {
    return hash === this.tip.hash && number === this.closed && this.#withdrawnFrom === undefined;
  }

  /** Takes the logs of a block from before the start, as if they had been delivered. */
  adopt(logs: readonly Log[]): void {
    for (const log of logs) this.#append(log);
  }

  /** Adds the height below the oldest anchor, so that a search that runs out of time can continue there. */
  extendBack(hash: string): Anchor {
    this.#anchors.unshift({ number: this.#anchors[0]!.number - 1n, hash });
    return this.#anchors[0]!;
  }

  hashAt(number: bigint): string | undefined {
    return this.#anchors.findLast((anchor) => anchor.number === number)?.hash;
  }

  hasBlock({ number, hash }: Anchor): boolean {
    return this.#blocks.has(hash) || this.hashAt(number) === hash;
  }

  /** Makes the block the tip. @param base the last block that is known to be in its branch */
  addAnchor({ number, hash, parentHash }: BlockId, base = number - 1n): void {
    const kept = this.#anchors.filter((anchor) => anchor.number <= base);
    if (parentHash !== null && number > 0n && kept.at(-1)?.number !== number - 1n) {
      kept.push({ number: number - 1n, hash: parentHash });
    }
    const firstRecent = [...kept, { number }].findIndex((anchor) => anchor.number > number - REORG_DEPTH);
    this.#anchors = [...kept.slice(Math.max(0, firstRecent - 1)), { number, hash }];
    for (const block of this.#blocks.values()) if (block.number <= number - REORG_DEPTH) this.#forget(block);
  }

  /** Takes a header from a subscription. Returns null if only a catch-up can tell where it belongs. */
  addHeader(block: BlockId, text: string): string[] | null {
    if (this.hashAt(block.number) === block.hash) return [];
    // An invented number far ahead would make every other backend look too far behind.
    if (!isChild(block, this.tip) || block.number >= this.tip.number + REORG_DEPTH) return null;
    this.addAnchor(block);
    return [text];
  }

  /** Takes a log from a subscription. Returns null if only a catch-up can tell whether it is new. */
  addLog(log: Log): string[] | null {
    if (log.number <= this.tip.number - REORG_DEPTH) return [];
    if (log.number <= this.floor.number) return log.isRemoved ? null : [];
    if (log.isRemoved) return log.hash === this.unread?.hash ? null : this.#withdraw(log);
    const block = this.#blocks.get(log.hash);
    if (block?.isRemoved === false) return block.fetchedChecksums.has(log.checksum) ? [] : this.#append(log);
    if (log.number > this.tip.number) return this.#beginBlock(log);
    return this.#withdrawnFrom === undefined && this.hashAt(log.number) === log.hash ? this.#append(log) : null;
  }

  /** The blocks that `replaceLogs` would remove, and whose logs are no longer kept. */
  findUnreportable(base: bigint, last: bigint, logs: readonly Log[], end: Anchor): Anchor[] {
    return this.#findReplaced(base, last, logs, end).filter(isUnreportable);
  }

  /** Provides the logs of a block that are no longer kept. */
  restore(hash: string, logs: readonly Log[]): void {
    const block = this.#blocks.get(hash)!;
    const delivered = logs.filter((log) => log.position === null || isDelivered(block, log.position, log));
    block.logs = new Map(delivered.map((log, i) => [keyOf(log.position ?? BigInt(i), log), log.text]));
    for (const { text } of delivered) this.#keptBytes += text.length;
  }

  /**
   * Returns the delivered logs that are no longer in the chain, marked as removed, and then the new ones.
   * @param logs all logs of the blocks after `base`, up to `end`
   * @param last the last block whose delivered logs are replaced. It is beyond `end` if the chain has become shorter.
   */
  replaceLogs(base: bigint, last: bigint, end: BlockId, logs: readonly Log[]): string[] {
    const removed = this.#remove(this.#findReplaced(base, last, logs, end));
    const known = new Set(this.#blocks.keys());
    const renumbered = this.#findRenumbered(logs);
    const added = logs.flatMap((log) =>
      (log.position === null && known.has(log.hash)) || renumbered.has(log) ? [] : this.#append(log),
    );
    for (const { hash, checksum } of logs) {
      const block = this.#blocks.get(hash);
      if (block?.logs) block.fetchedChecksums.add(checksum);
    }
    this.#withdrawnFrom = undefined;
    if (end.hash !== this.unread?.hash) this.unread = undefined;
    this.#isTipOpen = logs.at(-1)?.hash !== end.hash;
    this.addAnchor(end, base);
    return [...removed, ...added];
  }

  #findReplaced(base: bigint, last: bigint, logs: readonly Log[], end: Anchor): DeliveredBlock[] {
    const canonical = new Set(logs.map(({ hash }) => hash)).add(end.hash);
    return [...this.#blocks.values()].filter(
      ({ number, hash, isRemoved }) => number > base && number <= last && (isRemoved || !canonical.has(hash)),
    );
  }

  /** The fetched logs that were delivered with another position. Some nodes count differently in subscriptions. */
  #findRenumbered(logs: readonly Log[]): Set<Log> {
    const unmatched = this.#countUnmatched(logs);
    const renumbered = new Set<Log>();
    for (const log of logs) {
      const content = `${log.hash} ${log.checksum}`;
      const count = unmatched.get(content) ?? 0;
      if (count === 0 || isDelivered(this.#blocks.get(log.hash)!, log.position ?? -1n, log)) continue;
      unmatched.set(content, count - 1);
      renumbered.add(log);
    }
    return renumbered;
  }

  /** By block hash and checksum: how many delivered logs of these blocks are not among the fetched ones. */
  #countUnmatched(logs: readonly Log[]): Map<string, number> {
    const fetched = new Set(logs.map((log) => `${log.hash} ${keyOf(log.position ?? -1n, log)}`));
    const counts = new Map<string, number>();
    for (const hash of new Set(logs.map((log) => log.hash))) {
      for (const key of this.#blocks.get(hash)?.logs?.keys() ?? []) {
        const content = `${hash} ${key.split(' ')[1]}`;
        if (!fetched.has(`${hash} ${key}`)) counts.set(content, (counts.get(content) ?? 0) + 1);
      }
    }
    return counts;
  }

  /** Takes the first live log of a block above the tip. */
  #beginBlock(log: Log): string[] | null {
    const replaced = [...this.#blocks.values()].filter(({ number, isRemoved }) => isRemoved || number >= log.number);
    // During a move, one socket can be ahead of the other. Only a rival at its own height shows that a log replaces any.
    const isOvertaken =
      replaced.length > 0 && replaced.every(({ number, isRemoved }) => !isRemoved && number > log.number);
    return isOvertaken || replaced.some(isUnreportable) ? null : [...this.#remove(replaced), ...this.#append(log)];
  }

  #append(log: Log): string[] {
    const { number, hash, checksum, text } = log;
    const block: DeliveredBlock = this.#blocks.get(hash) ?? {
      number,
      hash,
      lastPosition: -1n,
      lastChecksums: [],
      logs: new Map(),
      fetchedChecksums: new Set(),
      isRemoved: false,
    };
    const position = log.position ?? block.lastPosition + 1n;
    if (isDelivered(block, position, log)) return [];
    if (hash === this.unread?.hash) this.unread = undefined;
    if (position > block.lastPosition) [block.lastPosition, block.lastChecksums] = [position, []];
    if (position === block.lastPosition && block.lastChecksums.length < MAX_CHECKSUMS)
      block.lastChecksums.push(checksum);
    if (this.#blocks.set(hash, block).size > MAX_BLOCKS) this.#forget(this.#blocks.values().next().value!);
    if (block.logs !== null) {
      // The copy does not keep the text of a whole response alive.
      block.logs.set(keyOf(position, log), UTF8.decoder.decode(UTF8.encoder.encode(text)));
      this.#keptBytes += text.length;
    }
    for (const oldest of this.#blocks.values()) {
      if (this.#keptBytes <= this.#maxKeptBytes()) break;
      this.#release(oldest);
    }
    return [text];
  }

  #withdraw(log: Log): string[] {
    const block = this.#blocks.get(log.hash);
    const position = log.position ?? -1n;
    if (block === undefined || !isDelivered(block, position, log)) return [];
    const key = keyOf(position, log);
    this.#keptBytes -= block.logs?.get(key)?.length ?? 0;
    block.logs?.delete(key);
    block.isRemoved = true;
    this.#withdrawnFrom = min(block.number, this.#withdrawnFrom ?? block.number);
    return [log.text];
  }

  #remove(blocks: readonly DeliveredBlock[]): string[] {
    const texts = blocks.flatMap(({ logs }) => [...(logs?.values() ?? [])].map(markRemoved));
    for (const block of blocks) this.#forget(block);
    return texts;
  }

  #forget(block: DeliveredBlock): void {
    this.#release(block);
    this.#blocks.delete(block.hash);
  }

  #release(block: DeliveredBlock): void {
    for (const text of block.logs?.values() ?? []) this.#keptBytes -= text.length;
    block.logs = null;
    block.fetchedChecksums.clear();
  }
}

/** Heights may be skipped, so the parent hash decides. Without one, the numbers must be consecutive. */
export function isChild({ number, parentHash }: BlockId, parent: Anchor): boolean {
  return parentHash === null ? number === parent.number + 1n : parentHash === parent.hash && number > parent.number;
}

function keyOf(position: bigint, { checksum }: Log): string {
  return `${position} ${checksum}`;
}

function isDelivered({ logs, lastPosition, lastChecksums }: DeliveredBlock, position: bigint, log: Log): boolean {
  if (logs !== null) return logs.has(keyOf(position, log));
  return position === lastPosition ? lastChecksums.includes(log.checksum) : position < lastPosition;
}

function isUnreportable({ logs, isRemoved }: DeliveredBlock): boolean {
  return logs === null && !isRemoved;
}

function markRemoved(log: string): string {
  return withMembers(log, { removed: 'true' });
}
