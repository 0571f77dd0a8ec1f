import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { potoroo } from '#test/support/command.ts';

/** This is not named as an integration test, so that `npm test` notices a broken bundle. */
test('the built command loads every command group, and exits with the code of its outcome', async () => {
  const help = await potoroo('--help');
  assert.equal(help.code, 0, help.stderr);
  assert.match(help.stdout, /^Usage: potoroo /);
  const node = `http://127.0.0.1:${await refusingPort()}`;
  const wrong = await potoroo('application', 'delegate', 'alice', '1234', '--node', node);
  assert.deepEqual([wrong.code, wrong.stdout], [2, '']);
  assert.match(wrong.stderr, /^error [A-Z_]+: /);
});
