import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RunningProcess } from './running-command.ts';

test('the last line of a process is found, also after it has exited', async () => {
  const child = new RunningProcess([process.execPath, '-p', '"last line"']);
  await child.waitForOutput(/last line/);
  await child.exit;
  await child.waitForOutput(/last line/);
  await assert.rejects(child.waitForOutput(/another line/), /exited \(0\):\nlast line/);
});
