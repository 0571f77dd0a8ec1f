import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeBlock } from '#chain/blocks/block.ts';
import { STEP_DECIDE } from '#chain/consensus/consensus.ts';
import { eventsOf } from '../testing/events.ts';
import { block, certified, Harness, leader, NOW_MS, prepare, replica } from '../testing/four-validators.ts';
import { reportTimestamp } from './timestamps.ts';

const timestampsOf = (node: Harness) => eventsOf(node, 'timestamp').map(({ timestampMs }) => timestampMs);

/** Decides the first block. */
function decide(timestampMs: number, { isCatchingUp = false, tookMs = 0 } = {}): Harness {
  const node = new Harness(replica!);
  const proposed = block({ timestamp_ms: BigInt(timestampMs) });
  node.take(prepare(proposed));
  if (isCatchingUp) node.state.catchup = { target: 9n, blocks: [], commitQcs: new Map() };
  node.input({ kind: 'message', message: certified(STEP_DECIDE, proposed.hash) }, NOW_MS + tookMs);
  assert.equal(node.state.height, 2n);
  return node;
}

test('a timestamp counts when it is proposed and when it is decided, but not while catching up or after a slow round', () => {
  assert.deepEqual(timestampsOf(decide(5)), [5, 5]);
  assert.deepEqual(timestampsOf(decide(5, { isCatchingUp: true })), [5]);
  assert.deepEqual(timestampsOf(decide(5, { tookMs: 20_000 })), [5]);
});

test('a validator whose clock is behind counts the proposals that it rejects, and blocks from the future', () => {
  const futureMs = NOW_MS + 30_000;
  const node = decide(futureMs, { isCatchingUp: true });
  assert.ok(node.reasons().includes('time_ahead'));
  assert.deepEqual(timestampsOf(node), [futureMs, futureMs]);
});

test('a chain does not start before its genesis time', () => {
  const node = new Harness(replica!);
  const genesisMs = BigInt(NOW_MS + 3_600_000);
  node.state.tip = { ...node.state.tip, timestamp_ms: genesisMs };
  node.take(prepare(block({ timestamp_ms: genesisMs + 1n })));
  assert.ok(node.reasons().includes('time_ahead'));
});

test("a validator's own blocks do not count", () => {
  const node = new Harness(leader);
  reportTimestamp(node.state, decodeBlock(block().bytes).header);
  assert.deepEqual(
    node.state.out.filter((effect) => effect.kind === 'event' && effect.event.kind === 'timestamp'),
    [],
  );
});
