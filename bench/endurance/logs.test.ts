import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { LogWatcher } from './logs.ts';

const line = (level: string, msg: string): string => `${JSON.stringify({ level, msg })}\n`;

test('each warning, error and foreign line is found once, also in a log that was replaced', () => {
  const directory = temporaryDirectory();
  const [log, watcher] = [join(directory, 'node.log'), new LogWatcher('node 1', directory)];
  const read = () => watcher.read().map(({ what }) => /^node 1 logged "(.*)"$/.exec(what)![1]);
  assert.deepEqual(read(), []);

  appendFileSync(log, 'node /home: rpc http://127.0.0.1:1\n');
  const error = line('error', 'é failed');
  appendFileSync(log, line('warn', 'new safety record') + line('info', 'bloc é') + error.slice(0, 20));
  assert.deepEqual(read(), []);
  appendFileSync(log, `${error.slice(20)}(node:1) MaxListenersExceededWarning\n`);
  appendFileSync(join(directory, 'postgres.log'), '[1] LOG:  ready\n[2] potoroo ERROR:  deadlock detected\n');
  assert.deepEqual(read(), ['é failed', 'a line that is not JSON', 'ERROR:  deadlock detected']);
  assert.deepEqual(read(), []);
  for (const state of ['paid', 'lost'])
    appendFileSync(log, `{"level":"info","state":"${state}","msg":"session settled"}\n`);
  assert.deepEqual(read(), ['lost relays']);

  writeFileSync(log, line('warn', 'new safety record'));
  writeFileSync(join(directory, 'postgres.log'), '');
  watcher.rewind();
  assert.deepEqual(read(), ['new safety record'], 'only the first record is expected');
});

test('missed blocks are a problem once they exceed ten and a hundredth of the chain', () => {
  const directory = temporaryDirectory();
  const watcher = new LogWatcher('node 1', directory);
  const miss = (to: number, causes: object): number => {
    const entry = { level: 'warn', to, causes, msg: 'this validator has missed blocks' };
    appendFileSync(join(directory, 'node.log'), `${JSON.stringify(entry)}\n`);
    return watcher.read().length;
  };
  assert.deepEqual([miss(9, { down: 9 }), miss(500, { down: 2, signer: 4 }), miss(510, { signer: 1 })], [0, 0, 1]);
});
