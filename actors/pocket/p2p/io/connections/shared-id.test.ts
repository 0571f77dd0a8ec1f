import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { SharedIdDetector } from '../../core/duplicates.ts';
import { startNode, type TestNodeOptions, until } from '../../testing/network.ts';

async function startWatched(t: TestContext, options: TestNodeOptions) {
  const { log, lines } = recordLog();
  const node = await startNode(t, { ...options, log });
  return { ...node, lines, warnings: () => lines.filter(({ code }) => code === 'PEER_ID_SHARED').length };
}

test('two nodes with one node key both warn, and so does their common peer', async (t) => {
  const common = await startWatched(t, {});
  const original = await startWatched(t, { index: 5, peers: [common.address] });
  const clone = await startWatched(t, { index: 5, peers: [common.address], key: original.key });
  await until(() => [common, original, clone].every((node) => node.warnings() === 1), 'one warning on each node');
});

test('a node warns if it dials its clone, but not if it dials itself', async (t) => {
  const port = await findFreePort();
  const peers = [`/ip4/127.0.0.1/tcp/${port}`];
  const original = await startWatched(t, { port, peers });
  await until(() => original.lines.some(({ msg }) => /points to this node/.test(String(msg))), 'the self-dial');
  const clone = await startWatched(t, { peers, key: original.key });
  await until(() => clone.warnings() === 1, 'the warning');
  assert.equal(original.warnings(), 0);
});

test('a peer that restarts four times a minute is not taken for two', () => {
  const detector = new SharedIdDetector();
  for (let nowMs = 0; nowMs < 300_000; nowMs += 15_000) {
    detector.onDialWhileConnected(nowMs);
    assert.equal(detector.isShared(nowMs), false);
  }
});
