import assert from 'node:assert/strict';
import { COMPLETE } from '#actors/pocket/signer/core/guard.ts';
import { decodeRecord, encodeRecord } from '#actors/pocket/signer/core/record.ts';
import { checkRequest } from '#actors/pocket/signer/core/request.ts';
import { type Decision, decide, type SafetyState, UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { consensusSignBytes, decodeQc, encodeQc, MESSAGE_VOTE } from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { hasCode } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { formatTransition, type ModelState, VOTES, type Vote } from './transitions.ts';

/** Not the first, so that there are QCs of an earlier height. */
const HEIGHT = 2n;
const OWNER = { address: new Uint8Array(20), networkId: 'model' };
const REFUSALS = ['SIGN_INVALID', 'SIGN_CONFLICT', 'SIGN_BEHIND', 'SIGN_LOCKED'];

/** The core verifies no signature, so any bytes will do. */
const SIGNATURE = new Uint8Array(64);

const hashOf = (block: number): Uint8Array => new Uint8Array(32).fill(block);

function qcOf({ round, step, block }: Vote, height: bigint): Uint8Array {
  const signatures = [{ address: OWNER.address, signature: SIGNATURE }];
  return encodeQc({ height, round, step, blockHash: hashOf(block), signatures });
}

/** Each QC that a request can carry, and what it is in the model. One of another height must count as none. */
const JUSTIFICATIONS = [
  { qc: null, justify: null },
  ...VOTES.map((qc) => ({ qc, justify: qcOf(qc, HEIGHT) })),
  ...VOTES.map((qc) => ({ qc: null, justify: qcOf(qc, HEIGHT - 1n) })),
];

const REQUESTS = VOTES.flatMap((vote) => {
  const message = {
    type: MESSAGE_VOTE,
    height: HEIGHT,
    round: vote.round,
    step: vote.step,
    blockHash: hashOf(vote.block),
  };
  const digest = sha256(consensusSignBytes({ ...message, justify: null, networkId: OWNER.networkId }));
  return JUSTIFICATIONS.map(({ qc, justify }) => ({
    vote,
    qc,
    digest,
    checked: checkRequest({ ...message, justify }),
  }));
});

/**
 * Every transition of the signer's core, found by making each request in each state that it can reach. It restarts
 * from its encoded record after every vote.
 */
export function signerTransitions(): Set<string> {
  const transitions = new Set<string>();
  const first = { ...UNSIGNED_STATE, height: HEIGHT };
  // By the bytes of their records. The loop also visits those that it adds.
  const states = new Map<string, SafetyState>([[toHex(recordOf(first)), first]]);
  for (const state of states.values()) {
    const before = toModelState(state);
    for (const request of REQUESTS) {
      const { qc, vote } = request;
      const decision = tryDecide(state, request);
      if (decision?.kind === 'sign') {
        const bytes = recordOf(decision.next(SIGNATURE));
        const after = decodeRecord(bytes)!.state;
        states.set(toHex(bytes), after);
        transitions.add(formatTransition({ before, qc, vote, record: toModelState(after) }));
      } else if (decision?.kind === 'repeat') {
        // The model keeps every released vote, so it has no need to repeat the earlier ones of a round.
        if (vote === before.last) transitions.add(formatTransition({ before, qc, vote, record: before }));
        else
          assert.ok(
            state.signed.some(({ digest }) => equalBytes(digest, request.digest)),
            'it repeats an unsigned vote',
          );
      }
    }
  }
  return transitions;
}

/** @returns null if a rule refuses the request */
function tryDecide(state: SafetyState, { checked, digest }: (typeof REQUESTS)[number]): Decision | null {
  try {
    return decide(state, checked, digest);
  } catch (error) {
    if (REFUSALS.some((code) => hasCode(error, code))) return null;
    throw error;
  }
}

function recordOf(state: SafetyState): Uint8Array {
  return encodeRecord({ sequence: 1n, owner: OWNER, binding: { machine: null, inode: 1n }, guard: COMPLETE, state });
}

function toModelState({ signed, lockedQc }: SafetyState): ModelState {
  const last = signed.at(-1);
  const lock = lockedQc && decodeQc(lockedQc);
  return {
    last: last ? REQUESTS.find(({ digest }) => equalBytes(digest, last.digest))!.vote : null,
    lock: lock && { round: lock.round, block: lock.blockHash[0]! },
  };
}
