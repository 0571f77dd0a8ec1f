import type { StateSpace } from '#chain/state/state-size.ts';
import { CodedError } from '#runtime/errors.ts';
import type { UndoLog } from '../overlays/undo-log.ts';

/**
 * The room that a block has left below `max_state_bytes`, and its price. What a block frees is available from the next
 * one on. Before protocol version 4, growth is free and unlimited.
 */
export class GrowthBudget {
  readonly #bytePrice: bigint;
  readonly #undoLog: UndoLog;
  #freeBytes: number;

  constructor(space: StateSpace | null, undoLog: UndoLog) {
    this.#undoLog = undoLog;
    this.#bytePrice = space?.bytePrice ?? 0n;
    this.#freeBytes = space?.freeBytes ?? Number.POSITIVE_INFINITY;
  }

  fits(bytes: number): boolean {
    return bytes <= this.#freeBytes;
  }

  /** The price of these bytes in uPOKT. @throws STATE_FULL */
  quote(bytes: number): bigint {
    if (this.fits(bytes)) return this.#bytePrice * BigInt(bytes);
    throw new CodedError(
      'STATE_FULL',
      `The transaction would add ${bytes} bytes to the state, but only ${this.#freeBytes} are left below max_state_bytes. Retry after governance has raised it.`,
      { bytes, free_bytes: this.#freeBytes },
    );
  }

  take(bytes: number): void {
    this.#freeBytes -= bytes;
    this.#undoLog.record(() => {
      this.#freeBytes += bytes;
    });
  }
}
