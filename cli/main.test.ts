// @built: these are not named as integration tests, so that `npm test` notices a broken bundle.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { BUILT } from '#runtime/built.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { BIN, potoroo, runProgram } from '#test/support/command.ts';

/** The bundle of cli/main.ts. It has no outlines, so it loads every command unless one is named. */
const ALL_COMMANDS = fileURLToPath(new URL('threads/commands.js', BUILT));

const REFUSE_ALL_COMMANDS = `import { registerHooks } from 'node:module';
registerHooks({
  load(url, context, next) {
    if (url.endsWith('/commands.js')) throw new Error('loaded ' + url);
    return next(url, context);
  },
});`;

function runWithoutAllCommands(...words: string[]) {
  const preload = `--import=data:text/javascript,${encodeURIComponent(REFUSE_ALL_COMMANDS)}`;
  return runProgram([process.execPath, preload, BIN, ...words]);
}

test('the built command exits with the code of its outcome', async () => {
  const node = `http://127.0.0.1:${await refusingPort()}`;
  const wrong = await potoroo('application', 'delegate', 'alice', '1234', '--node', node);
  assert.deepEqual([wrong.code, wrong.stdout], [2, '']);
  assert.match(wrong.stderr, /^error [A-Z_]+: /);
});

test('the overview and a mistyped name load no command, and print what the loaded commands would', async () => {
  const help = await runWithoutAllCommands('--help');
  assert.equal(help.code, 0, help.stderr);
  assert.match(help.stdout, /^Usage: potoroo /);
  assert.deepEqual(help, await runProgram([process.execPath, ALL_COMMANDS, '--help']));
  assert.deepEqual(await runWithoutAllCommands('help'), help);
  assert.deepEqual(await runWithoutAllCommands(), { code: 2, stdout: '', stderr: help.stdout });
  assert.deepEqual(await runWithoutAllCommands('validtor', 'stake'), {
    code: 2,
    stdout: '',
    stderr: "error USAGE: unknown command 'validtor' (Did you mean validator?)\n(run with --help for usage)\n",
  });
});

test('`help NAME` loads that command, from the bundle that has it', async () => {
  assert.match((await runWithoutAllCommands('help', 'account')).stdout, /^Usage: potoroo account .*^ {2}send /ms);
  assert.match((await runWithoutAllCommands('help', 'keys')).stderr, /loaded .*commands\.js/);
  assert.match((await potoroo('help', 'keys')).stdout, /^Usage: potoroo keys .*^ {2}list /ms);
});
