import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { formatBlockNumber } from '../../core/block-number.ts';
import { BlockHistory, TransactionHistory } from './event-history.ts';

const SEED = Number(process.env.SEED ?? 1);

function log(block: number, index: number, { fork = 0, removed = false } = {}) {
  const [blockNumber, logIndex] = [formatBlockNumber(BigInt(block)), formatBlockNumber(BigInt(index))];
  return { blockNumber, blockHash: `0x${fork}${block}`, logIndex, removed };
}

test('a subscription that resumes at any point, on backends at any height, delivers each log once and in order', () => {
  const logCounts = fc.array(fc.nat(3), { minLength: 1, maxLength: 600 });
  fc.assert(
    fc.property(logCounts, fc.array(fc.tuple(fc.nat(40), fc.nat(1_000))), (counts, backends) => {
      const all = counts.flatMap((count, i) => Array.from({ length: count }, (_, index) => log(i + 1, index)));
      const history = new BlockHistory(0n);
      const delivered = [];
      // A backend repeats the logs of the blocks by which it lags, and fails after some logs. The last one does not fail.
      for (const [lag, length] of [...backends, [0, all.length]]) {
        const rest = all.filter(({ blockNumber }) => BigInt(blockNumber) >= history.resumeAt - BigInt(lag!));
        delivered.push(...rest.slice(0, length).filter((event) => history.add(event)));
      }
      assert.deepEqual(delivered, all);
    }),
    { seed: SEED, numRuns: 50 },
  );
});

test('a reorganization that two backends report is delivered once, and so is the return of a block', () => {
  const history = new BlockHistory(4n);
  const removed = log(5, 0, { removed: true });
  const events = [
    log(5, 0),
    removed,
    log(5, 0, { fork: 1 }),
    log(5, 0, { fork: 1, removed: true }),
    log(5, 0),
    removed,
  ];
  for (const event of events) assert.deepEqual([history.add(event), history.add(event)], [true, false]);
  assert.equal(history.add(log(6, 0, { removed: true })), false, 'the client never had this log');
});

test('logs whose index starts again in each transaction are all delivered', () => {
  const history = new BlockHistory(4n);
  const events = ['0x0', '0x1'].flatMap((transactionIndex) => [0, 1].map((i) => ({ ...log(5, i), transactionIndex })));
  assert.deepEqual(
    [...events, ...events].filter((event) => history.add(event)),
    events,
  );
});

test('headers from before the subscription are dropped, and a replaced header is delivered', () => {
  const history = new BlockHistory(4n);
  const add = (number: string, hash: string) => history.add({ number, hash });
  assert.deepEqual(
    [add('0x4', '0xa'), add('0x5', '0xb'), add('0x5', '0xB'), add('0x5', '0xc')],
    [false, true, false, true],
  );
  assert.equal(history.resumeAt, 6n);
});

test('a backend that reports blocks of the far future cannot silence its successor unnoticed', () => {
  const history = new BlockHistory(4n);
  for (let block = 1e6; block < 1e6 + 300; block++) history.add(log(block, 0));
  assert.equal(history.isFarAheadOf(5n), true);
});

test('pending transactions are recognized by their hash, and other events always pass', () => {
  const history = new TransactionHistory();
  const events = ['0xa1', { hash: '0xA1' }, { hash: '0xa2' }, false, false];
  assert.deepEqual(
    events.map((event) => history.add(event)),
    [true, false, true, true, true],
  );
});
