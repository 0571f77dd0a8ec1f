import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerAddress } from '#actors/byron/peering/address.ts';
import { seededRandom } from '#runtime/random.ts';
import { Governor } from './governor.ts';

const TARGETS = { known: 20, established: 6, active: 4 };
const random = seededRandom(5n);
const fraction = (): number => random.fraction();
const peer = (port: number): PeerAddress => ({ host: '127.0.0.1', port });
const peers = (first: number, count: number): PeerAddress[] => Array.from({ length: count }, (_, i) => peer(first + i));

/** Applies the governor's decisions. Every dial succeeds. */
function settle(governor: Governor, nowMs: number): void {
  for (let actions = governor.decide(nowMs, fraction); actions.length > 0; actions = governor.decide(nowMs, fraction)) {
    for (const { do: what, peer: one } of actions) if (what === 'dial') governor.onConnected(one, nowMs);
  }
}

const phases = (governor: Governor): number[] =>
  (['cold', 'dialling', 'warm', 'hot'] as const).map((phase) => governor.count(phase));

test('the numbers of known, connected and followed peers reach their targets', () => {
  const governor = new Governor(TARGETS, 0);
  governor.learn(peers(1, 50), 0);
  assert.equal(governor.needsMorePeers, false);
  settle(governor, 0);
  assert.deepEqual(phases(governor), [14, 0, 2, 4]);
});

test('the configured number of peers from each local group is always followed', () => {
  const governor = new Governor({ known: 0, established: 0, active: 0 }, 0);
  governor.setLocal(
    [
      { peers: peers(1, 3), hot: 1, warm: 2, advertise: false },
      { peers: peers(9, 1), hot: 1, warm: 1, advertise: true },
    ],
    0,
  );
  settle(governor, 0);
  assert.deepEqual(phases(governor), [1, 0, 1, 2]);
  assert.deepEqual(governor.advertised(10, fraction), [peer(9)]);
});

test('a failing peer is backed off for longer each time; a discovered peer is forgotten, a configured one never', () => {
  const backoffs = (isLocal: boolean): number[] => {
    const governor = new Governor(TARGETS, 0);
    if (isLocal) governor.setLocal([{ peers: [peer(1)], hot: 1, warm: 1, advertise: false }], 0);
    else governor.learn([peer(1)], 0);
    const times: number[] = [];
    for (let nowMs = 0, lastMs = 0; nowMs < 1_000_000; nowMs += 500) {
      for (const action of governor.decide(nowMs, fraction)) {
        times.push(Math.round((nowMs - lastMs) / 1_000));
        lastMs = nowMs;
        governor.onDisconnected(action.peer, nowMs, 0.5);
      }
    }
    return times;
  };
  assert.deepEqual(backoffs(false), [0, 5, 10, 20, 40, 80]);
  assert.deepEqual(backoffs(true), [0, 5, 10, 20, 40, 80, 160, 160, 160, 160, 160]);
});

test('a successful connection resets failures, and a faulty peer is avoided for its full penalty period', () => {
  const governor = new Governor(TARGETS, 0);
  governor.setLocal([{ peers: [peer(1)], hot: 1, warm: 1, advertise: false }], 0);
  const dialledAt = (fromMs: number): number => {
    for (let nowMs = fromMs; ; nowMs += 500) if (governor.decide(nowMs, fraction).length > 0) return nowMs - fromMs;
  };
  dialledAt(0);
  governor.onDisconnected(peer(1), 0, 0.5);
  dialledAt(0);
  governor.onConnected(peer(1), 10_000);
  governor.onDisconnected(peer(1), 200_000, 0.5);
  assert.equal(dialledAt(200_000), 5_000);
  governor.onConnected(peer(1), 205_000);
  governor.onDisconnected(peer(1), 206_000, 0.5, 180_000);
  assert.equal(dialledAt(206_000), 180_000);
});

test('inbound peers are also followed, but never fill more than half of the slots', () => {
  const governor = new Governor(TARGETS, 0);
  for (const one of peers(50_000, 10)) governor.onInbound(one, 0);
  settle(governor, 0);
  assert.deepEqual(phases(governor), [0, 0, 8, 2]);
  governor.learn(peers(1, 10), 0);
  settle(governor, 0);
  assert.equal(governor.count('hot'), 4);
  governor.onDisconnected(peer(50_000), 0, 0.5);
  assert(governor.list().every(({ address }) => address.port !== 50_000));
});

test('a fifth of the peers is replaced periodically', () => {
  const governor = new Governor(TARGETS, 0);
  governor.learn(peers(1, 20), 0);
  settle(governor, 0);
  const disconnects = governor.decide(3_300_000, fraction).filter((action) => action.do === 'leave');
  assert.equal(disconnects.length, 1);
  settle(governor, 3_300_000);
  assert.equal(governor.count('hot'), 4);
  const left = governor.list().find(({ address }) => address.port === disconnects[0]?.peer.port);
  assert.equal(left?.phase, 'cold');
});

test('every member of a local group is tried, however many earlier members are unreachable', () => {
  const governor = new Governor({ known: 0, established: 0, active: 0 }, 0);
  governor.setLocal([{ peers: peers(1, 30), hot: 1, warm: 1, advertise: false }], 0);
  for (let port = 1; port <= 30; port++) {
    assert.deepEqual(governor.decide((port - 1) * 10_000, fraction), [{ do: 'dial', peer: peer(port) }]);
    governor.onDisconnected(peer(port), port * 10_000, 0.5);
  }
});

test('an inbound connection from the address of an outbound peer does not affect that peer', () => {
  const governor = new Governor(TARGETS, 0);
  governor.learn([peer(1)], 0);
  settle(governor, 0);
  const inbound = { ...peer(1), inboundId: 0 };
  governor.onInbound(inbound, 0);
  governor.onDisconnected(inbound, 0, 0.5);
  assert.deepEqual(phases(governor), [0, 0, 0, 1]);
});
