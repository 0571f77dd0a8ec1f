import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { readText } from '#runtime/io/files/file.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';

const MAX_FILE_BYTES = 4_096;

const cursorSchema = z.object({
  version: z.literal(1),
  /** The last block of which events were handled. */
  height: z.int().min(0),
  /** Absent until a block has been seen. */
  block_hash: z.hex().length(64).optional(),
  /** The position of the last handled event in that block. Absent if the block is complete. */
  position: z.int().min(0).optional(),
});
export type Cursor = Omit<z.infer<typeof cursorSchema>, 'version'>;

/** The cursor of one `follow`. @param directory that of the extension */
export function cursorPath(directory: string, name: string): string {
  return join(directory, 'cursors', `${name}.json`);
}

/** The cursor of the extension's first start, where a `follow` begins by default. */
export function firstStartPath(directory: string): string {
  return join(directory, 'first-start.json');
}

/** Null if there is no file. @throws EXTENSION_CURSOR_CORRUPT */
export function readCursor(path: string): Cursor | null {
  const code = 'EXTENSION_CURSOR_CORRUPT';
  try {
    return cursorSchema.parse(JSON.parse(readText({ name: path, code, maxBytes: MAX_FILE_BYTES })));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return null;
    if (!(error instanceof SyntaxError || error instanceof z.ZodError || hasCode(error, code))) throw error;
    const message = `${path} is not a cursor of this release. Restore it, or run the release that wrote it. Otherwise set \`from\` to the first height that you need, and move the file aside.`;
    throw new CodedError('EXTENSION_CURSOR_CORRUPT', message, { file: path });
  }
}

/** A power failure may bring back an earlier cursor, which only repeats events. */
export function writeCursor(path: string, cursor: Cursor): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileAtomically(path, `${JSON.stringify({ version: 1, ...cursor })}\n`, 0o600);
}

/** Writes a first cursor, unless there is one. It survives a power failure, because its replacement could skip events. */
export async function createCursor(path: string, height: number, home: string): Promise<void> {
  if (existsSync(path)) return;
  writeCursor(path, { height });
  for (let entry = path; entry.length > home.length; entry = dirname(entry)) await syncDirectory(dirname(entry));
}
