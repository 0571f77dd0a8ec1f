import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import { Latencies } from './latency.ts';
import { Reputation } from './reputation.ts';
import { blame } from './scoreboard.ts';
import { type SelectionOptions, selectServicer } from './selection.ts';

type Behaviour = 'good' | 'refusing' | 'refusing visibly' | 'flaky' | 'slow';

function createServicers(count: number) {
  const random = seededRandom(1n);
  const servicers = Array.from({ length: count }, () => ({
    reputation: new Reputation(),
    view: { isAhead: false, isForeign: false },
    preference: Number.POSITIVE_INFINITY,
  }));
  const select = (nowMs: number, options: Partial<SelectionOptions> = {}): number =>
    servicers.indexOf(
      selectServicer(servicers, {
        nowMs,
        chance: random.fraction(),
        slowAboveMs: 100,
        isArchival: false,
        trials: 'hidden',
        ...options,
      })!,
    );
  /** Sends 50 reads a second. Returns the share that servicer 0 got. */
  const run = (behaviour: Behaviour, fromS: number, untilS: number): number => {
    let taken = 0;
    for (let nowMs = fromS * 1_000; nowMs < untilS * 1_000; nowMs += 20) {
      const index = select(nowMs);
      const { reputation } = servicers[index]!;
      const own = index === 0 ? behaviour : 'good';
      if (index === 0) taken++;
      reputation.begin(nowMs);
      reputation.end();
      if (own.startsWith('refusing') || (own === 'flaky' && random.fraction() < 0.5)) {
        reputation.recordFailure(nowMs, { reason: own, penalty: 25, wasNoticed: own === 'refusing visibly' });
      } else {
        reputation.recordSuccess(nowMs);
        reputation.recordLatency(own === 'slow' ? 500 : 5, own === 'slow');
      }
    }
    return taken / ((untilS - fromS) * 50);
  };
  return { servicers, select, run };
}

for (const [behaviour, maxShare] of [
  ['refusing', 0.01],
  ['refusing visibly', 0.01],
  ['slow', 0.01],
  ['flaky', 0.05],
] as const) {
  test(`a servicer that is ${behaviour} loses its traffic, and gets it back when it recovers`, () => {
    const { run } = createServicers(3);
    run(behaviour, 0, 10);
    assert.ok(run(behaviour, 10, 300) < maxShare);
    run('good', 300, 370);
    assert.ok(run('good', 370, 400) > 0.25);
  });
}

test('a servicer that hangs is avoided before its requests time out', () => {
  const { servicers, select } = createServicers(2);
  servicers[0]!.reputation.begin(0);
  assert.deepEqual([select(1_000, { chance: 0 }), select(1_200, { chance: 0 })], [0, 1]);
});

test('a servicer is not blamed for large answers unless it has no others', () => {
  const reputation = new Reputation();
  const excuse = (): boolean => blame(reputation, 0, 'RELAY_ANSWER_TOO_LARGE');
  assert.ok(!Array.from({ length: 10 }, excuse).includes(true));
  reputation.recordSuccess(0);
  assert.equal(Array.from({ length: 11 }, excuse).indexOf(true), 10);
});

test('preference, archives and the last resort', () => {
  const { servicers, select } = createServicers(3);
  const [first, second, third] = servicers.map(({ reputation }) => reputation);
  [servicers[2]!.preference, servicers[1]!.preference] = [0, 1];
  assert.equal(select(0), 2);
  third!.recordFailure(0, { reason: 'a', penalty: 10, wasNoticed: false });
  assert.equal(select(0), 1);
  first!.isArchival = true;
  assert.equal(select(0, { isArchival: true }), 0);
  first!.isBehind = true;
  second!.recordFailure(0, { reason: 'a', penalty: 25, wasNoticed: false });
  assert.equal(select(0), 2, 'the one that has failed least');
});

test('slowness is measured for each method, even if most servicers are slow', () => {
  const latencies = new Latencies();
  for (let i = 0; i < 96; i++) latencies.add('quick', i % 3 === 0 ? 10 : 900);
  latencies.add('trace', 5_000);
  assert.deepEqual(
    ['quick', 'trace', 'new'].map((kind) => latencies.slowAboveMs(kind)),
    [130, 15_100, Number.POSITIVE_INFINITY],
  );
  assert.equal(latencies.hedgeAfterMs('quick'), 900);
});

test('if all servicers are slow, the slowest gets nothing', () => {
  const { servicers, select } = createServicers(3);
  for (const [i, latencyMs] of [300, 9_000, 400].entries())
    for (let strike = 0; strike < 3; strike++) servicers[i]!.reputation.recordLatency(latencyMs, true);
  assert.deepEqual(new Set(Array.from({ length: 30 }, () => select(0))), new Set([0, 2]));
});
