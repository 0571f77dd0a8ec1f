import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { lockHolder, takeFileLock } from './file-lock.ts';
import { identityOf, isAlive, readPsStatus } from './process-identity.ts';

const directory = temporaryDirectory();
const lock = (name: string): string => join(directory, name);

test('a lock is held until it is released, and leaves nothing else behind', () => {
  const path = lock('held');
  const attempt = takeFileLock(path);
  assert.ok(attempt.taken);
  assert.equal(lockHolder(path), process.pid);
  attempt.release();
  assert.equal(lockHolder(path), null);
  assert.deepEqual(
    readdirSync(directory).filter((name) => name.startsWith('held')),
    [],
  );
});

test('a process takes over the lock of its own previous run', () => {
  const path = lock('again');
  const [former, present] = [takeFileLock(path), takeFileLock(path)];
  assert.ok(former.taken && present.taken);
});

test('a live process keeps its lock; once it is killed the lock is stale, even before it is reaped', async () => {
  const path = lock('other');
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
  writeFileSync(path, JSON.stringify(identityOf(child.pid!)));
  assert.deepEqual(takeFileLock(path), { taken: false, holder: child.pid });
  child.kill('SIGKILL');
  await once(child, 'exit');
  assert.ok(takeFileLock(path).taken);
});

test('a PID reused by another process or after a reboot does not hold the lock', () => {
  const own = identityOf(process.pid);
  assert.equal(isAlive(own), true);
  assert.equal(isAlive({ ...own, started: '1' }), own.started === '1');
  assert.equal(isAlive({ ...own, boot: 'another' }), false);
  const ended = spawnSync(process.execPath, ['-e', '']).pid;
  assert.equal(isAlive({ ...own, pid: ended }), false);
});

test('where ps reports the start time, a reused PID does not hold a lock', {
  skip: !existsSync('/bin/ps') && 'needs ps',
}, () => {
  const path = lock('dated');
  const holder = { ...identityOf(process.ppid), startDate: readPsStatus(process.ppid)?.startDate };
  assert.match(holder.startDate ?? '', /^\w{3} \w{3} \d+ [\d:]{8} \d{4}$/);
  writeFileSync(path, JSON.stringify(holder));
  assert.deepEqual(takeFileLock(path), { taken: false, holder: process.ppid });
  writeFileSync(path, JSON.stringify({ ...holder, startDate: 'Mon Jan 1 00:00:00 2001' }));
  assert.ok(takeFileLock(path).taken);
});

test('a lock file that contains garbage is not a lock', () => {
  const path = lock('garbage');
  for (const text of ['', '{', '[]', 'null', '{"pid":"1"}', '{"pid":-1,"started":"","boot":""}']) {
    writeFileSync(path, text);
    const attempt = takeFileLock(path);
    assert.ok(attempt.taken, text);
    attempt.release();
    assert.ok(!existsSync(path));
  }
});
