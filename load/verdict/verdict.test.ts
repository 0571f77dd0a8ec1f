import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Counts, Run, RunStep } from '../record/run.ts';
import { syntheticRun } from '../record/testing/synthetic-run.ts';
import { judge } from './verdict.ts';

const STEADY = syntheticRun({ rates: [100] });
const OVERLOADED = syntheticRun({ rates: [100], capacity: 80 });
const { transactions, usage, reads } = STEADY.steps[1]!;

function changed(run: Run, step: Partial<RunStep>, settings: Partial<Run['settings']> = {}): Run {
  return { ...run, settings: { ...run.settings, ...settings }, steps: [run.steps[0]!, { ...run.steps[1]!, ...step }] };
}
const codesOf = (run: Run): string[] => judge(run).failures.map(({ code }) => code);

test('a rate holds after a stall that was caught up, and not if a backlog was drained afterwards', () => {
  for (const seed of [1, 14, 27]) {
    const stalled = judge(syntheticRun({ seed, rates: [50], stall: { at_s: 5 + seed, seconds: 3 } }));
    assert.deepEqual([stalled.holds, stalled.achieved_rate, stalled.limit], [true, 50, null]);
    const behind = judge(syntheticRun({ seed, rates: [50], capacity: 45 }));
    assert.match(behind.sentence, /committed 45 transactions per second .* missed the rate of 50/);
  }
});

test('a search reports the highest rate that held, and what limited the next', () => {
  const { step, limit, sentence } = judge(syntheticRun({ rates: [40, 80, 120, 160], capacity: 100, seconds: 10 }));
  assert.deepEqual([step.rate, limit?.rate], [80, 120]);
  assert.match(sentence, /the highest rate that held/);
  assert.match(judge(syntheticRun({ rates: [40, 80] })).sentence, /80 .* before it found the limit/);
  assert.ok(codesOf(syntheticRun({ rates: [40, 80], capacity: 20 })).includes('BENCH_RATE_TOO_LOW'));
});

const SLOW = { ...OVERLOADED, intervals: OVERLOADED.intervals.map((one) => ({ ...one, blocks: 1 })) };
const TINY = syntheticRun({ rates: [100], capacity: 50 });
const UNEVEN = { ...TINY, intervals: TINY.intervals.map((one, at) => ({ ...one, blocks: 1 + (at % 2) })) };
const FULL = { usage: { ...usage!, block_fullness: 1 } };
const BUSY = { usage: { ...usage!, machine_busy: 1 } };
const STARVED = { usage: { ...BUSY.usage, nodes: [{ ...usage!.nodes[0]!, cores: { utility: 7 } }] } };
const LATE = { generator: { cores: 0.05, lag_ms: 8_000 } };
const CAUSES: [string, Run, string, RegExp][] = [
  ['a late generator among other programs', changed(OVERLOADED, { ...LATE, ...BUSY }), 'generator', /8.0 s late/],
  ['a generator that the nodes starve', changed(OVERLOADED, { ...LATE, ...STARVED }), 'nodes', /100 % busy/],
  ['full blocks in time', changed(OVERLOADED, FULL), 'blocks', /100 % full/],
  ['full blocks that would be too small in time', changed(UNEVEN, FULL), 'blocks', /every 667 ms/],
  ['full blocks that are late', changed(SLOW, FULL), 'nodes', /every 1.0 s/],
  ['small blocks in time', OVERLOADED, 'blocks', /600 accepted/],
  ['a p99 below the block interval', changed(STEADY, {}, { max_p99_ms: 100 }), 'blocks', /--max-p99/],
];
for (const [name, run, cause, evidence] of CAUSES) {
  test(`the limit with ${name} is: ${cause}`, () => {
    assert.equal(judge(run).limit?.cause, cause);
    assert.match(judge(run).limit!.evidence, evidence);
  });
}

test('the sentence names a single failed request, and only losses and thresholds fail a run', () => {
  assert.match(judge(STEADY).sentence, /^The network committed 100 transactions per second with a p99 of \d+ ms\.$/);
  for (const name of ['unsent', 'refused', 'unanswered', 'pending', 'lost'] satisfies (keyof Counts)[]) {
    const run = changed(STEADY, { transactions: { ...transactions, [name]: name === 'refused' ? { 212: 1 } : 1 } });
    assert.match(judge(run).sentence, new RegExp(`: 1 ${name}`));
    assert.deepEqual(codesOf(run), name === 'lost' ? ['BENCH_TRANSACTIONS_LOST'] : []);
  }
  assert.match(judge(changed(STEADY, { reads: { ...reads, offered: 2 } })).sentence, /2 failed reads/);
  assert.match(judge(changed(STEADY, {}, { min_rate: 101 })).sentence, /101 per second were required/);
  const limits = { max_p99_ms: 1_000, min_rate: 99 };
  assert.deepEqual(codesOf(changed(STEADY, {}, limits)), []);
  const halved = changed(STEADY, { transactions: { ...transactions, committed: 1_500 } }, limits);
  assert.deepEqual(codesOf(halved), ['BENCH_P99_EXCEEDED', 'BENCH_RATE_TOO_LOW']);
});

test('each crash has its own cost, and one without a recovery fails the run', () => {
  const crash = { node: 'a', actor: 'consensus', recovery_ms: 200 };
  const crashes = [10, 25].map((at_s) => ({ ...crash, at_s }));
  const run = { ...syntheticRun({ rates: [50], stall: { at_s: 10, seconds: 8 } }), crashes };
  const [first, second] = judge(run).crashes;
  assert.ok(first!.pause_ms! > 8_000 && first!.latency_ms! > 8_000);
  assert.ok([second!.pause_ms, second!.latency_ms, first!.usual_pause_ms].every((ms) => ms! > 300 && ms! < 1_000));
  assert.match(judge(run).sentence, /nothing was lost in 2 crashes/);
  assert.match(judge(run).notes.join(), /stage was execute.*actor was utility.*recovered in 200 ms/);
  assert.deepEqual(codesOf({ ...run, crashes: [{ ...crash, at_s: 9, recovery_ms: null }] }), ['ACTOR_NOT_RECOVERED']);
});
