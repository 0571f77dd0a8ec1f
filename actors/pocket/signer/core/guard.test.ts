import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MESSAGE_PROPOSE, MESSAGE_VOTE, STEP_COMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import {
  acceptAtHeight,
  acceptUnsignedFrom,
  COMPLETE,
  checkGuard,
  FRESH,
  type Guard,
  initializeFloor,
  isUnknown,
  markStale,
  mergeGuards,
  type ObservedMessage,
  releaseOnJoining,
} from './guard.ts';
import { type SafetyState, UNSIGNED_STATE } from './rules.ts';

const digest = (n: number) => new Uint8Array(32).fill(n);
const shown = (height: bigint, round = 0, step = STEP_COMMIT, of = 1): ObservedMessage => ({
  type: MESSAGE_VOTE,
  height,
  round,
  step,
  digest: digest(of),
});
/** A record that ends with a vote at COMMIT. */
const at = (height: bigint, round = 0): SafetyState => ({
  ...UNSIGNED_STATE,
  height,
  round,
  step: STEP_COMMIT,
  signed: [{ type: MESSAGE_VOTE, step: STEP_COMMIT, digest: digest(1), signature: new Uint8Array(64) }],
});

test('a vote by this key beyond the end of the safety record is unknown; votes that the record covers are not', () => {
  assert.equal(isUnknown(COMPLETE, at(5n, 2), shown(5n, 2)), false);
  assert.equal(isUnknown(COMPLETE, at(5n, 2), shown(5n, 1)), false);
  assert.equal(isUnknown(COMPLETE, at(5n, 2), shown(4n, 9)), false);
  assert.equal(isUnknown(COMPLETE, at(5n, 2), shown(5n, 3)), true);
  assert.equal(isUnknown(COMPLETE, at(5n, 2), shown(6n)), true);
  assert.equal(isUnknown(COMPLETE, UNSIGNED_STATE, shown(1n)), true);
});

test('in the last view, every vote must be in the record and match it', () => {
  assert.equal(isUnknown(COMPLETE, at(5n), shown(5n, 0, STEP_COMMIT, 2)), true);
  assert.equal(isUnknown(COMPLETE, at(5n), shown(5n, 0, STEP_PREPARE)), true);
  const proposed = { type: MESSAGE_PROPOSE, step: STEP_COMMIT, digest: digest(1), signature: new Uint8Array(64) };
  assert.equal(isUnknown(COMPLETE, { ...at(5n), signed: [proposed] }, shown(5n)), true);
});

test('a stale record blocks signing until an operator accepts it, and then allows it only above the observed vote', () => {
  const stale = markStale(markStale(markStale(COMPLETE, shown(9n, 1)), shown(12n)), shown(11n, 7));
  assert.deepEqual(stale.stale, { height: 12n, round: 0 });
  assert.throws(() => checkGuard(stale, at(5n), 100n), { code: 'SIGNER_RECORD_STALE' });
  const after = acceptAtHeight(stale, 0n);
  // The height after the observed one may be in progress, with votes by this key that have not been seen yet.
  assert.throws(() => checkGuard(after, at(5n), 13n), { code: 'SIGN_BELOW_FLOOR' });
  checkGuard(after, at(5n), 14n);
  assert.equal(isUnknown(after, at(5n), shown(13n)), false);
  assert.equal(isUnknown(after, at(5n), shown(14n)), true);
  assert.equal(acceptAtHeight(stale, 50n).floor, 51n);
  assert.equal(acceptAtHeight(COMPLETE, 0n).floor, 0n);
  assert.equal(acceptAtHeight({ ...COMPLETE, floor: 60n }, 50n).floor, 60n);
  assert.equal(acceptAtHeight(FRESH, 50n).fresh, false);
  assert.deepEqual(acceptAtHeight(FRESH, 0n), FRESH, 'that it is the only signer does not tell what it has signed');
});

