import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  consensusSignBytes,
  decodeQc,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
} from '#chain/consensus/consensus.ts';
import { hasCode } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { SignRequest } from '../protocol.ts';
import { COMPLETE } from './guard.ts';
import { formatExport, parseExport } from './interchange.ts';
import { mergeRecords } from './merge.ts';
import { checkRequest } from './request.ts';
import { decide, type SafetyState, UNSIGNED_STATE } from './rules.ts';

const owner = { address: new Uint8Array(20).fill(1), networkId: 'test' };
const blocks = [1, 2].map((n) => new Uint8Array(32).fill(n));

interface Step {
  height: bigint;
  round: number;
  step: number;
  type: number;
  block: number;
}

/** The commit QC of a height, or null for genesis. */
function decided(height: bigint): Uint8Array | null {
  const signatures = [{ address: new Uint8Array(20).fill(9), signature: new Uint8Array(64) }];
  return height === 0n ? null : encodeQc({ height, round: 0, step: STEP_COMMIT, blockHash: blocks[0]!, signatures });
}

function request({ height, round, step, type, block }: Step): SignRequest {
  const blockHash = step === STEP_NEWROUND ? null : blocks[block]!;
  const signatures = [{ address: new Uint8Array(20).fill(9), signature: new Uint8Array(64).fill(round + 1) }];
  const own = () => encodeQc({ height, round, step: step - 1, blockHash: blocks[block]!, signatures });
  const justify = step >= STEP_PRECOMMIT ? own() : decided(height - 1n);
  return { type, height, round, step, blockHash, justify };
}

function decideOn(state: SafetyState, step: Step): { kind: 'repeat' | 'sign' | 'refused'; next: SafetyState } {
  const checked = checkRequest(request(step));
  const justify = checked.type === MESSAGE_VOTE ? null : checked.justify;
  const digest = sha256(consensusSignBytes({ ...checked, justify, networkId: owner.networkId }));
  try {
    const made = decide(state, checked, digest);
    const next = made.kind === 'repeat' ? state : made.next(new Uint8Array([...digest, ...digest]));
    return { kind: made.kind, next };
  } catch {
    return { kind: 'refused', next: state };
  }
}

function stateAfter(steps: readonly Step[]): SafetyState {
  return steps.reduce((state, step) => decideOn(state, step).next, UNSIGNED_STATE);
}

const anyStep = fc
  .record({
    height: fc.bigInt({ min: 1n, max: 3n }),
    round: fc.nat(3),
    step: fc.integer({ min: 1, max: 4 }),
    type: fc.constantFrom(MESSAGE_PROPOSE, MESSAGE_VOTE),
    block: fc.nat(1),
  })
  .filter(({ step, type }) => type === MESSAGE_PROPOSE || step !== STEP_NEWROUND);
const anyHistory = fc.array(anyStep, { maxLength: 12 }).map(stateAfter);

test('a merge of two records signs nothing new that either refuses, and lowers nothing', async () => {
  let compared = 0;
  await fc.assert(
    fc.property(anyHistory, anyHistory, anyStep, (a, b, step) => {
      let merged: SafetyState;
      try {
        merged = mergeRecords({ state: a, guard: COMPLETE }, { state: b, guard: COMPLETE }).state;
      } catch (error) {
        assert.ok(hasCode(error, 'SIGNER_RECORDS_CONTRADICT'));
        return;
      }
      for (const one of [a, b]) {
        assert.ok(merged.height > one.height || (merged.height === one.height && merged.round >= one.round));
        if (one.height < merged.height || one.lockedQc === null) continue;
        assert.ok(merged.lockedQc !== null && decodeQc(merged.lockedQc).round >= decodeQc(one.lockedQc).round);
      }
      // A newer record may have released the older one's lock, but its position never moves back.
      const kindOf = (state: SafetyState) => decideOn({ ...state, lockedQc: null }, step).kind;
      const kinds = [kindOf(a), kindOf(b)];
      const together = kindOf(merged);
      if (together === 'sign') assert.deepEqual(kinds, ['sign', 'sign']);
      if (together === 'repeat') assert.ok(kinds.includes('repeat'));
      compared++;
    }),
    { numRuns: 2_000 },
  );
  assert.ok(compared > 500, 'hardly any two records could be merged: this tests nothing');
});

test('an export round-trips; anything else is rejected with an error code', async () => {
  await fc.assert(
    fc.property(anyHistory, fc.bigInt({ min: 0n, max: 2n ** 60n }), fc.boolean(), (state, floor, is) => {
      const guard = { floor, fresh: is, stale: is ? { height: floor + 1n, round: 3 } : null, hold: null };
      assert.deepEqual(parseExport(formatExport({ owner, state, guard }), 'file'), { owner, state, guard });
    }),
  );
  const text = formatExport({
    owner,
    state: stateAfter([{ height: 1n, round: 0, step: 2, type: MESSAGE_VOTE, block: 0 }]),
    guard: COMPLETE,
  });
  const good = JSON.parse(text);
  const bad = [
    '',
    '{',
    'null',
    JSON.stringify({ ...good, version: 2 }),
    JSON.stringify({ ...good, height: 1 }),
    JSON.stringify({ ...good, height: '-1' }),
    JSON.stringify({ ...good, seed: '00' }),
    JSON.stringify({ ...good, locked_qc: 'ff' }),
    JSON.stringify({ ...good, signed: [...good.signed, ...good.signed] }),
    JSON.stringify({ ...good, address: '' }),
  ];
  for (const one of bad) assert.throws(() => parseExport(one, 'file'), { code: 'SIGNER_EXPORT_INVALID' }, one);
});
