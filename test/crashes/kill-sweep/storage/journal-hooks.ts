/** Kill points at the mempool journal, and the record of what a power failure would lose of it. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { relative } from 'node:path';
import type { JournalTarget } from '../point.ts';
import { type Any, at, home, pass, real } from '../trigger.ts';

/** A flush takes a while, so that a response that does not wait for it is sent first. */
const FLUSH_MS = 3;
const WATCHED: Readonly<Record<string, JournalTarget>> = {
  'mempool/journal': 'mempool',
  'mempool/journal.new': 'mempool.new',
  mempool: 'mempool.directory',
};
const descriptors = new Map<number, JournalTarget>();

const targetOf = (path: unknown) => (typeof path === 'string' ? WATCHED[relative(home, path)] : undefined);
const unflushedOf = (fd: number): string => `${at('unflushed')}${real.fstatSync(fd).ino}`;

function openSync(...parameters: Parameters<typeof real.openSync>): number {
  const target = targetOf(parameters[0]);
  if (target === undefined) return real.openSync(...parameters);
  const fd = pass(target, 'openSync', () => real.openSync(...parameters));
  descriptors.set(fd, target);
  // The inode may be that of a deleted file.
  if (target === 'mempool.new') real.rmSync(unflushedOf(fd), { force: true });
  return fd;
}

function closeSync(fd: number): void {
  descriptors.delete(fd);
  real.closeSync(fd);
}

function writeSync(fd: number, ...parameters: never[]): unknown {
  const target = descriptors.get(fd);
  if (target === undefined) return (real.writeSync as Any)(...([fd, ...parameters] as never[]));
  const [bytes, offset, length, position] = parameters as unknown as [Uint8Array, number, number, number];
  real.appendFileSync(unflushedOf(fd), `${JSON.stringify([position, position + length])}\n`);
  const write = (part: number): number => real.writeSync(fd, bytes, offset, Math.ceil(length * part), position);
  return pass(target, 'writeSync', () => write(1), write);
}

function fdatasync(fd: number, done: fs.NoParamCallback): void {
  const target = descriptors.get(fd)!;
  setTimeout(() => {
    pass(target, 'fdatasync', () => {
      if (target === 'mempool' && real.existsSync(at('lying'))) return;
      real.fdatasyncSync(fd);
      real.rmSync(target === 'mempool.directory' ? at('replaced') : unflushedOf(fd), { force: true });
    });
    done(null);
  }, FLUSH_MS);
}

function renameSync(from: string, to: string): void {
  if (!real.existsSync(at('replaced'))) {
    if (real.existsSync(to)) real.linkSync(to, at('replaced'));
    else real.writeFileSync(at('replaced'), '');
  }
  pass('mempool.new', 'renameSync', () => real.renameSync(from, to));
  for (const [fd, target] of descriptors) if (target === 'mempool.new') descriptors.set(fd, 'mempool');
}

/** Call in the utility thread. */
export function hookJournal(): void {
  Object.assign(fs, {
    openSync,
    closeSync,
    writeSync,
    fdatasync: (fd: number, done: fs.NoParamCallback) => (descriptors.has(fd) ? fdatasync : real.fdatasync)(fd, done),
    renameSync: (from: string, to: string) =>
      (targetOf(from) === 'mempool.new' ? renameSync : real.renameSync)(from, to),
  });
  syncBuiltinESMExports();
}
