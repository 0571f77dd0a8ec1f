import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validatorSet } from '#chain/consensus/validators.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { member } from '../testing/chain.ts';
import { Reachability } from './reachability.ts';

/** One of five validators, connected with two others: one too few. */
function withTwoPeers() {
  const clock = new VirtualClock();
  const reachability = new Reachability(clock, 1_000);
  reachability.connected = [member(2).address, member(3).address];
  const validators = validatorSet([1, 2, 3, 4, 5].map(member));
  const hasQuorumAt = (nowMs: number) => {
    clock.moveTo(nowMs);
    return reachability.hasQuorum(validators, member(1).address);
  };
  return { reachability, hasQuorumAt };
}

test('a validator seen through forwarders is reachable until it has been silent for too long', () => {
  const { reachability, hasQuorumAt } = withTwoPeers();
  assert.equal(hasQuorumAt(0), false);
  reachability.onForwardedMessage(member(4).address);
  assert.equal(hasQuorumAt(10_000), true);
  assert.equal(hasQuorumAt(10_001), false);
});

test('a new validator reports others as unreachable only after a grace period', () => {
  const { reachability, hasQuorumAt } = withTwoPeers();
  reachability.markFullNode();
  assert.equal(hasQuorumAt(10_000), true);
  assert.equal(hasQuorumAt(10_001), false);
});

test('a validator without a connection is reachable while it signs the blocks, and a connected one until it disconnects', () => {
  const { reachability, hasQuorumAt } = withTwoPeers();
  reachability.onDecided([1, 2, 3, 4].map(member));
  assert.equal(hasQuorumAt(5_000), true);
  reachability.connected = [member(2).address];
  assert.equal(hasQuorumAt(5_000), false);
});
