/**
 * Preloaded into every thread of the victim (`node --import`). It kills the process with SIGKILL at the armed call, and
 * logs the writes to the safety record that a power failure would lose.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { relative } from 'node:path';
import { MessagePort, workerData } from 'node:worker_threads';
import type { Overwritten, Target } from './point.ts';
import { hookJournal } from './storage/journal-hooks.ts';
import { hookStatements } from './storage/sql-hooks.ts';
import { type Any, at, directory, home, pass, real } from './trigger.ts';

/** The watched files, by path within the home. */
const WATCHED: Readonly<Record<string, Target>> = {
  'signer/record': 'record',
  'signer/record.new': 'record.new',
  'signer/record.lock': 'record.lock',
  signer: 'record.directory',
  'consensus/journal': 'journal',
};
const descriptors = new Map<number, Target>();

function targetOf(path: unknown): Target | undefined {
  if (typeof path !== 'string') return undefined;
  // The lock file is first created under a name that contains the process id.
  return WATCHED[relative(home, path).replace(/^(signer\/record\.lock).*/, '$1')];
}

function openSync(...parameters: Parameters<typeof real.openSync>): number {
  const target = targetOf(parameters[0]);
  if (target === undefined) return real.openSync(...parameters);
  const fd = pass(target, 'openSync', () => real.openSync(...parameters));
  descriptors.set(fd, target);
  return fd;
}

function closeSync(fd: number): void {
  descriptors.delete(fd);
  real.closeSync(fd);
}

/** The overload of `writeSync` that the watched files use. */
type Write = (fd: number, bytes: Uint8Array, offset: number, length: number, position: number) => number;

function writeSync(fd: number, ...parameters: never[]): number {
  const target = descriptors.get(fd);
  if (target === undefined) return (real.writeSync as Any)(...([fd, ...parameters] as never[])) as number;
  const [bytes, offset, length, position] = parameters as unknown as [Uint8Array, number, number, number];
  if (target === 'record') keepOld(fd, position, length);
  const write = (part: number): number =>
    (real.writeSync as Write)(fd, bytes, offset, Math.max(1, Math.floor(length * part)), position);
  return pass(target, 'writeSync', () => write(1), write);
}

function keepOld(fd: number, position: number, length: number): void {
  const old = new Uint8Array(length);
  real.readSync(fd, old, 0, length, position);
  const line: Overwritten = { position, old: Buffer.from(old).toString('base64') };
  real.appendFileSync(at('undo'), `${JSON.stringify(line)}\n`);
}

function syncOf(target: Target, call: 'fdatasyncSync' | 'fsyncSync', fd: number): void {
  if (target === 'record' && real.existsSync(at('lying'))) return;
  real[call](fd);
  if (target === 'record') real.rmSync(at('undo'), { force: true });
}

function synced(call: 'fdatasyncSync' | 'fsyncSync') {
  return (fd: number): void => {
    const target = descriptors.get(fd);
    if (target === undefined) real[call](fd);
    else pass(target, call, () => syncOf(target, call, fd));
  };
}

function onDescriptor(call: 'readSync' | 'ftruncateSync') {
  return (fd: number, ...parameters: never[]): unknown => {
    const act = (): unknown => (real[call] as Any)(...([fd, ...parameters] as never[]));
    const target = descriptors.get(fd);
    return target === undefined ? act() : pass(target, call, act);
  };
}

/** @param which the index of the path parameter */
function onPath(call: 'renameSync' | 'linkSync' | 'writeFileSync', which: number) {
  return (...parameters: unknown[]): unknown => {
    const act = (): unknown => (real[call] as Any)(...(parameters as never[]));
    const target = targetOf(parameters[which]);
    if (target === undefined) return act();
    return pass(target, call, act);
  };
}

function patchFiles(): void {
  Object.assign(fs, {
    openSync,
    closeSync,
    writeSync,
    fdatasyncSync: synced('fdatasyncSync'),
    fsyncSync: synced('fsyncSync'),
    readSync: onDescriptor('readSync'),
    ftruncateSync: onDescriptor('ftruncateSync'),
    renameSync: onPath('renameSync', 0),
    linkSync: onPath('linkSync', 1),
    writeFileSync: onPath('writeFileSync', 0),
  });
  syncBuiltinESMExports();
}

function patchPorts(thread: 'signer' | 'consensus'): void {
  const { postMessage } = MessagePort.prototype;
  MessagePort.prototype.postMessage = function (this: MessagePort, ...parameters: unknown[]): void {
    pass(thread, 'postMessage', () => Reflect.apply(postMessage, this, parameters));
  };
}

function patchSockets(): void {
  const { write } = Socket.prototype;
  const patched = function (this: Socket, ...parameters: unknown[]): unknown {
    const [chunk] = parameters;
    const act = (): unknown => (write as Any).apply(this, parameters as never[]);
    const part = (share: number): void => {
      if (chunk instanceof Uint8Array) write.call(this, chunk.subarray(0, Math.floor(chunk.length * share)));
    };
    return pass('p2p', 'socketWrite', act, part);
  };
  Object.assign(Socket.prototype, { write: patched });
}

if (directory !== undefined) {
  const { name } = (workerData ?? {}) as { name?: string };
  if (name === 'signer' || name === 'consensus') patchFiles();
  if (name === 'signer' || name === 'consensus') patchPorts(name);
  if (name === 'p2p') patchSockets();
  if (name === 'utility') hookJournal();
  if (name === 'persistence') hookStatements();
}
