import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { type LeaseOptions, leaseHolder, takeLease } from './lease.ts';
import { identityOf } from './process-identity.ts';

const directory = temporaryDirectory();
const lock = (name: string): string => join(directory, name);

const PERIOD_MS = 50;
const never = (): never => assert.fail('the lease was lost');
const take = (path: string, options: Partial<LeaseOptions> = {}) =>
  takeLease(path, { renewalMs: PERIOD_MS, onLost: never, ...options });
/** The lock of a process in another container, after some renewals. */
const hidden = (stamp: number): string =>
  JSON.stringify({ ...identityOf(process.pid), space: 'another', host: 'other-box', stamp });

async function changed(path: string): Promise<string> {
  const before = readFileSync(path, 'utf8');
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 5));
    const now = existsSync(path) ? readFileSync(path, 'utf8') : before;
    if (now !== before) return now;
  }
}

test('a holder in another PID namespace keeps its lease while it renews its stamp', async () => {
  const path = lock('moving');
  let stamp = 0;
  writeFileSync(path, hidden(stamp));
  const asked: string[] = [];
  const attempt = take(path, {
    onWait: ({ host }) => {
      asked.push(host);
      setTimeout(() => writeFileSync(path, hidden(++stamp)), PERIOD_MS);
    },
  });
  const { taken, ...rest } = await attempt;
  assert.equal(taken, false);
  assert.equal('holder' in rest && rest.holder?.host, 'other-box');
  assert.deepEqual(asked, ['other-box']);
  assert.equal(readFileSync(path, 'utf8'), hidden(1));
});

test('a read-only check reports a holder in another PID namespace while it renews its stamp, and a local one immediately', async () => {
  const path = lock('looked-at');
  assert.equal(await leaseHolder(path, PERIOD_MS), null);
  writeFileSync(path, hidden(1));
  assert.equal(await leaseHolder(path, PERIOD_MS), null, 'it stands still');
  const holder = leaseHolder(path, PERIOD_MS);
  writeFileSync(path, hidden(2));
  assert.equal((await holder)?.host, 'other-box');
  assert.equal(readFileSync(path, 'utf8'), hidden(2));
  rmSync(path);
  const attempt = await take(path);
  assert.equal((await leaseHolder(path))?.pid, process.pid);
  assert.ok(attempt.taken);
  attempt.release();
});

test('a holder that stops renewing its stamp is replaced, by one process only', async () => {
  const path = lock('still');
  writeFileSync(path, hidden(7));
  const attempts = await Promise.all([take(path), take(path), take(path)]);
  assert.equal(attempts.filter(({ taken }) => taken).length, 1);
  for (const attempt of attempts) if (attempt.taken) attempt.release();
  assert.equal(existsSync(path), false);
});

test('a lease that is released during the wait is acquired', async () => {
  const path = lock('released');
  writeFileSync(path, hidden(7));
  const attempt = await take(path, { onWait: () => rmSync(path) });
  assert.ok(attempt.taken);
  attempt.release();
});

test('there is no wait for a local process, which is either alive or dead; its lock may be from an earlier version', async () => {
  const onWait = (): never => assert.fail('it waits');
  for (const isEarlier of [false, true]) {
    const path = lock(`seen-${isEarlier}`);
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    const { space, host, ...earlier } = identityOf(child.pid!);
    writeFileSync(path, JSON.stringify(isEarlier ? earlier : { ...earlier, space, host }));
    const refused = await take(path, { onWait });
    assert.equal(!refused.taken && refused.holder?.pid, child.pid);
    child.kill('SIGKILL');
    await once(child, 'exit');
    const attempt = await take(path, { onWait });
    assert.ok(attempt.taken);
    attempt.release();
  }
});

test('the holder renews its stamp, also after the file was deleted', async () => {
  const path = lock('renewed');
  const attempt = await take(path);
  assert.ok(attempt.taken);
  const { length } = readFileSync(path);
  assert.equal((await changed(path)).length, length);
  const last = readFileSync(path, 'utf8');
  rmSync(path);
  while (!existsSync(path)) await new Promise((resolve) => setTimeout(resolve, 5));
  assert.notEqual(readFileSync(path, 'utf8'), last);
  attempt.release();
  assert.equal(existsSync(path), false);
});

test('a holder whose lease was taken over is notified, and leaves it to the new holder', async () => {
  const path = lock('lost');
  let lose!: () => void;
  const lost = new Promise<void>((resolve) => {
    lose = resolve;
  });
  const attempt = await take(path, { onLost: lose });
  assert.ok(attempt.taken);
  writeFileSync(path, hidden(1));
  // The timer of a lease keeps no process alive.
  const awake = setInterval(() => undefined, 1_000);
  await lost;
  clearInterval(awake);
  attempt.release();
  assert.equal(readFileSync(path, 'utf8'), hidden(1));
});
