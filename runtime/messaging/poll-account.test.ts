import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_POLL_US, PollAccount } from './poll-account.ts';

const FRAMES = 100_000;

/** Sends frames to a peer that answers after `answerUs`. Returns the polls, and their time, for each frame. */
function converse(account: PollAccount, { answerUs, thinkUs = 0 }: { answerUs: number; thinkUs?: number }) {
  let [polls, totalUs] = [0, 0];
  for (let frame = 0; frame < FRAMES; frame++) {
    if (!account.mayPoll(frame * (answerUs + thinkUs))) continue;
    const polledUs = Math.min(answerUs, MAX_POLL_US);
    account.settle(answerUs <= MAX_POLL_US, polledUs);
    polls++;
    totalUs += polledUs;
  }
  return { share: polls / FRAMES, meanUs: totalUs / FRAMES };
}

test('a link polls for quick answers', () => {
  assert.ok(converse(new PollAccount(), { answerUs: 10 }).share > 0.99);
});

test('polling for slow answers wastes less than two microseconds for each frame', () => {
  for (let answerUs = MAX_POLL_US + 1; answerUs < 1_000; answerUs += 20) {
    assert.ok(converse(new PollAccount(), { answerUs }).meanUs < 2, `${answerUs} µs`);
  }
});

test('a link seldom polls for answers that take longer than a sleep', () => {
  assert.ok(converse(new PollAccount(), { answerUs: 60 }).share < 0.1);
});

test('a link that sends seldom never polls', () => {
  assert.equal(converse(new PollAccount(), { answerUs: 10, thinkUs: 1_000 }).share, 0);
});

test('a link follows its peer when that becomes slow, and quick again', () => {
  const account = new PollAccount();
  const shares = [10, 150, 10].map((answerUs) => converse(account, { answerUs }).share);
  assert.deepEqual(
    shares.map((share) => share.toFixed(1)),
    ['1.0', '0.0', '1.0'],
  );
});
