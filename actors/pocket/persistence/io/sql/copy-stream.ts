import type { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { AbandonedStatement } from '#runtime/io/postgres/errors.ts';
import type { Transaction } from '../database.ts';

/** The server sends one message for each row. They are passed on in chunks of at least this size. */
const CHUNK_BYTES = 2 ** 20;

/**
 * Runs `copy … from stdin` on the bytes that `produce` sends.
 * @param meanwhile runs when the server has been sent everything, before its result is awaited
 */
export async function copyIn(
  tx: Transaction,
  command: string,
  produce: (send: (chunk: Uint8Array) => Promise<void>) => Promise<void>,
  meanwhile?: () => void,
): Promise<void> {
  const stream = await tx().unsafe(command).writable();
  // An early error destroys the stream and is stored in `errored`. Without a listener it would crash the thread.
  stream.on('error', () => undefined);
  try {
    // `end` finishes the COPY at once only if no write is pending, so each chunk is awaited.
    await produce((chunk) => write(stream, chunk));
  } finally {
    // Also after a failure, because the connection takes no rollback during a COPY.
    stream.end();
  }
  try {
    meanwhile?.();
  } finally {
    // The stream finishes when the server has accepted the rows, and fails on a violated constraint or a full disk.
    await finished(stream);
  }
}

/** Runs `copy … to stdout`, no faster than `consume` takes the bytes. */
export async function copyOut(
  tx: Transaction,
  command: string,
  consume: (chunk: Buffer) => Promise<void>,
): Promise<void> {
  const stream = await tx().unsafe(command).readable();
  let [parts, bytes] = [[] as Buffer[], 0];
  try {
    for await (const part of stream.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      parts.push(part);
      bytes += part.length;
      if (bytes < CHUNK_BYTES) continue;
      await consume(Buffer.concat(parts));
      [parts, bytes] = [[], 0];
    }
  } catch (error) {
    // The server takes no rollback until it has sent all rows. Only the end of the connection stops it.
    stream.on('error', () => undefined);
    throw new AbandonedStatement(error);
  }
  await consume(Buffer.concat(parts));
}

function write(stream: Writable, chunk: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    stream.write(chunk, (error) => (error ? reject(stream.errored ?? error) : resolve()));
  });
}
