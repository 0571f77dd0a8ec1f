import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeRatios } from '../ratios.ts';
import { BASELINE } from '../systems.ts';
import { plotComparison } from './chart.ts';
import type { Limit } from './limit.ts';
import { HEADLINES } from './report.ts';

/** The direction and colour of each bar, for rounds in which CometBFT has 100 of everything. */
function barsOf(rounds: number[], limit?: Limit) {
  const rowOf = (system: string, value: number) => {
    return { measurement: 'saturated', system, payments_per_s: value, largest_node_mb: value, limit };
  };
  const mean = rounds.reduce((sum, one) => sum + one) / rounds.length;
  const rows = [rowOf('Potoroo', mean), rowOf(BASELINE, 100)];
  const turns = rounds.flatMap((value) => [rowOf('Potoroo', value), rowOf(BASELINE, 100)]);
  const svg = plotComparison({ rows, ratios: computeRatios(rows, HEADLINES, turns) });
  return [...svg.matchAll(/d="M(\d+) \d+H(\d+)v.*?fill="(.*?)"/g)].map(
    ([, from, to, color]) => `${Number(to) > Number(from) ? 'right' : 'left'} ${color}`,
  );
}

test('more transfers are a win, and more memory is a loss', () => {
  assert.deepEqual(barsOf([195, 205]), ['right #0072b2', 'left #d55e00']);
});

test('a difference within two standard errors is neither', () => {
  assert.deepEqual(barsOf([80, 140]), ['right #999999', 'left #999999']);
});

test('a row that met a ceiling has no bar', () => {
  assert.deepEqual(barsOf([195, 205], 'block size'), []);
});
