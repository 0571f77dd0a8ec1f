// @own-process: it replaces functions of Node's modules.
import assert from 'node:assert/strict';
import fs, { copyFileSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { detectCopy, machineDigest } from '../core/binding.ts';
import { COMPLETE, FRESH } from '../core/guard.ts';
import { SLOT_BYTES } from '../core/record.ts';
import type { SafetyState } from '../core/rules.ts';
import { RecordFile } from './record-file.ts';

const directory = temporaryDirectory();
const owner = { address: new Uint8Array(20).fill(7), networkId: 'test' };
const state = (height: bigint): SafetyState => ({
  height,
  round: 0,
  step: 2,
  prepareQc: null,
  lockedQc: new Uint8Array([1, 2, 3]),
  signed: [{ type: 2, step: 2, digest: new Uint8Array(32).fill(1), signature: new Uint8Array(64).fill(2) }],
});

function open(path: string): RecordFile {
  return RecordFile.open(path, owner).file;
}

/** Opens a new record, and writes the states of these heights. */
function create(name: string, ...heights: bigint[]): { path: string; file: RecordFile } {
  const path = join(directory, name);
  const file = open(path);
  for (const height of heights) file.write({ state: state(height) });
  return { path, file };
}

test('written data survives a restart', () => {
  const path = join(directory, 'plain');
  const { file, created } = RecordFile.open(path, owner);
  assert.equal(created, true);
  assert.equal(file.state.height, 0n);
  assert.equal(statSync(path).mode & 0o777, 0o600);
  for (let h = 1n; h <= 5n; h++) file.write({ state: state(h) });
  file.close();
  const again = RecordFile.open(path, owner);
  assert.equal(again.created, false);
  assert.deepEqual(again.file.state, state(5n));
  again.file.close();
});

test('a missing record directory is created, accessible only to its user', () => {
  const path = join(directory, 'bare', 'signer', 'record');
  open(path).close();
  assert.equal(statSync(join(directory, 'bare', 'signer')).mode & 0o777, 0o700);
  open(path).close();
});

test('a torn write preserves the previous record, and the next write succeeds', () => {
  const { path, file } = create('torn', 1n, 2n);
  file.close();
  // Sequence 2 is in slot 0. Its prefix was written, but its payload was not.
  const bytes = readFileSync(path);
  bytes.fill(0, 60, 200);
  writeFileSync(path, bytes);
  const restored = open(path);
  assert.equal(restored.state.height, 1n);
  restored.write({ state: state(3n) });
  restored.write({ state: state(4n) });
  restored.close();
  const last = open(path);
  assert.equal(last.state.height, 4n);
  last.close();
});

/**
 * Tracks what a power failure would leave of a record. Bytes are durable once they are synced. After a failed sync they
 * never are, because the kernel marks them as clean.
 */
function watchDisk(t: TestContext, path: string) {
  const disk = new Uint8Array(readFileSync(path));
  const sync = { fails: false };
  const { writeSync, fdatasyncSync } = fs;
  let unsynced: [from: number, to: number][] = [];
  t.mock.method(fs, 'writeSync', (fd: number, bytes: Uint8Array, offset: number, length: number, position: number) => {
    unsynced.push([position, position + length]);
    return writeSync(fd, bytes, offset, length, position);
  });
  t.mock.method(fs, 'fdatasyncSync', (fd: number) => {
    const taken = unsynced;
    unsynced = [];
    if (sync.fails) throw new Error('EIO');
    fdatasyncSync(fd);
    const now = readFileSync(path);
    for (const [from, to] of taken) disk.set(now.subarray(from, to), from);
  });
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  return { disk, sync };
}

test('data that a previous run could not sync is flushed to disk before it is trusted', (t) => {
  const { path, file } = create('unsynced', 1n);
  const { disk, sync } = watchDisk(t, path);
  sync.fails = true;
  assert.throws(() => file.write({ state: state(2n) }), { code: 'SIGNER_RECORD_IO' });
  file.close();
  assert.throws(() => open(path), { code: 'SIGNER_RECORD_IO' });
  sync.fails = false;
  const again = open(path);
  assert.equal(again.state.height, 2n, 'what it signed is given again');
  const left = join(directory, 'left');
  writeFileSync(left, disk);
  assert.equal(RecordFile.inspect(left)?.stored.state.height, 2n);
  again.close();
});

test('two corrupted copies or a truncated file are never mistaken for a new record', () => {
  const { path, file } = create('corrupt', 1n);
  file.close();
  const bytes = readFileSync(path);
  bytes[40] = bytes[40]! ^ 1;
  bytes[SLOT_BYTES + 40] = bytes[SLOT_BYTES + 40]! ^ 1;
  writeFileSync(path, bytes);
  assert.throws(() => open(path), { code: 'SIGNER_RECORD_CORRUPT' });
  writeFileSync(path, bytes.subarray(0, 1000));
  assert.throws(() => open(path), { code: 'SIGNER_RECORD_CORRUPT' });
  writeFileSync(path, '');
  assert.throws(() => open(path), { code: 'SIGNER_RECORD_CORRUPT' });
});

test('the record of another key or network is refused', () => {
  const path = join(directory, 'foreign');
  open(path).close();
  assert.throws(() => RecordFile.open(path, { ...owner, networkId: 'other' }), { code: 'SIGNER_RECORD_FOREIGN' });
  const address = new Uint8Array(20);
  assert.throws(() => RecordFile.open(path, { ...owner, address }), { code: 'SIGNER_RECORD_FOREIGN' });
});

test("another key's unused record is refused until its replacement is written whole", () => {
  const heir = { ...owner, address: new Uint8Array(20) };
  for (const version of [1, 2]) {
    const { path, file } = create(`unused-${version}`);
    file.close();
    if (version === 1) writeFileSync(path, unbound(path));
    const isRefused = () => assert.throws(() => RecordFile.open(path, heir), { message: /signer import/ });
    RecordFile.open(path, heir, 'take').file.close();
    isRefused();

    const { file: taken } = RecordFile.open(path, heir, 'take');
    assert.deepEqual(taken.guard, FRESH);
    taken.write({ state: state(9n) });
    taken.close();
    const whole = readFileSync(path);
    writeFileSync(path, Buffer.from(whole).fill(0, SLOT_BYTES + 60));
    isRefused();

    writeFileSync(path, whole);
    assert.throws(() => RecordFile.open(path, owner, 'take'), { message: /has signed, so do not delete/ });
    const { file: again } = RecordFile.open(path, heir);
    assert.deepEqual(again.state, state(9n));
    again.close();
  }
});

test('a write by another process stops this signer', () => {
  const { path, file } = create('shared', 1n);
  const copy = join(directory, 'copy');
  writeFileSync(copy, readFileSync(path));
  const { file: other } = RecordFile.open(copy, owner, 'take');
  other.write({ state: state(2n) });
  other.close();
  writeFileSync(path, readFileSync(copy));
  assert.throws(() => file.write({ state: state(2n) }), { code: 'SIGNER_RECORD_CHANGED' });
  assert.throws(() => file.write({ state: state(3n) }), { code: 'SIGNER_RECORD_IO' });
  file.close();
});

test('when two signers write simultaneously, one is stopped at its next write', () => {
  const { path, file } = create('raced', 1n);
  const copy = join(directory, 'raced-copy');
  writeFileSync(copy, readFileSync(path));
  const { file: other } = RecordFile.open(copy, owner, 'take');
  // Both passed the check before either had written: the same sequence number, but different content.
  file.write({ state: state(2n) });
  other.write({ state: state(3n) });
  other.close();
  writeFileSync(path, readFileSync(copy));
  assert.throws(() => file.write({ state: state(4n) }), { code: 'SIGNER_RECORD_CHANGED' });
  file.close();
});

test('a copy is rejected, even one that replaced the original; a renamed home is accepted', () => {
  const home = join(directory, 'home');
  mkdirSync(home);
  const path = join(home, 'record');
  const file = open(path);
  file.write({ state: state(8n) });
  file.close();

  const copy = join(home, 'copy');
  copyFileSync(path, copy);
  assert.throws(() => open(copy), { code: 'SIGNER_RECORD_COPIED' });
  assert.equal(RecordFile.inspect(copy)?.copied, 'file');
  assert.equal(RecordFile.inspect(path)?.copied, null);

  renameSync(home, join(directory, 'renamed'));
  const renamed = open(join(directory, 'renamed', 'record'));
  assert.equal(renamed.state.height, 8n);
  renamed.close();

  renameSync(join(directory, 'renamed', 'copy'), join(directory, 'renamed', 'record'));
  assert.throws(() => open(join(directory, 'renamed', 'record')), { code: 'SIGNER_RECORD_COPIED' });
});

test('a copy that an operator accepts is bound to its new location by the next write', () => {
  const path = join(directory, 'taken-from');
  open(path).close();
  const copy = join(directory, 'taken');
  copyFileSync(path, copy);
  RecordFile.open(copy, owner, 'take').file.close();
  assert.throws(() => open(copy), { code: 'SIGNER_RECORD_COPIED' }, 'it was opened, but not written');
  const { file } = RecordFile.open(copy, owner, 'take');
  file.write({ guard: COMPLETE });
  file.close();
  open(copy).close();
});

test('copy detection compares machines when both are known, and always compares files', () => {
  const [here, there] = [machineDigest('a\n'), machineDigest('b\n')];
  const at = (machine: Uint8Array | null, inode = 1n) => ({ machine, inode });
  assert.equal(machineDigest('\n'), null);
  assert.equal(detectCopy(at(here), at(machineDigest('a'))), null);
  assert.equal(detectCopy(at(here), at(there)), 'machine');
  assert.equal(detectCopy(at(here), at(null)), null);
  assert.equal(detectCopy(at(null), at(here)), null);
  assert.equal(detectCopy(at(here), at(here, 2n)), 'file');
});

/** The bytes of a record as the previous version wrote them: no location binding and no guard. */
function unbound(path: string): Uint8Array {
  const bytes = new Uint8Array(readFileSync(path));
  const tailBytes = 50;
  for (const start of [0, SLOT_BYTES]) {
    const slot = bytes.subarray(start, start + SLOT_BYTES);
    const view = new DataView(slot.buffer, slot.byteOffset);
    if (view.getUint16(8) === 0) continue;
    view.setUint16(8, 1);
    view.setUint32(18, view.getUint32(18) - tailBytes);
    const end = 22 + view.getUint32(18);
    slot.set(sha256(slot.subarray(0, end)), end);
    slot.fill(0, end + 32);
  }
  return bytes;
}

test('a record from the previous version is bound to its current location, in both slots', () => {
  const { path, file } = create('old', 1n, 2n);
  file.close();
  writeFileSync(path, unbound(path));
  const { file: adopted, ...how } = RecordFile.open(path, owner);
  assert.deepEqual(how, { created: false, adopted: true });
  assert.deepEqual(adopted.state, state(2n));
  assert.deepEqual(adopted.guard, COMPLETE);
  adopted.close();
  const bytes = readFileSync(path);
  for (const start of [0, SLOT_BYTES]) assert.equal(bytes.readUInt16BE(start + 8), 2);
  assert.equal(RecordFile.open(path, owner).adopted, false);
  const copy = join(directory, 'old-copy');
  copyFileSync(path, copy);
  assert.throws(() => open(copy), { code: 'SIGNER_RECORD_COPIED' });
});

test('a new record is marked as possibly incomplete; the guard survives a restart', () => {
  const { path, file } = create('guarded');
  assert.deepEqual(file.guard, { floor: 0n, fresh: true, stale: null, hold: null });
  const guard = { floor: 7n, fresh: false, stale: { height: 9n, round: 1 }, hold: null };
  file.write({ guard });
  file.write({ state: state(1n) });
  file.close();
  const again = open(path);
  assert.deepEqual(again.guard, guard);
  again.close();
});

test('a running process locks others out; a dead one does not', async () => {
  const path = join(directory, 'locked');
  const module = join(import.meta.dirname, 'record-file.ts');
  const program = `
    const { RecordFile } = await import(${JSON.stringify(module)});
    RecordFile.open(${JSON.stringify(path)}, { address: new Uint8Array(20).fill(7), networkId: 'test' });
    console.log('held');
    setInterval(() => {}, 1000);`;
  const holder = new RunningProcess([process.execPath, '--input-type=module', '-e', program]);
  await holder.waitForOutput(/held/);
  assert.throws(() => open(path), { code: 'SIGNER_RECORD_LOCKED' });
  await holder.end('SIGKILL');
  open(path).close();
});

test('an unusable location gives a coded error', () => {
  writeFileSync(join(directory, 'a-file'), '');
  assert.throws(() => open(join(directory, 'a-file', 'record')), { code: 'SIGNER_RECORD_IO' });
});
