import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Rules } from '#actors/pocket/consensus/core/rules.ts';
import type { State } from '#actors/pocket/consensus/core/state.ts';
import { MESSAGE_VOTE, STEP_COMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { modelKeys, rulesWith } from './node/keys.ts';
import { World } from './world/world.ts';

/** Four validators that receive no votes of this step, so they resend their messages and time out. */
function stalledAt(lostStep: number, rules: Partial<Rules> = {}): World {
  const world = new World(modelKeys(4), 1, {}, { version: 5 });
  world.network.filter = (_from, _to, { type, step }) => type !== MESSAGE_VOTE || step !== lostStep;
  return world.addValidators(() => ({ rules: rulesWith(world.keys, rules) })).start();
}

function assertCaught(world: World, rule: string) {
  assert.throws(() => world.run(10_000), { invariant: 'assertion', message: new RegExp(rule) });
}

const CORRUPTIONS: Record<string, (s: State) => void> = {
  'a COMMIT vote is for the locked block': (s) => {
    s.lockedQc = null;
  },
  'from the step before COMMIT': (s) => {
    s.lockedQc = s.prepareQc;
  },
  'messages are signed in order': (s) => {
    if (s.draft?.step === STEP_COMMIT) s.view.lastSignedPosition = 99;
  },
};

test('a stalled network breaks no assertion', () => assert.equal(stalledAt(STEP_COMMIT).run(10_000), false));

for (const [rule, corrupt] of Object.entries(CORRUPTIONS)) {
  test(`a corrupted core is caught: ${rule}`, () => {
    const world = stalledAt(STEP_COMMIT);
    // A slow signer keeps the PRECOMMIT vote pending while the lock arrives.
    world.nodes[0]!.slownessMs = 200;
    world.intercept = ({ index, state }) => {
      if (index === 0) corrupt(state!);
      return true;
    };
    assertCaught(world, rule);
  });
}

test('a tally that counts a resent message twice is caught', () => {
  const world = stalledAt(STEP_PREPARE, { collect: (ballots, ballot) => [...ballots, ballot] });
  // A repeated NEWROUND does not reach the core, so the votes of one validator arrive twice.
  world.network.filter = (from, _to, { type }) => type !== MESSAGE_VOTE || from.index === 0;
  world.network.conditions.duplication = 1;
  assertCaught(world, 'a validator counts once');
});
