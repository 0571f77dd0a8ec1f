import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import {
  choosePending,
  parseSeconds,
  scalePending,
  sendingSeconds,
  splitIntoTurns,
  spreadEvenly,
  turnsWithMerge,
} from './schedule.ts';

/** The pending transfers of eight turns. */
function play(candidates: readonly number[], rateOf: (pending: number, turn: number) => number): number[] {
  const turns: { pending: number; payments_per_s: number }[] = [];
  while (turns.length < 8) {
    const pending = choosePending(candidates, turns);
    turns.push({ pending, payments_per_s: rateOf(pending, turns.length) });
  }
  return turns.map(({ pending }) => pending);
}

test('a duration is split into the fewest equal turns', () => {
  assert.deepEqual(
    [0, 5, 20, 36].map((seconds) => splitIntoTurns(seconds)),
    [[], [5], [10, 10], [12, 12, 12]],
  );
});

test('a turn leaves time to commit its pending transfers, but always sends', () => {
  assert.deepEqual(
    [undefined, 4_000, 100, 0].map((rate) => sendingSeconds(12, 8_000, rate)),
    [12, 10, 6, 6],
  );
});

test('the faster pending wins although the machine drifts by more than its lead', () => {
  for (const drift of [-100, 100]) {
    for (const best of [8, 24]) {
      const chosen = play([8, 24], (pending, turn) => 1_000 + drift * turn + (pending === best ? 10 : 0));
      assert.deepEqual(chosen, [8, 24, 8, 8, 24, best, best, best]);
    }
  }
});

test('neither the cold turn nor the measured turns change the choice', () => {
  const rates = [1, 90, 100, 100, 90, 1, 1, 1];
  assert.deepEqual(play([8, 24], (_, turn) => rates[turn]!).slice(5), [8, 8, 8]);
});

test('a given pending applies to every turn', () => {
  assert.deepEqual(new Set(play([5], () => 1)), new Set([5]));
});

test('a slow system tries a share of the default values, but a given pending as it is', () => {
  assert.deepEqual([scalePending([8, 24], 1 / 8), scalePending([8], 1 / 8)], [[1, 3], [8]]);
});

test('a row of a merge cycle goes on until a merge has ended in it, within a limit', () => {
  const countRounds = (seconds: number, mergeRound: number): number => {
    const taken: { system: string; index_merges?: number }[] = [];
    let rounds = 0;
    for (const _ of turnsWithMerge(seconds, taken)) {
      taken.push({ system: 'Potoroo', index_merges: Number(++rounds === mergeRound) }, { system: 'CometBFT' });
    }
    return rounds;
  };
  assert.deepEqual([countRounds(96, 3), countRounds(96, 10), countRounds(96, 99), countRounds(24, 10)], [8, 10, 20, 2]);
});

test('random times cover every part of the interval once, in an order that the seed fixes', () => {
  const fractions = spreadEvenly(10, seededRandom(1n));
  const parts = fractions.map((fraction) => Math.floor(10 * fraction));
  assert.deepEqual(parts.toSorted(), [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  assert.notDeepEqual(parts, parts.toSorted());
  assert.deepEqual(spreadEvenly(10, seededRandom(1n)), fractions);
});

test('--seconds applies to all workloads, or to those that it names', () => {
  const parse = (text?: string) => Object.fromEntries(parseSeconds(text, ['idle', 'light']));
  assert.deepEqual([parse(), parse('5'), parse('light=7')], [{}, { idle: 5, light: 5 }, { light: 7 }]);
  for (const text of ['0', 'heavy=5', 'light=', 'light=5,7', 'light=5=6'])
    assert.throws(() => parse(text), /--seconds takes/);
});
