import { createHash } from 'node:crypto';
import { CodedError } from '../../errors.ts';

/** Identifies content that is too large to hold in memory. */
export interface ContentDigest {
  /** In hex. */
  readonly sha256: string;
  readonly bytes: number;
}

/**
 * Forwards the chunks, and never more than the expected length. Nothing is verified until the last one has been taken.
 * @param source its name and error code
 */
export async function* checkStream(
  chunks: AsyncIterable<Buffer | string>,
  expected: ContentDigest,
  source: { readonly name: string; readonly code: string },
): AsyncGenerator<Buffer> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of chunks) {
    const buffer = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    bytes += buffer.length;
    if (bytes > expected.bytes) break;
    hash.update(buffer);
    yield buffer;
  }
  if (bytes === expected.bytes && hash.digest('hex') === expected.sha256) return;
  const message = `${source.name} must have ${expected.bytes} bytes with the SHA-256 ${expected.sha256}, but differs. Get it again.`;
  throw new CodedError(source.code, message, { file: source.name });
}
