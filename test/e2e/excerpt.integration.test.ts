/** The logs come from the real test runner, so a change of its format fails here. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { runProgram } from '#test/support/command.ts';
import { formatExcerpts, type Log } from './excerpt.ts';

async function logOf(name: string, source: string): Promise<Log> {
  const cwd = temporaryDirectory();
  const imports = "import assert from 'node:assert/strict'; import { before, test } from 'node:test';";
  writeFileSync(join(cwd, 'a.mjs'), `${imports}\n${source}`);
  const { stdout } = await runProgram([process.execPath, '--test', '--test-reporter=spec', 'a.mjs'], { cwd, env: {} });
  return { name, text: `${stdout}\nSlowest files:\n  1.0 s  a.mjs\n` };
}

test('an excerpt has the name, the message and our own frames of a failed test', async () => {
  const log = await logOf('sums', "test('passes', () => {});\ntest('adds', () => assert.equal(1 + 1, 3));");
  const expected = [
    '--- sums: 1 of 1 errors',
    '✖ adds \\(.*\\) at a.mjs:3:1',
    '  AssertionError .* strictly equal:',
    '  2 !== 3',
    '  at .*a.mjs:3:\\d+\\)',
  ];
  assert.match(formatExcerpts([log], 30), new RegExp(`^${expected.join('\n')}$`));
});

test('the error of a hook is shown once, and a crash with its reason', async () => {
  const logs = await Promise.all([
    logOf('hook', "before(() => { throw new Error('no port'); }); test('a', () => {}); test('b', () => {});"),
    logOf('crash', "throw new TypeError('no module');"),
    logOf('late', "test('a', () => void setTimeout(() => { throw new Error('too late'); }, 1));"),
  ]);
  const [hook, crash, late] = logs.map((log) => formatExcerpts([log], 30));
  assert.match(hook!, /^--- hook: 1 of 1 errors\n✖ a .*\n {2}Error: no port\n/);
  assert.match(crash!, /\n {2}TypeError: no module\n {2}at .*a.mjs:2/);
  assert.match(late!, /too late/);
});

test('failures share the lines, and a log without tests shows its end', async () => {
  const many =
    "for (let n = 0; n < 9; n++) test('t' + n, () => assert.fail((n + 'x'.repeat(999) + '\\n').repeat(50)));";
  const plain = { name: 'storm', text: Array.from({ length: 100 }, (_, line) => `line ${line}\n`).join('') };
  const lines = formatExcerpts([await logOf('many', many), plain], 30).split('\n');
  assert.ok(lines.length <= 30 && lines.every((line) => line.length <= 240), lines.join('\n'));
  assert.equal(lines[0], '--- many: 3 of 9 errors');
  assert.equal(lines.filter((line) => /^ {2}at .*a.mjs/.test(line)).length, 3);
  assert.deepEqual(
    [lines.at(-15), lines.at(-14), lines.at(-1)],
    ['--- storm: the end of its log', 'line 86', 'line 99'],
  );
});
