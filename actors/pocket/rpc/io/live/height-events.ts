import {
  type BalanceChangeEvent,
  type BlockEvent,
  type LiveEvent,
  matchesChangeEvent,
  matchesFilter,
  type TransactionEvent,
  type ValidatorsEvent,
} from '#api/routes/events.ts';
import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { amountOf } from '#chain/transactions/message-codecs.ts';
import { voucherOf } from '#chain/transactions/messages.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import type { Clock } from '#runtime/clock.ts';
import { cached } from '../../core/cached.ts';
import type { Serializable } from '../../core/json.ts';
import type { Subscription } from '../../core/live/subscription.ts';
import { renderPayments } from '../../core/payments.ts';
import type { IndexedTransaction } from '../../core/render.ts';
import { encodeEvent, encodeEventId, type Transport } from './frames.ts';

/** Events are written in chunks of about this size. The next chunk waits until the socket has drained. */
const PIECE_BYTES = 64 * 1024;

/** Loads the parts that few subscribers need, on first use. */
interface HeightSource {
  readonly block: Serializable<BlockEvent>;
  transactions(): Promise<IndexedTransaction[]>;
  changes(): Promise<Serializable<BalanceEntry>[]>;
  /** Null if the validator set is unchanged. */
  validators(): Promise<Serializable<ValidatorsEvent> | null>;
}

/** The events of one committed height. Each is loaded and encoded once for all subscribers. */
export class HeightEvents {
  readonly #block: Encoded<Serializable<BlockEvent>>;
  readonly #transactions: () => Promise<Encoded<Serializable<TransactionEvent>>[]>;
  readonly #changes: () => Promise<Encoded<Serializable<BalanceChangeEvent>>[]>;
  readonly #validators: () => Promise<Encoded<Serializable<ValidatorsEvent>> | null>;

  constructor(clock: Clock, { block, transactions, changes, validators }: HeightSource) {
    this.#block = new Encoded(block);
    this.#transactions = cached(clock, Number.POSITIVE_INFINITY, async () =>
      (await transactions()).map((row) => new Encoded(transactionEvent(row))),
    );
    this.#changes = cached(clock, Number.POSITIVE_INFINITY, async () =>
      (await changes()).map((change) => new Encoded({ event: 'balance_change' as const, ...change })),
    );
    this.#validators = cached(clock, Number.POSITIVE_INFINITY, async () => {
      const event = await validators();
      return event && new Encoded(event);
    });
  }

  get block(): Serializable<BlockEvent> {
    return this.#block.event;
  }

  /** The encoded events for a subscription, in order. Chunks are built lazily. */
  async pieces(subscription: Subscription, transport: Transport): Promise<Iterable<Buffer>> {
    const transactions = subscription.events.has('transaction') ? await this.#transactions() : [];
    const changes = subscription.events.has('balance_change') ? await this.#changes() : [];
    const validators = subscription.events.has('validators') ? await this.#validators() : null;
    return joined(this.#frames(subscription, transport, transactions, changes, validators));
  }

  *#frames(
    { events, filter }: Subscription,
    transport: Transport,
    transactions: readonly Encoded<Serializable<TransactionEvent>>[],
    changes: readonly Encoded<Serializable<BalanceChangeEvent>>[],
    validators: Encoded<Serializable<ValidatorsEvent>> | null,
  ): Generator<Buffer> {
    for (const one of transactions) if (matchesFilter(filter, one.event)) yield one.frame(transport);
    for (const one of changes) if (matchesChangeEvent(filter, one.event)) yield one.frame(transport);
    if (validators !== null) yield validators.frame(transport);
    if (events.has('block')) yield this.#block.frame(transport);
    else if (transport === 'sse') yield encodeEventId(this.block.height);
  }
}

/** An event that is encoded on first use. */
class Encoded<Event extends Serializable<LiveEvent>> {
  readonly event: Event;
  readonly #frames: Partial<Record<Transport, Buffer>> = {};

  constructor(event: Event) {
    this.event = event;
  }

  frame(transport: Transport): Buffer {
    this.#frames[transport] ??= encodeEvent(transport, this.event);
    return this.#frames[transport];
  }
}

function* joined(frames: Iterable<Buffer>): Generator<Buffer> {
  let piece: Buffer[] = [];
  let bytes = 0;
  for (const frame of frames) {
    piece.push(frame);
    bytes += frame.length;
    if (bytes < PIECE_BYTES) continue;
    yield Buffer.concat(piece);
    piece = [];
    bytes = 0;
  }
  if (piece.length > 0) yield Buffer.concat(piece);
}

function transactionEvent(row: IndexedTransaction): Serializable<TransactionEvent> {
  const { message, memo } = decodeTransaction(row.bytes);
  const voucher = voucherOf(message);
  return {
    event: 'transaction',
    height: row.height,
    index: row.index,
    timestamp_ms: row.timestamp_ms,
    hash: toHex(row.hash),
    type: row.messageType,
    sender: toHex(row.signer),
    recipient: toHex(row.recipient),
    amount: voucher === null ? (amountOf(message)?.toString() ?? null) : null,
    ...(voucher && { voucher: { denom: voucher.denom, amount: voucher.amount.toString() } }),
    ...(memo !== undefined && { memo }),
    code: row.code,
    error: row.error,
    ...(row.created && { created: row.created }),
    ...renderPayments(message, row),
  };
}
