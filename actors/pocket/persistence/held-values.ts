import { randomUUID } from 'node:crypto';
import { MAX_VALUE_PARTS } from '#chain/blocks/value-parts.ts';
import { CodedError } from '#runtime/errors.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { ValueChange } from './protocol.ts';

/** The values that were sent ahead of their `stage` request, for up to two blocks. */
export class HeldValues {
  readonly #parts = new BoundedMap<string, readonly ValueChange[]>(2 * MAX_VALUE_PARTS);

  /** @returns an ID that no other incarnation has */
  hold(values: readonly ValueChange[]): string {
    const id = randomUUID();
    this.#parts.set(id, values);
    return id;
  }

  /** @throws BLOCK_NOT_STAGED if a restart or other blocks have removed a part */
  take(ids: readonly string[]): ValueChange[] {
    const parts = ids.map((id) => this.#parts.get(id)).filter((part) => part !== undefined);
    for (const id of ids) this.#parts.delete(id);
    if (parts.length === ids.length) return parts.flat();
    throw new CodedError('BLOCK_NOT_STAGED', "A part of the block's changes is lost. Execute it again.");
  }
}
