import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assessFreshness, isOverdue } from './freshness.ts';

const READY = { ready: true, reasons: [] };
const [A, B] = ['a'.repeat(40), 'b'.repeat(40)];

test('only a ready node that responds and gets blocks is live', () => {
  const states = [
    assessFreshness('open', { ready: true, reasons: ['transactions: DROPPED 7 expired'] }, false),
    assessFreshness('opening', null, false),
    assessFreshness('disconnected', READY, false),
    assessFreshness('open', READY, true),
    assessFreshness('open', { ready: false, reasons: ['consensus: SYNCING'] }, true),
    assessFreshness('open', { ready: false, reasons: ['halt: PEERS_STALLED: no peer has block 9'] }, true),
  ].map(({ state }) => state);
  assert.deepEqual(states, ['live', 'connecting', 'disconnected', 'halted', 'behind', 'halted']);
});

test('a halt names the silent validators, and counts those that the node leaves out', () => {
  const cause = `VALIDATORS_SILENT: 60% of the voting power has not entered round 1: ${A}, ${B} and 3 more`;
  for (const reason of [`halt: ${cause}`, `halt: TRANSACTIONS_WAITING for 65 s: ${cause}`]) {
    const found = assessFreshness('open', { ready: true, reasons: ['validators: NO_QUORUM', reason] }, false);
    assert.deepEqual(found, { state: 'halted', silent: [A, B], unnamed: 3 });
  }
});

test('a chain with a long empty interval is not halted while it is idle', () => {
  assert.deepEqual([isOverdue(READY, 5_000), isOverdue(READY, 20_000)], [false, true]);
  assert.equal(isOverdue({ ...READY, empty_block_interval_ms: 60_000 }, 70_000), false);
});
