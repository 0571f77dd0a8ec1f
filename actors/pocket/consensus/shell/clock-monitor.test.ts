import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { consensusMetrics } from '../metrics.ts';
import { ClockMonitor } from './clock-monitor.ts';

const DELAY_MS = 200;

/** A node that gets a block every second from each validator in turn. @param errorsMs their clock offsets */
function nodeAmong(errorsMs: readonly number[]) {
  const clock = new VirtualClock(1_000_000);
  const { log, lines } = recordLog();
  const metrics = consensusMetrics(new Registry());
  const monitor = new ClockMonitor(metrics, log, clock);
  let height = 0;
  const blocks = (count: number, delayMs = (): number => DELAY_MS): void => {
    for (const end = height + count; height < end; height++) {
      clock.moveTo(clock.monotonicMs() + 1_000);
      const index = height % errorsMs.length;
      const timestampMs = clock.monotonicMs() + errorsMs[index]! - delayMs();
      monitor.observe({ proposer: `${index}`, timestampMs, otherValidators: errorsMs.length, maxDriftMs: 5_000 });
    }
  };
  const gauges = async () =>
    Promise.all(
      [metrics.clockWrong, metrics.clockOffsetSeconds].map(async (one) => (await one.get()).values[0]!.value),
    );
  return { clock, lines, monitor, blocks, gauges };
}

for (const errorMs of [30_000, -30_000]) {
  for (const others of [1, 3, 100]) {
    test(`a clock that is off by ${errorMs} ms among ${others} other validators is reported until it is set`, async () => {
      const { clock, lines, monitor, blocks, gauges } = nodeAmong(Array(others).fill(0));
      blocks(20);
      clock.adjust(errorMs);
      blocks(2);
      assert.equal(monitor.check(), 0);
      blocks(68);
      assert.equal(monitor.check(), errorMs + DELAY_MS);
      assert.deepEqual(await gauges(), [1, (errorMs + DELAY_MS) / 1_000]);
      assert.equal(lines.length, 2, 'once a minute');
      assert.match(String(lines[0]!.msg), errorMs > 0 ? /clock .* 30\.2 s ahead/ : /clock .* 29\.8 s behind/);
      clock.adjust(-errorMs);
      assert.equal(monitor.check(), 0);
      assert.deepEqual(await gauges(), [0, DELAY_MS / 1_000]);
      assert.match(String(lines.at(-1)!.msg), /agrees/);
    });
  }
}

test('proposers with wrong clocks are no reason for a report unless they are the majority', () => {
  for (const errorsMs of [
    [60_000, 0],
    [-60_000, 0],
    [60_000, 0, 0],
    [-60_000, 0, 60_000, 0, -60_000, 0],
  ]) {
    const { lines, blocks } = nodeAmong(errorsMs);
    blocks(60);
    assert.deepEqual(lines, [], errorsMs.join());
  }
});

test('a lying proposer does not hide a wrong clock', () => {
  const { clock, monitor, blocks } = nodeAmong([30_000, 0, 0]);
  clock.adjust(30_000);
  blocks(12);
  assert.equal(monitor.check(), 30_000 + DELAY_MS);
});

test('late blocks, and old blocks from a peer that is catching up, are not taken for a wrong clock', () => {
  const { lines, blocks } = nodeAmong([0, 0, 0]);
  blocks(3);
  let block = 0;
  blocks(60, () => (block++ % 4 === 0 ? DELAY_MS : 20_000));
  blocks(12);
  let behindMs = 600_000;
  blocks(60, () => {
    behindMs -= 10_000;
    return behindMs;
  });
  assert.deepEqual(lines, []);
});
