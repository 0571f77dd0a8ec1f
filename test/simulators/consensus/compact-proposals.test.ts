import assert from 'node:assert/strict';
import { test } from 'node:test';
import { modelKeys } from './node/keys.ts';
import { failedRounds, reach } from './testing.ts';
import { type BatchFate, BatchGossip } from './world/batch-gossip.ts';
import { World } from './world/world.ts';

/** Commits blocks at a round trip of 300 ms. Without reminders, only the first copy of a proposal can arrive. */
function run(fate: BatchFate, { hasReminders = false } = {}) {
  const world = new World(modelKeys(4), 3);
  world.network.spread(1, { rttMs: [300, 300], kbitPerSecond: [20_000, 20_000] });
  world.gossip = new BatchGossip(world, 1, [fate]);
  let downloads = 0;
  world.intercept = (_, effect) => {
    if (effect.kind === 'ask' && effect.ask.kind === 'fetchBlock') downloads++;
    return hasReminders || effect.kind !== 'remind';
  };
  world.addValidators().start();
  reach(world, 12);
  return { ...world.gossip.links.outcomes, downloads, failed: failedRounds(world.nodes[0]!.disk.committed) };
}

test('proposals whose batches have arrived need no request', () => {
  const { sent, known, requested, failed } = run('delivered');
  assert.ok(sent >= 10);
  assert.deepEqual({ known, requested, failed }, { known: 3 * sent, requested: 0, failed: 0 });
});

for (const fate of ['late', 'wrong', 'missing', 'withheld'] as const) {
  test(`a ${fate} batch costs a request, but no round and no download`, () => {
    const { requested, dropped, downloads, failed } = run(fate);
    assert.ok(requested > 0);
    assert.deepEqual({ dropped, downloads, failed }, { dropped: 0, downloads: 0, failed: 0 });
  });
}

test('p2p actors that restart and forget their batches cost no round', () => {
  const { requested, failed } = run('restart', { hasReminders: true });
  assert.ok(requested > 0);
  assert.equal(failed, 0);
});

test("replicas use honest leaders' drafts and discard a liar's", () => {
  const world = new World(modelKeys(4), 3);
  world.gossip = new BatchGossip(world, 1, ['delivered']);
  world.addValidators((index) => ({ liar: index === 1 })).start();
  reach(world, 24);
  const { started, used } = world.gossip.links.ledgers.get(world.nodes[0]!)!.counts;
  assert.ok(used > 0 && started > used, `${used} of ${started}`);
});
