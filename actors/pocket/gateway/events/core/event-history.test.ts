import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EventHistory } from './event-history.ts';
import { type Log, parseLog } from './log.ts';

const block = (number: number, fork = 0) => ({ number: BigInt(number), hash: `0x${fork}${number}`, parentHash: null });
const create = (maxKeptBytes = 10_000): EventHistory => new EventHistory([block(4)], () => maxKeptBytes);

function log(
  blockNumber: number,
  logIndex: number,
  { fork = 0, removed = false, transactionIndex = 0, data = '0x' } = {},
): Log {
  const json = { blockNumber, blockHash: block(blockNumber, fork).hash, transactionIndex, logIndex, data, removed };
  return parseLog(json, JSON.stringify(json))!;
}

test('a reorganization that two backends report is delivered once, and so is the return of a block', () => {
  const history = create();
  const removed = log(5, 0, { removed: true });
  const events = [
    log(5, 0),
    removed,
    log(5, 0, { fork: 1 }),
    log(5, 0, { fork: 1, removed: true }),
    log(5, 0),
    removed,
  ];
  for (const event of events) assert.deepEqual([history.addLog(event), history.addLog(event)], [[event.text], []]);
  assert.deepEqual(history.addLog(log(6, 0, { removed: true })), [], 'the client never had this log');
});

test('a log of another branch removes the replaced ones, even if no backend reports that', () => {
  const history = create();
  history.addLog(log(5, 0));
  const other = log(5, 0, { fork: 1 });
  assert.deepEqual(history.addLog(other), [log(5, 0, { removed: true }).text, other.text]);
});

test('a catch-up completes a block, also if logs are counted within each transaction', () => {
  const history = create();
  const logs = [0, 1].flatMap((transactionIndex) => [0, 1].map((i) => log(5, i, { transactionIndex })));
  history.addLog(logs[0]!);
  assert.deepEqual(
    history.replaceLogs(4n, 5n, block(5), logs),
    logs.slice(1).map(({ text }) => text),
  );
  assert.deepEqual(
    logs.flatMap((one) => history.addLog(one)),
    [],
  );
});

test('logs that did not fit in memory are fetched again before they are reported as removed', () => {
  const history = create(0);
  history.addLog(log(5, 0));
  assert.equal(history.addLog(log(5, 0, { fork: 1 })), null);
  assert.deepEqual(
    history.findUnreportable(4n, 5n, [], block(5, 1)).map(({ hash }) => hash),
    [block(5).hash],
  );
  history.restore(block(5).hash, [log(5, 0), log(5, 1)]);
  assert.deepEqual(history.replaceLogs(4n, 5n, block(5, 1), []), [log(5, 0, { removed: true }).text]);
});

test('only the next header is delivered without a catch-up', () => {
  const history = create();
  const headers = [block(4), block(6), { ...block(5), parentHash: '0xbad' }, block(5), block(5), block(5, 1)];
  assert.deepEqual(
    headers.map((header) => history.addHeader(header, 'text')),
    [[], null, null, ['text'], [], null],
  );
});

test('logs with one position are told apart by their content, also if they do not fit in memory', () => {
  for (const history of [create(), create(0)]) {
    const logs = ['0xaa', '0xbb', '0xAA'].map((data) => log(5, 0, { data }));
    assert.deepEqual(
      logs.map((one) => history.addLog(one)),
      [[logs[0]!.text], [logs[1]!.text], []],
    );
    assert.deepEqual(history.replaceLogs(4n, 5n, block(5), logs), []);
    const removed = ['0xbb', '0xcc'].map((data) => log(5, 0, { data, removed: true }));
    assert.deepEqual(
      removed.map((one) => history.addLog(one)),
      [[removed[0]!.text], []],
    );
  }
});

test('a child of the tip may skip heights, but not go back or far ahead', () => {
  const add = (number: number) => create().addHeader({ ...block(number), parentHash: block(4).hash }, 'text');
  assert.deepEqual([3, 7, 1_000].map(add), [null, ['text'], null]);
});

test('a catch-up does not repeat logs that a subscription has counted differently', () => {
  const history = create();
  for (const data of ['0xaa', '0xbb']) history.addLog(log(5, 0, { data }));
  const fetched = ['0xaa', '0xbb', '0xbb'].map((data, i) => log(5, i, { data }));
  assert.deepEqual(history.replaceLogs(4n, 5n, block(5), fetched), [fetched[2]!.text]);
});

test('an event does not repeat a fetched log that it counts differently', () => {
  const history = create();
  history.replaceLogs(4n, 5n, block(5), [log(5, 7, { data: '0xaa' }), log(5, 8, { data: '0xaa' })]);
  const events = ['0xaa', '0xaa', '0xbb'].map((data, i) => log(5, i, { data }));
  assert.deepEqual(
    events.flatMap((one) => history.addLog(one)),
    [events[2]!.text],
  );
});
