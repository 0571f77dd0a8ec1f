import { closeSync, existsSync, fstatSync, fsyncSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import * as z from 'zod';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { detectCopy } from '../core/binding.ts';
import { readMachineDigest } from './machine-id.ts';

/**
 * The mark of a validator key that has no safety record because it has never signed. It stands in for the record until
 * the first start, because a key is created before its network is known. Like a record, it is void in a copy.
 */

const markSchema = z.object({
  address: z.string(),
  directory: z.string(),
  machine: z.hex().length(64).nullable(),
  inode: z.string().regex(/^\d+$/),
  /** A restored file can get the inode number of a deleted one, but not its birth time. 0 if none is kept. */
  born_ns: z.string(),
});

/** `moved` is also what a backup looks like that was restored on this machine, after the home was deleted. */
export type MarkState = 'original' | 'moved' | 'void';

/** @param address in hex */
export function writeMark(path: string, address: string): void {
  eraseMark(path);
  const fd = openSync(path, 'wx', 0o600);
  try {
    const { ino, birthtimeNs } = fstatSync(fd, { bigint: true });
    const machine = readMachineDigest();
    const mark: z.input<typeof markSchema> = {
      address,
      directory: dirname(path),
      machine: machine && toHex(machine),
      inode: String(ino),
      born_ns: String(birthtimeNs),
    };
    writeFileSync(fd, `${JSON.stringify(mark)}\n`);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** A missing or damaged mark is void, and so is that of another key. */
export function inspectMark(path: string, address: string): MarkState {
  const found = attempt(() => readMark(path));
  if (found?.mark.address !== address) return 'void';
  const { mark, stats } = found;
  const bound = { machine: mark.machine === null ? null : fromHex(mark.machine), inode: BigInt(mark.inode) };
  const copied = detectCopy(bound, { machine: readMachineDigest(), inode: stats.ino });
  if (copied === null && mark.born_ns === String(stats.birthtimeNs)) return 'original';
  return copied === 'machine' || existsSync(mark.directory) ? 'void' : 'moved';
}

function readMark(path: string) {
  using file = openForReading(path);
  return {
    mark: markSchema.parse(JSON.parse(readFileSync(file.fd, 'utf8'))),
    stats: fstatSync(file.fd, { bigint: true }),
  };
}

/** The file is emptied first, because a backup may be a hard link to it. */
export function eraseMark(path: string): void {
  if (!existsSync(path)) return;
  writeFileSync(path, '', { flush: true });
  rmSync(path);
}
