import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TIMEOUT_MS } from './library.ts';

const PROGRAM = fileURLToPath(import.meta.resolve('./output-process.ts'));
const LINE_COUNT = 50;
/** The shell makes standard error a pipe. Node.js would make it a socket. */
const WITH_PIPE = '{ "$0" "$1" 2>&1 >&3 | cat >&2; } 3>&1';

it("an actor's last lines survive a stall, an exit and a stop, and a system leaks no descriptor", async () => {
  const options = { env: { ...process.env, LINE_COUNT: `${LINE_COUNT}` }, timeout: TIMEOUT_MS };
  const { stdout, stderr } = await promisify(execFile)('sh', ['-c', WITH_PIPE, process.execPath, PROGRAM], options);
  const lines = ['block', 'exit', 'stop'].flatMap((ending) =>
    Array.from({ length: LINE_COUNT }, (_, line) => `${ending} ${line}`),
  );
  assert.deepEqual(stdout.trimEnd().split('\n'), [...lines, 'leaked 0']);
  const records = stderr
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.deepEqual(
    records.filter((record) => 'line' in record).map(({ actor, msg, line }) => `${actor} ${msg} ${line}`),
    lines.map((line) => `writer ${line}`),
  );
});
