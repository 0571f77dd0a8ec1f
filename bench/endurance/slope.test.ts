import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fitSlope, type Point } from './slope.ts';

/** A fixed sequence that looks random, between -1 and 1. */
function noise(index: number): number {
  return Math.sin(index * 12.9898) * Math.cos(index * 78.233);
}

function near(actual: number | undefined, expected: number, tolerance = 1e-9): void {
  assert.ok(Math.abs(actual! - expected) <= tolerance, `${actual} is not ${expected}`);
}

test('a straight line gives its slope with zero error', () => {
  const fit = fitSlope([0, 1, 2, 3].map((x) => ({ x, y: 5 - 2 * x })));
  near(fit?.slope, -2);
  near(fit?.error, 0);
  assert.equal(fit?.points, 4);
});

test('slope and error match values computed by hand', () => {
  // y = 1.4 x - 0.1 with residuals 0.1, -0.3, 0.3, -0.1: their squares sum to 0.2, and the spread of x is 5.
  const fit = fitSlope([0, 1, 3, 4].map((y, x) => ({ x, y })));
  near(fit?.slope, 1.4);
  near(fit?.error, Math.sqrt(0.2 / 2 / 5));
});

test('there is no slope for too few points, or for points with the same timestamp', () => {
  assert.equal(fitSlope([]), null);
  assert.equal(
    fitSlope([
      { x: 0, y: 1 },
      { x: 1, y: 2 },
    ]),
    null,
  );
  assert.equal(fitSlope([1, 2, 3].map((y) => ({ x: 1, y }))), null);
});

test('noise around a constant has a slope within the error of 0, and a leak hidden in it is detected', () => {
  const points = (slope: number): Point[] =>
    Array.from({ length: 400 }, (_, x) => ({ x, y: 300 + slope * x + 20 * noise(x) }));
  const flat = fitSlope(points(0))!;
  assert.ok(Math.abs(flat.slope) < 3 * flat.error, JSON.stringify(flat));
  const leak = fitSlope(points(0.1))!;
  near(leak.slope - flat.slope, 0.1);
  assert.ok(leak.slope > 5 * leak.error, JSON.stringify(leak));
});

test('a slow oscillation gives a larger error than fast noise of the same amplitude', () => {
  const wave = fitSlope(Array.from({ length: 400 }, (_, x) => ({ x, y: Math.sin(x / 20) })))!;
  const quick = fitSlope(Array.from({ length: 400 }, (_, x) => ({ x, y: Math.sin(x * 2) })))!;
  assert.ok(wave.error > 5 * quick.error, JSON.stringify({ wave, quick }));
});
