import assert from 'node:assert/strict';
import { test } from 'node:test';
import { colorize, plain } from './format-line.ts';
import { TextLog } from './text-log.ts';

const TIME = new Date(2026, 11, 18, 3, 5, 9);
const HASH = 'b95f06ed'.repeat(8);

function logging(paint = plain) {
  const lines: string[] = [];
  const text = new TextLog((line) => lines.push(line), paint);
  const log = (level: string, actor: string, msg: string, fields: object = {}) =>
    text.take(JSON.stringify({ level, time: TIME.toISOString(), actor, msg, ...fields }));
  const block = (height: number, txs = 2, age_ms = 23) =>
    log('info', 'persistence', 'block committed', { height, txs, block: HASH, proposer: HASH, age_ms, trace: 'ab' });
  return { lines, log, block };
}

test('each block is one line; bursts of blocks are summarized periodically, and lines stay in order', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const now = context.mock.method(performance, 'now', () => 0);
  const { lines, log, block } = logging();
  block(1, 1);
  now.mock.mockImplementation(() => 1_000);
  block(2);
  for (let height = 3; height <= 300; height++) block(height);
  assert.deepEqual(lines, [
    '12-18 03:05:09 block 1  1 transaction  by b95f06ed…  in 23 ms\n',
    '12-18 03:05:09 block 2  2 transactions  by b95f06ed…  in 23 ms\n',
  ]);
  context.mock.timers.tick(5_000);
  block(301, 0, 7_200_000);
  log('warn', 'p2p', 'a peer is gone');
  assert.deepEqual(lines.slice(2), [
    '12-18 03:05:09 blocks 3 to 300  596 transactions  in 23 ms\n',
    '12-18 03:05:09 block 301  0 transactions  by b95f06ed…  2.0 h old\n',
    '12-18 03:05:09 WARN  p2p: a peer is gone\n',
  ]);
});

test('a line states the key fields in words, and the other fields once', () => {
  const { lines, log } = logging();
  const death = {
    child: 'rpc',
    code: 'ACTOR_STALLED',
    reason: 'it hangs',
    decision: 'replaced at once',
    report: 'r.json',
  };
  log('error', 'main', 'actor died', death);
  log('info', 'main', 'actor is running again', { child: 'rpc', recovery_ms: 365.023 });
  log('info', 'consensus', 'syncing: 12 of 90', { height: 12, target: 90, fact: 'progress', rate: 3 });
  log('warn', 'utility', 'request failed', { error: { code: 'MAILBOX_FULL', message: 'too much', data: {} } });
  assert.deepEqual(
    lines.map((line) => line.slice('12-18 03:05:09 '.length)),
    [
      'ERROR rpc died (ACTOR_STALLED: it hangs): replaced at once  report=r.json\n',
      'rpc is running again after 365 ms\n',
      'consensus: syncing: 12 of 90  rate=3\n',
      'WARN  utility: request failed  error=MAILBOX_FULL: too much\n',
    ],
  );
});

test('text from a peer cannot control the terminal', () => {
  const { lines, log } = logging(colorize);
  log('info', 'p2p', 'hello\x1b[2J', { agent: '\x1b]0;title\x07\nsecond line' });
  // biome-ignore lint/suspicious/noControlCharactersInRegex: it removes the log's own colours
  const text = lines.join('').replace(/\x1b\[\d+m/g, '');
  assert.equal(text, '12-18 03:05:09 p2p: hello\\u001b[2J  agent=\\u001b]0;title\\u0007\\u000asecond line\n');
});

test('an internal error is shown with its source location', () => {
  const { lines, log } = logging();
  log('fatal', 'rpc', 'actor died', {
    err: { type: 'TypeError', message: 'x is null', stack: 'TypeError: x is null\n    at f (a.js:1:1)' },
  });
  assert.equal(lines[0], '12-18 03:05:09 FATAL rpc: exited with an error  err=x is null\n    at f (a.js:1:1)\n');
});
