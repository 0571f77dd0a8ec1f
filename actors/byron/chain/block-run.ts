import { CodedError } from '../../../runtime/errors.ts';
import { Reader } from './reader.ts';

/** More than the largest block that any network of this era allowed. */
export const STORED_BLOCK_BYTES = 4_000_000;

/**
 * Cuts stored blocks that follow each other without anything between them. What is left at the end is the beginning of the next
 * one: give it again with more behind it.
 * @param isLast nothing comes behind these bytes
 * @throws CodedError BYRON_MALFORMED
 */
export function* cutBlocks(run: Uint8Array, isLast: boolean): Generator<Uint8Array> {
  const reader = new Reader(run);
  while (reader.at < run.length && (isLast || run.length - reader.at >= STORED_BLOCK_BYTES)) {
    const block = reader.value();
    if (block.length > STORED_BLOCK_BYTES) {
      const message = `An object of ${block.length} bytes exceeds the block size limit of ${STORED_BLOCK_BYTES} bytes.`;
      throw new CodedError('BYRON_MALFORMED', message);
    }
    yield block;
  }
}
