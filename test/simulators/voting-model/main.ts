/** Checks the variants of voting.pml, and compares its signer with the real one. See docs/internals/voting-model.md. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { signerTransitions } from './signer-transitions.ts';
import { search } from './spin.ts';
import { modelTransitions } from './transitions.ts';

type Variant = readonly [name: string, ...flags: string[]];

const SAFE: readonly Variant[] = [['three phases never fork'], ['two phases in round 0 never fork', 'TWO_PHASES']];

/** The forks break the rules S2, V4 and S4 of docs/protocol/consensus.md. With FIND_…, the goal is a decision. */
const REACHABLE: readonly Variant[] = [
  ['three phases fork if an old prepareQC releases a lock', 'UNLOCK_BY_OLD_QC'],
  ['two phases fork if an old prepareQC releases a lock', 'TWO_PHASES', 'UNLOCK_BY_OLD_QC'],
  ['two phases fork if the prepareQC of round 0 does not lock', 'TWO_PHASES', 'LOCK_ON_PRECOMMIT_QC_ONLY'],
  ['a crash forks if a signature is released before the sync', 'TWO_PHASES', 'RELEASE_BEFORE_SYNC'],
  ['a crash forks if the record lacks the lock', 'TWO_PHASES', 'LOCK_NOT_RECORDED'],
  ['three phases decide in round 0', 'FIND_FIRST_ROUND_DECISION'],
  ['two phases decide without a PRECOMMIT vote', 'TWO_PHASES', 'FIND_TWO_PHASE_DECISION'],
  // Every run of three phases is also a run with TWO_PHASES.
  ['the last round decides after a lock is released', 'FIND_DECISION_AFTER_UNLOCK'],
];

const LISTED_DIFFERENCES = 10;

function missingFrom(others: ReadonlySet<string>, transitions: ReadonlySet<string>): string[] {
  return [...transitions.difference(others)].slice(0, LISTED_DIFFERENCES);
}

test("the signer's core and the model", async (t) => {
  const signer = signerTransitions();

  await t.test('have the same transitions', async () => {
    const model = await modelTransitions(['TWO_PHASES']);
    assert.deepEqual(
      { onlySigner: missingFrom(model, signer), onlyModel: missingFrom(signer, model) },
      { onlySigner: [], onlyModel: [] },
    );
    t.diagnostic(`${model.size} transitions`);
  });

  await t.test('differ if an old prepareQC releases a lock in the model', async () => {
    const broken = await modelTransitions(['TWO_PHASES', 'UNLOCK_BY_OLD_QC']);
    assert.notDeepEqual(missingFrom(signer, broken), []);
  });
});

for (const [name, ...flags] of SAFE) {
  test(name, async (t) => {
    const { states, trace } = await search(flags);
    assert.ok(trace === null, `Two blocks are decided:\n${trace}`);
    t.diagnostic(`${states} states`);
  });
}

for (const [name, ...flags] of REACHABLE) {
  test(name, async () => {
    const { states, trace } = await search(flags);
    assert.ok(trace !== null, `None of ${states} states is the goal`);
  });
}
