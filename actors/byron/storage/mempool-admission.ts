import { setImmediate as turn } from 'node:timers/promises';
import type { Logger } from 'pino';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import { record } from '#actors/byron/chain/cbor-writer.ts';
import { isByronError } from '#actors/byron/chain/errors.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { digest } from '#actors/byron/chain/hashes.ts';
import type { PendingState } from '#actors/byron/ledger/core/pending-state.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { toHex } from '#wasm/bytes.ts';
import { bodyBytes, Mempool } from './core/mempool.ts';
import { decodeItem, type Item } from './core/mempool-item.ts';
import { encodeOversizeReason, encodeRejectReason } from './core/rejection.ts';
import type { StorageMetrics } from './metrics.ts';
import type { MempoolItem, SubmitResult } from './protocol.ts';

/** Items validated before yielding to the event loop. A signature takes up to a tenth of a millisecond. */
const TURN_ITEMS = 32;
/** Maximum wait for room. The request itself times out after 30 s. */
const ROOM_MS = 20_000;

export interface MempoolAdmissionOptions {
  readonly genesis: Genesis;
  /** The state at the tip. */
  readonly draft: PendingState;
  readonly clock: Clock;
  /** Receives an event for each item that is added, rejected or removed. */
  readonly trace?: Logger | undefined;
  readonly metrics: StorageMetrics;
}

/** Validates mempool submissions and keeps the mempool consistent with the chain. */
export class MempoolAdmission {
  readonly mempool: Mempool;
  readonly #options: MempoolAdmissionOptions;
  readonly #waiting = new Set<() => void>();

  constructor(options: MempoolAdmissionOptions) {
    this.#options = options;
    this.mempool = new Mempool(options.draft, options.genesis.magic);
  }

  async submit(items: readonly MempoolItem[], wait: boolean): Promise<SubmitResult[]> {
    const verdicts: SubmitResult[] = [];
    for (const [i, { kind, bytes }] of items.entries()) {
      if (i % TURN_ITEMS === TURN_ITEMS - 1) await turn();
      verdicts.push(await this.#validate(kind, bytes, wait));
    }
    this.#measure();
    return verdicts;
  }

  /** Handles a chain change. @param rolledBack the rolled-back blocks, oldest first */
  follow(draft: PendingState, rolledBack: readonly Uint8Array[]): void {
    this.#noteRemoved(this.mempool.renew(draft, rolledBack.flatMap(itemsOf)));
  }

  /** Removes items of the mempool, and those that depend on them. @param draft the state at the tip */
  discard(draft: PendingState, items: readonly MempoolItem[]): void {
    const ids = items.map(({ kind, bytes }) => decodeItem(kind, bytes).id);
    this.#noteRemoved(this.mempool.renew(draft, [], ids));
  }

  #noteRemoved(removed: readonly Item[]): void {
    for (const { kind, id } of removed) this.#trace('removed from the mempool', kind, id);
    this.#options.metrics.processed.inc(removed.length);
    this.#measure();
    for (const wake of this.#waiting) wake();
  }

  async #validate(kind: number, bytes: Uint8Array, wait: boolean): Promise<SubmitResult> {
    let item: Item;
    try {
      item = decodeItem(kind, bytes);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      const message = `The item is not in canonical form: ${error.message}`;
      return this.#refuse(kind, digest(bytes), new CodedError('BYRON_MEMPOOL_DECODE', message), new Uint8Array());
    }
    const { id } = item;
    const deadlineMs = this.#options.clock.monotonicMs() + ROOM_MS;
    while (this.mempool.get(id) === undefined && this.mempool.fitsBlock(item) && !this.mempool.hasRoomFor(item)) {
      const leftMs = deadlineMs - this.#options.clock.monotonicMs();
      if (wait && leftMs > 0) await this.#room(leftMs);
      else {
        const message = `The mempool is full (${this.mempool.count} items). Submit again after the next blocks.`;
        return this.#refuse(kind, id, new CodedError('BYRON_MEMPOOL_FULL', message), new Uint8Array());
      }
    }
    if (this.mempool.get(id) === undefined) {
      const refused = this.#add(item);
      if (refused !== undefined) return refused;
    }
    return { id, code: '', message: '', reason: new Uint8Array() };
  }

  #add(item: Item): SubmitResult | undefined {
    const { magic, addressMagic, k } = this.#options.genesis;
    const { draft } = this.mempool;
    if (!this.mempool.fitsBlock(item)) {
      const limit = bodyBytes(draft);
      const error = new CodedError(
        'BYRON_SIZE',
        `The item has ${item.bytes.length} bytes; a block has room for ${limit}.`,
      );
      return this.#refuse(item.kind, item.id, error, encodeOversizeReason(item, limit));
    }
    try {
      this.mempool.add(item);
    } catch (error) {
      if (!isByronError(error)) throw error;
      const epoch = draft.slot / BigInt(10 * k);
      return this.#refuse(
        item.kind,
        item.id,
        error,
        encodeRejectReason(item, error, { draft, magic, addressMagic, epoch }),
      );
    }
    this.#trace('added to the mempool', item.kind, item.id);
    return undefined;
  }

  #refuse(kind: number, id: Uint8Array, { code, message }: CodedError, reason: Uint8Array): SubmitResult {
    this.#options.metrics.refused.inc({ code });
    this.#trace(`rejected: ${code}`, kind, id);
    return { id, code, message, reason };
  }

  #trace(event: string, kind: number, id: Uint8Array): void {
    const { count, bytes } = this.mempool;
    this.#options.trace?.info({ kind, id: toHex(id), count, bytes }, event);
  }

  #measure(): void {
    const { transactions, mempoolBytes } = this.#options.metrics;
    transactions.set(this.mempool.count);
    mempoolBytes.set(this.mempool.bytes);
  }

  #room(mostMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        this.#waiting.delete(wake);
        resolve();
      };
      const cancel = this.#options.clock.after(mostMs, wake);
      this.#waiting.add(wake);
    });
  }
}

/** A block's transactions, as mempool items. Those in a form that only a block may have are left out. */
function itemsOf(stored: Uint8Array): Item[] {
  const block = decodeBlock(stored);
  if (block.kind === 'boundary') return [];
  return block.transactions.flatMap(({ bytes, witnessBytes }) => {
    try {
      return [decodeItem(0, record(bytes, witnessBytes))];
    } catch (error) {
      if (hasCode(error, 'BYRON_MALFORMED')) return [];
      throw error;
    }
  });
}
