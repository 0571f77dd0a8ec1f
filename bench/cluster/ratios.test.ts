import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mean } from '../support/sums.ts';
import type { Limit } from './comparison/limit.ts';
import { formatRatios } from './ratios.ts';

/** @param cores of each turn, by system */
function format(cores: Record<string, number[]>): string {
  const row = (system: string, value: number) => ({ measurement: 'light', system, value });
  const rows = Object.entries(cores).map(([system, values]) => row(system, mean(values)));
  const turns = Object.entries(cores).flatMap(([system, values]) => values.map((value) => row(system, value)));
  return formatRatios(rows, [['CPU time', 'light', ({ value }) => value]], turns);
}

test('ratios separate the lead over CometBFT from the gain of the runtime', () => {
  assert.match(format({ new: [3], old: [2], CometBFT: [1] }), /\| CPU time \| 3\.00 \| 2\.00 \| 1\.50 \|/);
});

test('a drift that both systems share adds no spread', () => {
  assert.match(format({ new: [2, 6, 4], CometBFT: [1, 3, 2] }), /\| 2\.00 ± 0\.00 \(2\.00 to 2\.00\) \|/);
});

test('rounds that disagree give a standard error and a range', () => {
  assert.match(format({ new: [18, 22], CometBFT: [10, 10] }), /\| 2\.00 ± 0\.20 \(1\.80 to 2\.20\) \|/);
});

test('a turn without a result counts in the ratio, but not in the spread', () => {
  assert.match(format({ new: [2, 2, 2], CometBFT: [1, 0, 1] }), /\| 3\.00 ± 0\.00 \(2\.00 to 2\.00\) \|/);
});

test('one system has no ratios', () => {
  assert.equal(format({ new: [1, 2] }), '');
});

test('a row that met a ceiling has no ratio, and the others keep their columns', () => {
  const row = (measurement: string, system: string, value: number, limit: Limit) => ({
    measurement,
    system,
    value,
    limit,
  });
  const rows = [
    ...['new', 'old', 'CometBFT'].map((system) => row('wallets', system, 1, 'machine')),
    row('alone', 'new', 4, 'block size'),
    row('alone', 'old', 3, 'machine'),
    row('alone', 'CometBFT', 2, 'node'),
    ...['new', 'old', 'CometBFT'].map((system) => row('saturated', system, 1, 'load generator')),
  ];
  const text = formatRatios(
    rows,
    ['wallets', 'alone', 'saturated'].map((name) => [name, name, ({ value }) => value]),
  );
  assert.match(text, /\| alone \| – \| 1\.50 \| – \|/);
  assert.doesNotMatch(text, /saturated/);
});

test('the Cosmos SDK follows CometBFT, and has no ratio in a measurement that it left out', () => {
  const rows = [
    { measurement: 'saturated', system: 'new', value: 8 },
    { measurement: 'saturated', system: 'CometBFT', value: 4 },
    { measurement: 'saturated', system: 'Cosmos SDK', value: 1 },
    { measurement: 'wallets', system: 'new', value: 3 },
    { measurement: 'wallets', system: 'CometBFT', value: 2 },
  ];
  const text = formatRatios(
    rows,
    ['saturated', 'wallets'].map((name) => [name, name, ({ value }) => value]),
  );
  assert.match(text, /\| Figure \| new ÷ CometBFT \| new ÷ Cosmos SDK \|\n/);
  assert.match(text, /\| saturated \| 2\.00 \| 8\.00 \|\n\| wallets \| 1\.50 \| – \|/);
});
