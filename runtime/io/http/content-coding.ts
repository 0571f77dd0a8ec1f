import { pipeline, type Readable, type Transform } from 'node:stream';
import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import { CodedError, hasCode, toErrorRecord } from '../../errors.ts';

interface Decoder {
  whole(body: Uint8Array, options: { maxOutputLength: number }): Promise<Buffer>;
  stream(): Transform;
}

/** `unzip` detects both gzip and zlib framing. */
const ZLIB: Decoder = { whole: promisify(zlib.unzip), stream: zlib.createUnzip };
const DECODERS: ReadonlyMap<string, Decoder> = new Map([
  ['gzip', ZLIB],
  ['x-gzip', ZLIB],
  ['deflate', ZLIB],
  ['br', { whole: promisify(zlib.brotliDecompress), stream: zlib.createBrotliDecompress }],
]);
/** Each coding multiplies the work that a small response can cause. */
const MAX_CODINGS = 2;

/** The decoders for a `content-encoding` header, in the order in which to apply them. @throws HTTP_BROKEN */
function decodersOf(header: string): Decoder[] {
  const names = header.toLowerCase().split(/[\s,]+/);
  const decoders = names.filter((name) => name !== '' && name !== 'identity').map((name) => DECODERS.get(name));
  if (decoders.length <= MAX_CODINGS && decoders.every((one) => one !== undefined)) return decoders.reverse();
  const message = `The response has the unsupported content encoding ${JSON.stringify(header.slice(0, 40))}.`;
  throw new CodedError('HTTP_BROKEN', message, { cause: 'ENCODING_UNSUPPORTED' });
}

/** Decompresses a body off the event loop. @throws HTTP_TOO_LARGE, HTTP_BROKEN */
export async function decodeBody(contentEncoding: string, body: Uint8Array, maxBytes: number): Promise<Uint8Array> {
  let bytes = body;
  for (const decoder of decodersOf(contentEncoding)) {
    bytes = await decoder.whole(bytes, { maxOutputLength: maxBytes }).catch((error: unknown) => {
      if (hasCode(error, 'ERR_BUFFER_TOO_LARGE'))
        throw new CodedError('HTTP_TOO_LARGE', `The decompressed response exceeds ${maxBytes} bytes.`);
      const { code, message } = toErrorRecord(error);
      throw new CodedError('HTTP_BROKEN', `The response cannot be decompressed: ${message}`, { cause: code });
    });
  }
  return bytes;
}

/** Decompresses a stream. Destroying the result destroys the source. @throws HTTP_BROKEN */
export function decodeStream(contentEncoding: string, source: Readable): Readable {
  let stream = source;
  // The reader receives the error from the last stream.
  for (const decoder of decodersOf(contentEncoding)) stream = pipeline(stream, decoder.stream(), () => undefined);
  return stream;
}
