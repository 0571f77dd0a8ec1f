import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import type { BackendView } from './backend-view.ts';
import { ChainTracker } from './chain-tracker.ts';

const ALLOWANCE = 5n;

function create(owners = ['a', 'b', 'c'], chainId?: bigint) {
  const tracker = new ChainTracker();
  tracker.configure({ chainId, allowance: ALLOWANCE, owners: new Set(owners).size, hasOneOwner: false }, 0);
  const views = owners.map((owner, i) => tracker.view(String(i), owner)) as [BackendView, BackendView, BackendView];
  const serve = (view: BackendView, height: bigint, nowMs = 0, hash?: string, parentHash = '0x9'): void => {
    tracker.reportHead(
      view,
      'latest',
      height,
      nowMs,
      nowMs,
      hash === undefined ? undefined : { number: height, hash, parentHash },
    );
    if (tracker.isPlausible(view, 'latest', height, nowMs)) tracker.announce('latest', view.heightAt('latest', nowMs));
  };
  return { tracker, views, serve };
}

test('one owner cannot move the height by more than the allowance, however many servicers it has', async () => {
  const reports = fc.array(fc.tuple(fc.nat(3), fc.oneof(fc.bigInt(0n, 1_020n), fc.bigInt(0n, 2n ** 63n))), {
    maxLength: 60,
  });
  await fc.assert(
    fc.property(reports, (list) => {
      const { tracker, views, serve } = create(['a', 'b', 'liar', 'liar']);
      for (const view of views.slice(0, 2)) serve(view, 1_000n);
      for (const [i, [index, claim]] of list.entries()) {
        const before = tracker.tags.latest.announced!;
        serve(views[index]!, index < 2 ? 1_000n : claim, 10 * i);
        assert.equal(tracker.tags.latest.agreed, 1_000n);
        assert.ok(tracker.tags.latest.announced! >= before && tracker.tags.latest.announced! <= 1_000n + ALLOWANCE);
      }
    }),
  );
});

test('a backend far ahead is set aside, and returns when the others have caught up', () => {
  const { tracker, views, serve } = create();
  for (const [i, height] of [5_000n, 100n, 100n].entries()) serve(views[i]!, height);
  assert.deepEqual([views[0].isAhead, tracker.tags.latest.announced, tracker.highest], [true, 100n, 100n]);
  serve(views[1], 5_000n);
  assert.deepEqual([views[0].isAhead, tracker.tags.latest.announced], [false, 5_000n]);
});

test('the height falls only after every backend has denied it for some time', () => {
  const { tracker, views, serve } = create();
  for (const view of views) serve(view, 100n);
  for (const view of views) serve(view, 90n, 1_000);
  tracker.reportUnavailable('latest', 2_000);
  assert.equal(tracker.tags.latest.announced, 100n);
  tracker.reportUnavailable('latest', 7_001);
  assert.equal(tracker.tags.latest.announced, 90n);
});

test('the chain ID is the configured one, or else that of most owners', () => {
  for (const [configured, expected] of [
    [undefined, [false, false, true]],
    [5n, [true, true, false]],
  ] as const) {
    const { tracker, views } = create(undefined, configured);
    for (const [i, id] of [1n, 1n, 5n].entries()) tracker.reportChainId(views[i]!, id, 0);
    assert.deepEqual(
      views.map(({ isForeign }) => isForeign),
      expected,
    );
  }
  const { tracker, views } = create(['a', 'b', 'b']);
  for (const [i, id] of [1n, 5n, 5n].entries()) tracker.reportChainId(views[i]!, id, 0);
  assert.equal(tracker.isSplit, true);
});

test('after a reorganization, a backend on the replaced branch is not trusted with its blocks', () => {
  const { tracker, views, serve } = create();
  for (const view of views) serve(view, 100n, 0, '0xa');
  serve(views[0], 100n, 0, '0xf');
  assert.equal(tracker.reorganizations, 0, "one servicer's word does not replace a block");
  serve(views[1], 101n, 0, '0xc', '0xb');
  assert.deepEqual(
    [tracker.isReplaced('0xa', views[2]), ...views.map((view) => view.heightAt('latest', 0))],
    [true, 99n, 101n, 99n],
  );
});

test('the height falls at once when two owners have moved to a shorter branch', () => {
  const { tracker, views, serve } = create();
  for (const view of views) serve(view, 100n, 0, '0xa');
  serve(views[0], 99n, 1, '0xb', '0x8');
  assert.equal(tracker.tags.latest.announced, 100n);
  serve(views[1], 99n, 1, '0xb', '0x8');
  serve(views[2], 100n, 2, '0xa');
  assert.deepEqual([tracker.tags.latest.announced, views[2].heightAt('latest', 2)], [99n, 98n]);
});

test('one owner cannot pass the head off as finalized', () => {
  const { tracker, views } = create();
  for (const [i, height] of [36n, 36n, 100n].entries()) tracker.reportHead(views[i]!, 'finalized', height, 0, 0);
  assert.equal(tracker.tags.finalized.newest, 36n);
});
