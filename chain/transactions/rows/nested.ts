import { CodedError } from '#runtime/errors.ts';
import { check } from '../../encoding/canonical.ts';
import { isInvalidData } from '../../encoding/invalid-data.ts';
import type { ChainErrorCode } from '../../errors.ts';
import type { AnyMessage, MessageRow, Reads } from './traits.ts';

/** The largest IBC transfer fits, and so does every transaction that repeats messages of this size. */
export const MAX_PROPOSED_BYTES = 12_288;

interface PackedMessage {
  type: string;
  value: Uint8Array;
}

/**
 * The rows of the messages that another can carry: one for each type of `M`, or it does not compile. None of them can
 * carry that one, so decoding has a fixed depth.
 */
export class NestedRows<M extends AnyMessage, R extends { type: M['type']; json(message: never): unknown }> {
  readonly #rows: ReadonlyMap<string, unknown>;
  readonly #code: ChainErrorCode;
  readonly #refusal: string;

  /** @param code with `refusal`, the error for any other type */
  constructor(rows: [M['type']] extends [R['type']] ? readonly R[] : never, code: ChainErrorCode, refusal: string) {
    this.#rows = new Map(rows.map((row) => [row.type, row]));
    this.#code = code;
    this.#refusal = refusal;
  }

  rowOf({ type }: { type: string }): MessageRow<M, ReturnType<R['json']>> {
    const row = this.#rows.get(type);
    check(row !== undefined, this.#code, this.#refusal, { type: type.slice(0, 128) });
    return row as MessageRow<M, ReturnType<R['json']>>;
  }

  readonly pack = (message: M): PackedMessage => ({ type: message.type, value: this.rowOf(message).encode(message) });

  readonly unpack = (packed: PackedMessage): M => this.rowOf(packed).decode(packed.value);

  readonly json = (message: M): { message_type: string; message: ReturnType<R['json']> } => ({
    message_type: message.type,
    message: this.rowOf(message).json(message),
  });

  /** All that the messages read. */
  reads(messages: readonly M[]): Partial<Reads> {
    const merged: Record<string, unknown[]> = {};
    for (const [part, keys] of messages.flatMap((message) => Object.entries(this.rowOf(message).reads(message)))) {
      merged[part] ??= [];
      merged[part].push(...keys);
    }
    return merged;
  }
}

/** Like `map`, but a refusal names the index of its message, counted from 0. It keeps its code. */
export function mapMessages<M, T>(messages: readonly M[], handle: (message: M) => T): T[] {
  return messages.map((message, index) => {
    try {
      return handle(message);
    } catch (error) {
      if (!isInvalidData(error)) throw error;
      throw new CodedError(error.code, `message ${index}: ${error.message}`, { ...error.data, index });
    }
  });
}
