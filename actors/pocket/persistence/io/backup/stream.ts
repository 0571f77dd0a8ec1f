import { createHash, type Hash, randomBytes } from 'node:crypto';
import { lstat, mkdir, open, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { pipeline, type Readable, type Writable } from 'node:stream';
import { promisify } from 'node:util';
import { constants, createGunzip, gzip } from 'node:zlib';
import { CodedError, orNull, toErrorRecord } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { syncDirectory } from '#runtime/util/atomic-write.ts';
import {
  type BackupHeader,
  type BackupSource,
  type BackupTarget,
  type CopyTable,
  headerSchema,
  invalidBackup,
  parseHeader,
  unwritable,
} from './backup.ts';

/**
 * A stream is gzip data. Its content is a list of sections: the header as JSON, and then each table. A section is a list
 * of chunks, each after its length in four bytes, big-endian. It ends with a length of zero and the SHA-256 of all
 * chunks of the stream so far. (A tar archive would need the size of each table before its rows.)
 */
const LENGTH_BYTES = 4;
const DIGEST_BYTES = 32;
/** Bounds the memory that a damaged length can claim. The header is one chunk. */
const MAX_CHUNK_BYTES = 16 * 2 ** 20;

const compress = promisify(gzip);

/** The file gets its name only when it is complete. @throws FILE_UNUSABLE unless the file is new */
export async function fileTarget(path: string): Promise<BackupTarget> {
  const parent = dirname(resolve(path));
  const partial = `${path}.${randomBytes(4).toString('hex')}.partial`;
  try {
    await mkdir(parent, { recursive: true });
    await requireAbsent(path);
    await writeFile(partial, '', { flag: 'wx', mode: 0o600 });
  } catch (error) {
    throw unwritable(path, error);
  }
  let isRenamed = false;
  return {
    name: path,
    async write(header, copy) {
      const file = await open(partial, 'w', 0o600);
      try {
        await writeSections(header, copy, (bytes) => file.appendFile(bytes));
        await file.sync();
      } finally {
        await file.close();
      }
      // An earlier attempt may have lost its connection after it had renamed the file.
      if (!isRenamed) await requireAbsent(path).catch((error: unknown) => Promise.reject(unwritable(path, error)));
      await rename(partial, path);
      isRenamed = true;
      await syncDirectory(parent);
    },
    discard: () => rm(partial, { force: true }),
  };
}

async function requireAbsent(path: string): Promise<void> {
  if (await orNull(lstat(path), 'ENOENT')) throw Object.assign(new Error(`${path} exists`), { code: 'EEXIST' });
}

export function pipeTarget(pipe: Writable, name: string): BackupTarget {
  let isUsed = false;
  // The callback of `write` gets the error too.
  pipe.on('error', () => undefined);
  const send = (bytes: Buffer) =>
    new Promise<void>((sent, failed) => {
      pipe.write(bytes, (error) => (error ? failed(unwritable(name, error)) : sent()));
    });
  return {
    name,
    async write(header, copy) {
      if (isUsed) throw cannotRewind(name);
      isUsed = true;
      await writeSections(header, copy, send);
    },
    discard: () => Promise.resolve(),
  };
}

async function writeSections(
  header: BackupHeader,
  copy: CopyTable,
  send: (bytes: Buffer) => Promise<void>,
): Promise<void> {
  const hash = createHash('sha256');
  const writeFrame = async (length: number, bytes: Buffer): Promise<void> => {
    const frame = Buffer.concat([Buffer.alloc(LENGTH_BYTES), bytes]);
    frame.writeUInt32BE(length);
    // Most of a chain is hashes and signatures, which no level compresses.
    await send(await compress(frame, { level: constants.Z_BEST_SPEED }));
  };
  const write = async (bytes: Buffer): Promise<void> => {
    hash.update(bytes);
    for (let start = 0; start < bytes.length; start += MAX_CHUNK_BYTES) {
      const chunk = bytes.subarray(start, start + MAX_CHUNK_BYTES);
      await writeFrame(chunk.length, chunk);
    }
  };
  const endSection = () => writeFrame(0, hash.copy().digest());
  await write(Buffer.from(JSON.stringify(header)));
  await endSection();
  for (const table of header.tables) {
    await copy(table, write);
    await endSection();
  }
}

/** Reads the header. @throws BACKUP_INVALID */
export async function streamSource(input: Readable, name: string): Promise<BackupSource> {
  const reader = new SectionReader(input, name);
  let text = '';
  for await (const chunk of reader.section()) text = chunk.toString();
  const header = parseHeader(headerSchema, parseJson(text, { name, code: 'BACKUP_INVALID' }), name);
  let isUsed = false;
  return {
    header,
    async *tables() {
      if (isUsed) throw cannotRewind(name);
      isUsed = true;
      for (const table of header.tables) yield { table, chunks: reader.section() };
      await reader.requireEnd();
    },
  };
}

class SectionReader {
  readonly #name: string;
  readonly #content: AsyncIterator<Buffer, undefined>;
  readonly #hash: Hash = createHash('sha256');
  #rest: Buffer = Buffer.alloc(0);

  constructor(input: Readable, name: string) {
    this.#name = name;
    // The iterator reports the errors.
    this.#content = pipeline(input, createGunzip(), () => undefined)[Symbol.asyncIterator]();
  }

  async *section(): AsyncGenerator<Buffer> {
    for (;;) {
      const length = (await this.#take(LENGTH_BYTES)).readUInt32BE();
      if (length === 0) break;
      if (length > MAX_CHUNK_BYTES) throw this.#invalid('unknown content');
      const chunk = await this.#take(length);
      this.#hash.update(chunk);
      yield chunk;
    }
    if (
      !this.#hash
        .copy()
        .digest()
        .equals(await this.#take(DIGEST_BYTES))
    )
      throw this.#invalid('wrong checksum');
  }

  async requireEnd(): Promise<void> {
    if (this.#rest.length > 0 || (await this.#next()) !== undefined) throw this.#invalid('data after its end');
  }

  async #take(length: number): Promise<Buffer> {
    const parts = [this.#rest];
    for (let available = this.#rest.length; available < length;) {
      const part = await this.#next();
      if (part === undefined) throw this.#invalid('unexpected end of file');
      parts.push(part);
      available += part.length;
    }
    const bytes = Buffer.concat(parts);
    this.#rest = bytes.subarray(length);
    return bytes.subarray(0, length);
  }

  async #next(): Promise<Buffer | undefined> {
    try {
      return (await this.#content.next()).value;
    } catch (error) {
      throw this.#invalid(toErrorRecord(error).message);
    }
  }

  #invalid(reason: string): CodedError {
    return invalidBackup(
      `${this.#name} is not a complete, compressed backup (${reason}). Copy it again, or use another.`,
    );
  }
}

function cannotRewind(name: string): CodedError {
  const message = `The connection to the database was lost, and ${name} cannot be rewound. Run the command again.`;
  return new CodedError('BACKUP_INTERRUPTED', message);
}
