import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { block, entered, Harness, next, other, prepare, replica, set } from '../../testing/four-validators.ts';
import type { Rules } from '../rules.ts';
import type { Settings, State } from '../state.ts';
import { applyProof, canLeadLater, isProofValid } from './election.ts';
import { buildLeaderTables } from './leader-tables.ts';

/** The fake proof is the VRF output. This one selects its author, and an empty one is invalid. */
const WINNING = new Uint8Array(64).fill(0xf0);
const INVALID = new Uint8Array();
const candidate = { ...entered(other!), proof: WINNING };

function stateWith(election: Settings['election'], ...messages: ConsensusMessage[]): State {
  const node = new Harness(replica!);
  node.take(...messages);
  const { state } = node;
  const draw: Rules['draw'] = (_validator, _input, proof) => (proof.length > 0 ? proof : null);
  return { ...state, settings: { ...state.settings, election }, rules: { ...state.rules, draw } };
}

function isElected(s: State, proof = WINNING): boolean {
  applyProof(s, { ...candidate, proof });
  return equalBytes(s.view.leader.address, candidate.address);
}

test('a proof counts only if it is valid, and only with sortition', () => {
  for (const [election, proof, counts] of [
    ['sortition', WINNING, true],
    ['sortition', INVALID, false],
    ['round_robin', WINNING, false],
  ] as const) {
    const s = stateWith(election);
    assert.deepEqual([isProofValid(s, { ...candidate, proof }), isElected(s, proof)], [counts, counts], election);
  }
});

test('a candidate does not lead if it is absent, has drawn before, or comes after a proposal', () => {
  const absent = stateWith('sortition');
  absent.leaders = buildLeaderTables({ ...absent.tip, missedBlocks: [0, 0, 0, 100] }, set);
  const drawn = stateWith('sortition');
  drawn.view.drawn.set(toHex(candidate.address), null);
  const late = stateWith('sortition', prepare(block()));
  assert.deepEqual(
    [absent, drawn, late].map((s) => isElected(s)),
    [false, false, false],
  );
});

test('with sortition, nobody is known to lead a later view', () => {
  assert.ok(canLeadLater(stateWith('round_robin'), entered(next, 1)));
  for (const { address } of set.list) assert.ok(!canLeadLater(stateWith('sortition'), entered(address, 1)));
});
