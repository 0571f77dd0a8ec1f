import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '#runtime/random.ts';
import type { Pair } from '../support/comparison.ts';
import { mean } from '../support/sums.ts';
import { estimateChange, isClearRegression, isDecided, isRegression, RESOLUTION } from './estimate.ts';
import { hasEnoughNetworks, placeBuilds } from './plan.ts';

const REPEATS = 300;
/** The standard deviations of equal validators under light and heavy load. */
const DEVIATIONS = [0.01, 0.02];

function normal(random: Random): number {
  return Math.sqrt(-2 * Math.log(1 - random.fraction())) * Math.cos(2 * Math.PI * random.fraction());
}

/** The machine's speed differs between networks by a factor of up to two. */
function simulateNetwork(random: Random, change: number, deviation: number): Pair<number[]> {
  const level = 100 * (1 + random.fraction());
  const sample = (): number => level * Math.exp(deviation * normal(random));
  return { baseline: [sample(), sample()], candidate: [(1 + change) * sample(), (1 + change) * sample()] };
}

function simulateBenchmark(random: Random, change: number): { hasFailed: boolean; count: number } {
  const loads = DEVIATIONS.map((deviation) => ({ deviation, networks: [] as Pair<number[]>[] }));
  for (let count = 1; ; count++) {
    for (const { deviation, networks } of loads) networks.push(simulateNetwork(random, change, deviation));
    const estimates = loads.map(({ networks }) => estimateChange(networks));
    if (hasEnoughNetworks(count, isDecided(estimates))) return { hasFailed: estimates.some(isRegression), count };
  }
}

function repeat<T>(simulate: (random: Random) => T): T[] {
  const random = seededRandom(1n);
  return Array.from({ length: REPEATS }, () => simulate(random));
}

test('the estimate is unbiased, and its standard error matches its scatter', () => {
  const estimates = repeat((random) => estimateChange([0, 1].map(() => simulateNetwork(random, 0.5, 0.02))));
  assert.ok(Math.abs(mean(estimates.map(({ change }) => change)) - 0.5) < 0.004);
  const scatter = Math.sqrt(mean(estimates.map(({ change }) => (change - 0.5) ** 2)));
  const reported = Math.sqrt(mean(estimates.map(({ error }) => error ** 2)));
  assert.ok(Math.abs(reported / scatter - 1) < 0.1, `${reported} against ${scatter}`);
});

test('at least 19 of 20 runs pass an equal build, and fail one that is 3 % slower', (t) => {
  for (const change of [0, RESOLUTION]) {
    const runs = repeat((random) => simulateBenchmark(random, change));
    const wrong = runs.filter(({ hasFailed }) => hasFailed !== change > 0).length;
    t.diagnostic(`change ${change}: ${wrong} wrong, ${mean(runs.map(({ count }) => count)).toFixed(1)} networks`);
    assert.ok(wrong <= REPEATS / 20);
  }
});

test('a large change is decided by two networks', () => {
  const random = seededRandom(1n);
  assert.deepEqual(simulateBenchmark(random, -0.1), { hasFailed: false, count: 2 });
  assert.deepEqual(simulateBenchmark(random, 0.1), { hasFailed: true, count: 2 });
});

test('a noisy figure fails a large rise, and hardly ever an equal build', () => {
  const countFailures = (change: number): number =>
    repeat((random) => estimateChange([0, 1].map(() => simulateNetwork(random, change, 0.03)))).filter(
      isClearRegression,
    ).length;
  assert.ok(countFailures(0) <= REPEATS / 50);
  assert.ok(countFailures(0.15) >= 0.95 * REPEATS);
});

test('networks that disagree decide nothing, even if equal validators agree', () => {
  const networks = [95, 110].map((value) => ({ baseline: [100, 100], candidate: [value, value] }));
  assert.equal(isDecided([estimateChange(networks)]), false);
});

test('each pair of networks gives every place to both builds', () => {
  for (const network of [0, 2, 4, 6]) {
    const [first, second] = [placeBuilds(network), placeBuilds(network + 1)];
    assert.equal(first.filter((side) => side === 'candidate').length, 2);
    assert.ok(first.every((side, place) => side !== second[place]));
  }
});
