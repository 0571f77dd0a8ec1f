import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { decodeHistograms, percentileMs, recordMs } from '../record/histogram.ts';
import { MAX_INTERVALS } from '../record/run.ts';
import { countTransactions, LoadStep } from './step.ts';
import { Timeline } from './timeline.ts';
import { LAG_LIMIT_MS, Tracker } from './tracker.ts';

function track(count: number) {
  const [timeline, step] = [new Timeline(1), new LoadStep({ rate: 1, seconds: count }, 0)];
  const latenciesMs = new Map<string, number>();
  const tracker = new Tracker(timeline, { onAccepted() {}, onCommit: ({ hash }, ms) => latenciesMs.set(hash, ms) });
  const all = Array.from({ length: count }, (_, at) => tracker.add({ hash: `${at}`, bytes: '' }, 'transfer', step, 0));
  step.reached.offered = count;
  return { timeline, step, tracker, all, latenciesMs };
}

it('counts each transaction in one state, and every one that is in a block as committed, in any order of events', async () => {
  const name = fc.constantFrom('bulk', 'wallet', 'unanswered', 'accepted', 'refused', 'seen', 'missing', 'withdraw');
  const events = fc.array(fc.tuple(name, fc.nat(5), fc.nat(2), fc.nat(1_000)), { size: 'large' });
  const property = fc.property(events, (list) => {
    const { timeline, step, tracker, all, latenciesMs } = track(6);
    const [sent, refused, inBlocks] = [new Set<string>(), new Set<string>(), new Set<string>()];
    let nowMs = 0;
    for (const [event, index, node, afterMs] of list) {
      const one = all[index]!;
      nowMs += afterMs;
      if (event === 'withdraw') tracker.withdraw(one);
      else if (event === 'bulk' || event === 'wallet') {
        if (tracker.sending(one, node, event === 'bulk' ? 'node' : 'response')) sent.add(one.hash);
      } else if (!sent.has(one.hash)) continue;
      else if (event === 'refused') {
        if (one.state === 'sent' && !inBlocks.has(one.hash)) refused.add(one.hash);
        tracker.refused(one, 'TX_EXPIRED', nowMs);
      } else if (event !== 'seen') tracker[event](one, nowMs);
      else if (!refused.has(one.hash)) {
        inBlocks.add(one.hash);
        tracker.seen(one.hash, node, nowMs);
      }
    }
    tracker.commitSeen(nowMs + LAG_LIMIT_MS);
    const inState = (state: string): number => all.filter((one) => one.state === state).length;
    const [unanswered, pending, lost, committed] = [
      inState('sent'),
      inState('accepted'),
      inState('lost'),
      inBlocks.size,
    ];
    const counts = {
      unsent: 6 - sent.size,
      unanswered,
      accepted: committed + lost + pending,
      committed,
      lost,
      pending,
    };
    assert.deepEqual(countTransactions([step]), {
      ...counts,
      offered: 6,
      refused: refused.size ? { TX_EXPIRED: refused.size } : {},
    });
    assert.equal(counts.unsent + refused.size + unanswered + counts.accepted, 6);
    assert.equal(tracker.awaited, inState('queued') + unanswered + pending);
    assert.deepEqual(new Set(latenciesMs.keys()), inBlocks);
    const { intervals } = timeline.toRecord();
    assert.equal(
      intervals.reduce((sum, one) => sum + one.committed, 0),
      committed,
    );
    assert.equal(decodeHistograms(...intervals.map(({ latency }) => latency)).totalCount, committed);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

it('merges intervals when they would be too many, and keeps their totals', () => {
  const timeline = new Timeline(1);
  for (let second = 0; second <= MAX_INTERVALS; second++) timeline.at(1_000 * second).offered++;
  recordMs(timeline.at(3_000).latency, 1);
  timeline.at(2_000 * MAX_INTERVALS).offered++;
  const { interval_s, intervals } = timeline.toRecord();
  const offered = intervals.reduce((sum, one) => sum + one.offered, 0);
  assert.deepEqual([interval_s, intervals.length, offered], [4, MAX_INTERVALS / 2 + 1, MAX_INTERVALS + 2]);
  assert.equal(decodeHistograms(intervals[0]!.latency).totalCount, 1);
});

it('ends a latency at the block of the receiving node, or at another’s if that node is down', () => {
  const { step, tracker, all, latenciesMs } = track(3);
  for (const one of all) tracker.sending(one, 0, 'node');
  for (const { hash } of all) tracker.seen(hash, 1, 100);
  tracker.seen('0', 0, 300);
  tracker.unanswered(all[1]!, 400);
  tracker.commitSeen(500);
  tracker.commitSeen(100 + LAG_LIMIT_MS);
  assert.deepEqual([...latenciesMs.values()], [300, 400, 100 + LAG_LIMIT_MS]);
  assert.equal(Math.round(percentileMs(step.latency, 50)!), 400);
});
