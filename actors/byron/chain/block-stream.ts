import { CodedError } from '#runtime/errors.ts';
import { CborReader } from './cbor-reader.ts';

/** Larger than any block that a Byron network allowed. */
export const STORED_BLOCK_BYTES = 4_000_000;

/**
 * Splits concatenated stored blocks. The remainder is the start of the next block: pass it again with more data.
 * @param isLast no more data follows
 * @throws CodedError BYRON_MALFORMED
 */
export function* splitBlocks(run: Uint8Array, isLast: boolean): Generator<Uint8Array> {
  const reader = new CborReader(run);
  while (reader.at < run.length && (isLast || run.length - reader.at >= STORED_BLOCK_BYTES)) {
    const block = reader.value();
    if (block.length > STORED_BLOCK_BYTES) {
      const message = `An object of ${block.length} bytes exceeds the block size limit of ${STORED_BLOCK_BYTES} bytes.`;
      throw new CodedError('BYRON_MALFORMED', message);
    }
    yield block;
  }
}
