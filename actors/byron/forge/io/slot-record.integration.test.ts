import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { SlotRecord } from './slot-record.ts';

const SIGNER = fileURLToPath(new URL('../testing/advancing-process.ts', import.meta.url));

test('a killed process has persisted every slot that it reported as recorded', async () => {
  const path = join(temporaryDirectory(), 'forge/record');
  let last = 0n;
  for (let run = 0; run < 3; run++) {
    const child = fork(SIGNER, [path, last.toString()]);
    const ended = once(child, 'exit');
    let reported = 0n;
    await new Promise<void>((resolve) =>
      child.on('message', (slot: string) => {
        reported = BigInt(slot);
        if (reported === last + 20n) resolve();
      }),
    );
    assert.throws(() => SlotRecord.open(path), { code: 'FORGE_RECORD_LOCKED' });
    child.kill('SIGKILL');
    await ended;
    const record = SlotRecord.open(path);
    assert(record.last !== undefined && record.last >= reported, `${record.last} after ${reported}`);
    last = record.last;
    assert.throws(() => record.advance(last), { code: 'FORGE_SLOT_SIGNED' });
    record.close();
  }
});

test('a torn write preserves the previous slot', () => {
  const path = join(temporaryDirectory(), 'record');
  const record = SlotRecord.open(path);
  assert.equal(record.last, undefined);
  for (const slot of [4n, 9n]) record.advance(slot);
  record.close();
  const bytes = readFileSync(path);
  const at = bytes.readBigUInt64BE(0) === 9n ? 0 : 12;
  bytes[at + 7] = 10;
  writeFileSync(path, bytes);
  const again = SlotRecord.open(path);
  assert.equal(again.last, 4n);
  again.advance(11n);
  again.close();
  assert.equal(SlotRecord.open(path).last, 11n);
});
