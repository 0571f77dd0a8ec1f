import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import type { State } from '../core/state.ts';
import { Harness, NOW_MS, replica } from '../testing/four-validators.ts';
import { TransactionWait } from './transaction-wait.ts';

const WAITING: State = { ...new Harness(replica!).state, mempool: 1 };

/** A transaction waits from time 0, with a quorum. The block interval is 500 ms. */
function waiting(changes: Partial<State> = {}) {
  const clock = new VirtualClock();
  const wait = new TransactionWait(clock);
  wait.setQuorum(true);
  const secondsAt = (nowMs: number, later: Partial<State> = {}) => {
    clock.moveTo(nowMs);
    wait.observe({ ...WAITING, ...changes, ...later });
    return wait.overdueSeconds;
  };
  secondsAt(0);
  return { wait, secondsAt };
}

test('a transaction is overdue a minute after its block was due', () => {
  const { secondsAt } = waiting();
  assert.deepEqual([secondsAt(60_500), secondsAt(61_500)], [0, 61]);
  const slow = waiting({ settings: { ...WAITING.settings, blockIntervalMs: 300_000 } });
  assert.deepEqual([slow.secondsAt(360_000), slow.secondsAt(361_000)], [0, 61]);
});

test('each block, and an empty mempool, begin the minute again', () => {
  const busy = waiting();
  for (const height of [2n, 3n, 4n]) assert.equal(busy.secondsAt(50_000 * Number(height), { height }), 0);
  const { secondsAt } = waiting();
  assert.deepEqual([secondsAt(70_000, { mempool: 0 }), secondsAt(80_000), secondsAt(141_500)], [0, 0, 61]);
});

test('the time without a quorum does not count', () => {
  const { wait, secondsAt } = waiting();
  wait.setQuorum(false);
  assert.equal(secondsAt(100_000), 0);
  wait.setQuorum(true);
  assert.equal(secondsAt(160_000), 0);
  wait.setQuorum(true);
  assert.equal(secondsAt(161_000), 61);
});

const EXCUSES: Record<string, Partial<State>> = {
  'in manual mode': { manual: true },
  'while the node catches up': { catchup: { target: 9n, blocks: [], commitQcs: new Map() } },
  'before the genesis time': { tip: { ...WAITING.tip, timestamp_ms: BigInt(NOW_MS + 1) } },
  'after the halt height': { height: 8n, settings: { ...WAITING.settings, haltHeight: 7 } },
};

for (const [when, changes] of Object.entries(EXCUSES)) {
  test(`no transaction is overdue ${when}`, () => assert.equal(waiting(changes).secondsAt(600_000), 0));
}