test("an operator's assertion that nothing was signed from a height on allows signing there, unless a vote was seen there", () => {
  const stale = markStale(initializeFloor(FRESH, UNSIGNED_STATE, 40n), shown(42n));
  assert.throws(() => acceptUnsignedFrom(stale, UNSIGNED_STATE, 42n), { code: 'SIGNER_RISK' });
  assert.throws(() => acceptUnsignedFrom(COMPLETE, at(43n), 43n), { code: 'SIGNER_RISK' });
  const guard = acceptUnsignedFrom(stale, UNSIGNED_STATE, 43n);
  checkGuard(guard, UNSIGNED_STATE, 43n);
  assert.throws(() => checkGuard(guard, UNSIGNED_STATE, 42n), { code: 'SIGN_BELOW_FLOOR' });
  assert.equal(isUnknown(guard, UNSIGNED_STATE, shown(42n)), false);
  assert.equal(isUnknown(guard, UNSIGNED_STATE, shown(43n)), true, 'the word is not taken against what is seen');
  assert.deepEqual(initializeFloor(guard, UNSIGNED_STATE, 42n), guard);
});

test('a fresh record on a running chain skips the observed height and the next', () => {
  const guard = initializeFloor(FRESH, UNSIGNED_STATE, 40n);
  assert.throws(() => checkGuard(guard, UNSIGNED_STATE, 41n), { code: 'SIGN_BELOW_FLOOR' });
  checkGuard(guard, UNSIGNED_STATE, 42n);
  // Only the first one counts. Otherwise the signer would trail the chain forever.
  assert.equal(initializeFloor(guard, UNSIGNED_STATE, 41n), guard);
});

test('a validator that participates from the first block skips no height', () => {
  checkGuard(FRESH, UNSIGNED_STATE, 1n);
  const guard = initializeFloor(FRESH, at(1n), 1n);
  assert.equal(guard.fresh, false);
  checkGuard(guard, at(1n), 2n);
});

test('the stricter of two guards refuses what either refuses', async () => {
  const guards = fc.record({
    floor: fc.bigInt({ min: 0n, max: 5n }),
    fresh: fc.boolean(),
    hold: fc.constantFrom(null, null, { reason: 'exported' } as const),
    stale: fc.option(
      fc.record({ height: fc.bigInt({ min: 1n, max: 5n }), round: fc.nat(2) }, { noNullPrototype: true }),
    ),
  });
  const refusal = (guard: Guard, height: bigint): boolean => {
    try {
      checkGuard(guard, UNSIGNED_STATE, height);
      return false;
    } catch {
      return true;
    }
  };
  await fc.assert(
    fc.property(guards, guards, fc.bigInt({ min: 1n, max: 6n }), (a, b, height) => {
      assert.equal(refusal(mergeGuards(a, b), height), refusal(a, height) || refusal(b, height));
      assert.deepEqual(mergeGuards(a, b), mergeGuards(b, a));
    }),
  );
});

test('a held record signs nothing, and only an unrecorded key is released by a later stake', () => {
  const exported = { ...FRESH, hold: { reason: 'exported' } } as const;
  const unrecorded = { ...FRESH, hold: { reason: 'unrecorded', sinceMs: 1_000n } } as const;
  const joinAt = (timestamp_ms: bigint) => ({ height: 40n, timestamp_ms });
  const stillExported = releaseOnJoining(exported, joinAt(1_001n));
  assert.throws(() => checkGuard(stillExported, UNSIGNED_STATE, 41n), { code: 'SIGNER_RECORD_EXPORTED' });
  const stakedEarlier = releaseOnJoining(unrecorded, joinAt(1_000n));
  assert.throws(() => checkGuard(stakedEarlier, UNSIGNED_STATE, 41n), { code: 'SIGNER_RECORD_INCOMPLETE' });
  const stakedLater = releaseOnJoining(unrecorded, joinAt(1_001n));
  assert.throws(() => checkGuard(stakedLater, UNSIGNED_STATE, 40n), { code: 'SIGN_BELOW_FLOOR' });
  checkGuard(stakedLater, UNSIGNED_STATE, 41n);
});
