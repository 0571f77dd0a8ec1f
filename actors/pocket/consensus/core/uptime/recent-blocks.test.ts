import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { RECENT_BLOCKS, RecentBlocks } from './recent-blocks.ts';
import { MISS_CAUSES } from './timeline.ts';

test('the summary covers the latest blocks, and gives each missed one a single cause', async () => {
  const runs = fc.array(fc.tuple(fc.constantFrom(null, null, ...MISS_CAUSES), fc.integer({ min: 1, max: 400 })));
  const property = fc.property(runs, (all) => {
    const causes = all.flatMap(([cause, length]) => Array<typeof cause>(length).fill(cause));
    const recent = new RecentBlocks();
    for (const cause of causes) recent.add(cause);
    const summary = recent.summarize();
    if (summary === null) return assert.equal(causes.length, 0);
    const latest = causes.slice(-RECENT_BLOCKS);
    const outages = latest
      .map((cause) => (cause ? 'x' : ' '))
      .join('')
      .split(' ');
    assert.deepEqual(
      [summary.blocks, summary.missed, summary.longestOutage],
      [latest.length, outages.join('').length, Math.max(...outages.map(({ length }) => length))],
    );
    const listed = summary.causes.flatMap(({ cause, blocks }) => Array<string>(blocks).fill(cause));
    assert.deepEqual(listed.sort(), latest.filter((cause) => cause !== null).sort());
    assert.ok(summary.causes.every(({ blocks }, index) => blocks >= (summary.causes[index + 1]?.blocks ?? 1)));
  });
  await fc.assert(property, { numRuns: 50 });
});
