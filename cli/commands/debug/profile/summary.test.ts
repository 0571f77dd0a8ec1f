import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatSummary, summarizeProfile } from './summary.ts';

const node = (id: number, functionName: string, url: string, children: number[] = []) => ({
  id,
  callFrame: { functionName, url, lineNumber: 6, columnNumber: 0 },
  children,
});
const NODES = [
  node(1, '(root)', '', [2, 3]),
  node(2, '(idle)', ''),
  node(3, 'walk', 'trie.ts', [4]),
  node(4, 'walk', 'trie.ts', [5]),
  node(5, '', ''),
];
const summarize = (samples: number[], top = 9) =>
  summarizeProfile({ nodes: NODES, samples, timeDeltas: [], startTime: 0, endTime: 800_000 }, top);

test('a summary leaves out idle time, and counts a recursive function once', () => {
  const samples = [2, 2, 2, 2, 5, 3, 4, 4];
  assert.deepEqual(formatSummary('utility', summarize(samples)), [
    'utility was busy for 50.0 % of 0.8 s (8 samples).',
    '',
    'self %  self ms  total ms  function     location',
    '  75.0      300       400  walk         trie.ts:7',
    '  25.0      100       100  (anonymous)',
  ]);
  assert.deepEqual([summarize(samples, 1).busy_ms, summarize(samples, 1).functions.length], [400, 1]);
});

test('a profile without samples has no table', () => {
  assert.deepEqual(formatSummary('rpc', summarize([])), ['rpc was busy for 0.0 % of 0.8 s (0 samples).']);
});
