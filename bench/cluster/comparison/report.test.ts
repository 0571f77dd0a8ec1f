import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeRatios } from '../ratios.ts';
import { BASELINE, COSMOS_SDK } from '../systems.ts';
import { plotComparison } from './chart.ts';
import { renderClusterPage } from './page.ts';
import { formatReport, HEADLINES } from './report.ts';

const rows = [
  { measurement: 'saturated', system: 'Potoroo', payments_per_s: 800, largest_node_mb: 18 },
  { measurement: 'saturated', system: BASELINE, payments_per_s: 400, largest_node_mb: 14 },
  { measurement: 'saturated', system: COSMOS_SDK, payments_per_s: 100, largest_node_mb: 11 },
  { measurement: 'catch-up', system: 'Potoroo', blocks_per_s: 300 },
  { measurement: 'catch-up', system: BASELINE, blocks_per_s: 200 },
  { measurement: 'catch-up on full blocks', system: 'Potoroo', payments_per_s: 900 },
  { measurement: 'catch-up on full blocks', system: BASELINE, payments_per_s: 300 },
];
const result = { rows, turns: rows, ratios: computeRatios(rows, HEADLINES, rows), serial: [] };

test('the table has a column for each system, with a dash where one left a workload out', () => {
  const text = formatReport(result, '', false);
  assert.match(text, /\| saturated, transfers \| 800 tx\/s \| 400 tx\/s \| 100 tx\/s \|/);
  assert.match(text, /\| catch-up, blocks \| 300 per s \| 200 per s \| – \|/);
  assert.match(text, /\| catch-up on full blocks, transfers \| 3\.00 \| – \|/);
});

test("the page's headline compares with CometBFT", () => {
  assert.match(renderClusterPage(result, ''), /800 tx\/s with Potoroo, and 400 tx\/s with CometBFT\./);
});

test('the chart has a group of bars for each peer', () => {
  assert.deepEqual(plotComparison(result).match(/(?<=>)[^<>]+ : [^<>]+/g), [
    'Potoroo : CometBFT',
    '800 : 400 tx/s',
    '300 : 200 per s',
    '900 : 300 tx/s',
    '18 : 14 MB',
    'Potoroo : Cosmos SDK',
    '800 : 100 tx/s',
    '18 : 11 MB',
  ]);
});
