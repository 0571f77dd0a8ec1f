import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  consensusSignBytes,
  decodeQc,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { SignRequest } from '../protocol.ts';
import { checkedDecide } from '../testing/checked-decide.ts';
import { COMPLETE } from './guard.ts';
import { decodeRecord, encodeRecord } from './record.ts';
import { checkRequest } from './request.ts';
import { type SafetyState, UNSIGNED_STATE } from './rules.ts';

const owner = { address: new Uint8Array(20).fill(1), networkId: 'test' };
const binding = { machine: null, inode: 7n };
const encode = (sequence: bigint, state: SafetyState) =>
  encodeRecord({ sequence, owner, binding, guard: COMPLETE, state });
const blocks = [1, 2, 3].map((n) => new Uint8Array(32).fill(n));
const [A, B] = blocks as [Uint8Array, Uint8Array];

function qc(height: bigint, round: number, step: number, blockHash: Uint8Array): Uint8Array {
  const signatures = [{ address: new Uint8Array(20).fill(9), signature: new Uint8Array(64).fill(round + 1) }];
  return encodeQc({ height, round, step, blockHash, signatures });
}

/** A signer without a key or disk: the signature is a digest of the signed bytes, and a crash is a codec round trip. */
class Machine {
  state: SafetyState = UNSIGNED_STATE;
  #sequence = 0n;

  sign(request: SignRequest): string {
    const checked = checkRequest(request);
    const justify = checked.type === MESSAGE_VOTE ? null : checked.justify;
    const bytes = consensusSignBytes({ ...checked, justify, networkId: owner.networkId });
    const decision = checkedDecide(this.state, checked, sha256(bytes));
    if (decision.kind === 'repeat') return toHex(decision.signature);
    const digest = sha256(bytes);
    const signature = new Uint8Array([...digest, ...digest]);
    this.state = decision.next(signature);
    return toHex(signature);
  }

  crash(): void {
    this.#sequence += 1n;
    const read = decodeRecord(encode(this.#sequence, this.state));
    assert.ok(read !== null);
    this.state = read.state;
  }
}

const at = (
  height: bigint,
  round: number,
  step: number,
  type: number,
  rest: Partial<SignRequest> = {},
): SignRequest => ({
  type,
  height,
  round,
  step,
  blockHash: step === STEP_NEWROUND ? null : A,
  justify: null,
  ...rest,
});

test('a leader signs a whole view, proposals and votes interleaved', () => {
  const m = new Machine();
  m.sign(at(1n, 0, STEP_NEWROUND, MESSAGE_PROPOSE));
  m.sign(at(1n, 0, STEP_PREPARE, MESSAGE_PROPOSE));
  m.sign(at(1n, 0, STEP_PREPARE, MESSAGE_VOTE));
  const prepareQc = qc(1n, 0, STEP_PREPARE, A);
  m.sign(at(1n, 0, STEP_PRECOMMIT, MESSAGE_PROPOSE, { justify: prepareQc }));
  m.sign(at(1n, 0, STEP_PRECOMMIT, MESSAGE_VOTE, { justify: prepareQc }));
  assert.deepEqual(m.state.prepareQc, prepareQc);
  const precommitQc = qc(1n, 0, STEP_PRECOMMIT, A);
  m.sign(at(1n, 0, STEP_COMMIT, MESSAGE_PROPOSE, { justify: precommitQc }));
  m.sign(at(1n, 0, STEP_COMMIT, MESSAGE_VOTE, { justify: precommitQc }));
  assert.deepEqual(m.state.lockedQc, precommitQc);
  m.sign(at(1n, 0, STEP_DECIDE, MESSAGE_PROPOSE, { justify: qc(1n, 0, STEP_COMMIT, A) }));
  m.sign(at(2n, 0, STEP_NEWROUND, MESSAGE_PROPOSE, { justify: qc(1n, 0, STEP_COMMIT, A) }));
  assert.equal(m.state.lockedQc, null);
  assert.equal(m.state.prepareQc, null);
});

test('in round 0, a COMMIT vote may follow the prepareQC, which is then the lock too', () => {
  const m = new Machine();
  const justify = qc(1n, 0, STEP_PREPARE, A);
  for (const type of [MESSAGE_PROPOSE, MESSAGE_VOTE]) m.sign(at(1n, 0, STEP_COMMIT, type, { justify }));
  m.crash();
  assert.deepEqual([m.state.prepareQc, m.state.lockedQc], [justify, justify]);
  assert.throws(() => m.sign(at(1n, 1, STEP_PREPARE, MESSAGE_VOTE, { blockHash: B })), { code: 'SIGN_LOCKED' });
});

test('a repeated request returns the stored signature, and a different one is a conflict', () => {
  const m = new Machine();
  const proposal = at(1n, 0, STEP_PREPARE, MESSAGE_PROPOSE);
  const first = m.sign(proposal);
  m.sign(at(1n, 0, STEP_PREPARE, MESSAGE_VOTE));
  m.crash();
  assert.equal(m.sign(proposal), first);
  assert.throws(() => m.sign({ ...proposal, blockHash: B }), { code: 'SIGN_CONFLICT' });
  assert.throws(() => m.sign(at(1n, 0, STEP_PREPARE, MESSAGE_VOTE, { blockHash: B })), { code: 'SIGN_CONFLICT' });
  assert.throws(() => m.sign(at(1n, 0, STEP_NEWROUND, MESSAGE_PROPOSE)), { code: 'SIGN_BEHIND' });
  m.sign(at(1n, 2, STEP_NEWROUND, MESSAGE_PROPOSE));
  assert.throws(() => m.sign(proposal), { code: 'SIGN_BEHIND' });
});

test('a vote is the same regardless of which validators signed its justification', () => {
  const m = new Machine();
  const one = qc(1n, 0, STEP_PREPARE, A);
  const other = encodeQc({
    ...decodeQc(one),
    signatures: [{ address: new Uint8Array(20), signature: new Uint8Array(64) }],
  });
  const vote = at(1n, 0, STEP_PRECOMMIT, MESSAGE_VOTE, { justify: one });
  assert.equal(m.sign(vote), m.sign({ ...vote, justify: other }));
});

test('entering a height requires a commit certificate for the previous one, so the key cannot be moved ahead of the chain', () => {
  const m = new Machine();
  m.sign(at(1n, 0, STEP_NEWROUND, MESSAGE_PROPOSE));
  const enter = (height: bigint, justify: Uint8Array | null) =>
    m.sign(at(height, 0, STEP_NEWROUND, MESSAGE_PROPOSE, { justify }));
  assert.throws(() => enter(2n ** 64n - 1n, null), { code: 'SIGN_INVALID' });
  assert.throws(() => enter(9n, qc(7n, 0, STEP_COMMIT, A)), { code: 'SIGN_INVALID' });
  assert.throws(() => enter(9n, qc(8n, 0, STEP_PREPARE, A)), { code: 'SIGN_INVALID' });
  assert.throws(() => enter(9n, qc(10n, 0, STEP_COMMIT, A)), { code: 'SIGN_INVALID' });
  assert.equal(m.state.height, 1n);
  enter(9n, qc(8n, 3, STEP_COMMIT, A));
  enter(11n, qc(11n, 0, STEP_PREPARE, A));
  m.sign(at(11n, 4, STEP_PREPARE, MESSAGE_VOTE));
});

test('a lock yields only to a newer prepareQC for the block voted on', () => {
  const m = new Machine();
  m.sign(at(1n, 1, STEP_COMMIT, MESSAGE_VOTE, { justify: qc(1n, 1, STEP_PRECOMMIT, A) }));
  const vote = (round: number, blockHash: Uint8Array, justify: Uint8Array | null) =>
    m.sign(at(1n, round, STEP_PREPARE, MESSAGE_VOTE, { blockHash, justify }));
  assert.throws(() => vote(3, B, null), { code: 'SIGN_LOCKED' });
  assert.throws(() => vote(3, B, qc(1n, 1, STEP_PREPARE, B)), { code: 'SIGN_LOCKED' });
  assert.throws(() => vote(3, B, qc(1n, 2, STEP_PREPARE, A)), { code: 'SIGN_LOCKED' });
  assert.throws(() => vote(3, B, qc(1n, 2, STEP_PRECOMMIT, B)), { code: 'SIGN_LOCKED' });
  assert.throws(() => vote(3, B, qc(1n, 7, STEP_PREPARE, B)), { code: 'SIGN_LOCKED' });
  assert.throws(() => vote(3, B, qc(2n, 2, STEP_PREPARE, B)), { code: 'SIGN_LOCKED' });
  vote(3, B, qc(1n, 2, STEP_PREPARE, B));
  vote(4, A, null);
});

test('malformed requests are refused', () => {
  const m = new Machine();
  const bad: SignRequest[] = [
    at(0n, 0, STEP_PREPARE, MESSAGE_VOTE),
    at(2n ** 64n, 0, STEP_PREPARE, MESSAGE_VOTE),
    at(1n, -1, STEP_PREPARE, MESSAGE_VOTE),
    at(1n, 0.5, STEP_PREPARE, MESSAGE_VOTE),
    at(1n, 0, 6, MESSAGE_PROPOSE),
    at(1n, 0, STEP_PREPARE, 3),
    at(1n, 0, STEP_NEWROUND, MESSAGE_VOTE),
    at(1n, 0, STEP_DECIDE, MESSAGE_VOTE, { justify: qc(1n, 0, STEP_COMMIT, A) }),
    at(1n, 0, STEP_NEWROUND, MESSAGE_PROPOSE, { blockHash: A }),
    at(1n, 0, STEP_PREPARE, MESSAGE_VOTE, { blockHash: new Uint8Array(31) }),
    at(1n, 0, STEP_PRECOMMIT, MESSAGE_VOTE),
    at(1n, 0, STEP_PRECOMMIT, MESSAGE_VOTE, { justify: qc(1n, 0, STEP_PREPARE, B) }),
    at(1n, 1, STEP_PRECOMMIT, MESSAGE_VOTE, { justify: qc(1n, 0, STEP_PREPARE, A) }),
    at(1n, 1, STEP_COMMIT, MESSAGE_VOTE, { justify: qc(1n, 1, STEP_PREPARE, A) }),
    at(1n, 1, STEP_COMMIT, MESSAGE_VOTE, { justify: qc(1n, 0, STEP_PREPARE, A) }),
    at(1n, 0, STEP_COMMIT, MESSAGE_VOTE, { justify: qc(1n, 0, STEP_PREPARE, B) }),
    at(1n, 0, STEP_DECIDE, MESSAGE_PROPOSE, { justify: qc(1n, 0, STEP_PREPARE, A) }),
  ];
  for (const request of bad) assert.throws(() => m.sign(request), { code: 'SIGN_INVALID' });
  assert.throws(() => m.sign(at(1n, 0, STEP_PREPARE, MESSAGE_VOTE, { justify: new Uint8Array([255, 255]) })));
  assert.equal(m.state.height, 0n);
});

const anyRequest = fc.record({
  height: fc.bigInt({ min: 1n, max: 2n }),
  round: fc.nat(4),
  step: fc.integer({ min: 1, max: 5 }),
  type: fc.constantFrom(MESSAGE_PROPOSE, MESSAGE_VOTE),
  block: fc.nat(2),
  qcRound: fc.nat(4),
  qcBlock: fc.nat(2),
  right: fc.boolean(),
  crash: fc.boolean(),
});

test('no sequence of requests and crashes causes a double sign or violates the lock', async () => {
  await fc.assert(
    fc.property(fc.array(anyRequest, { maxLength: 60 }), (commands) => {
      const m = new Machine();
      const positions = new Map<string, string>();
      const locks: { height: bigint; round: number; block: number }[] = [];
      for (const c of commands) {
        const { height, round, step, type, block } = c;
        const hash = step === STEP_NEWROUND ? null : blocks[block]!;
        const chained = step >= STEP_PRECOMMIT;
        const justify =
          chained && c.right
            ? qc(height, round, step - 1, blocks[block]!)
            : qc(height, c.qcRound, STEP_PREPARE, blocks[c.qcBlock]!);
        if (c.crash) m.crash();
        let signature: string;
        try {
          signature = m.sign({ type, height, round, step, blockHash: hash, justify });
        } catch (error) {
          assert.match((error as { code: string }).code, /^SIGN_(INVALID|CONFLICT|BEHIND|LOCKED)$/);
          continue;
        }
        const position = `${height}/${round}/${step}/${type}`;
        assert.equal(positions.get(position) ?? signature, signature);
        const repeated = positions.has(position);
        positions.set(position, signature);
        if (type !== MESSAGE_VOTE || repeated) continue;
        if (step === STEP_PREPARE) {
          const lock = locks.filter((l) => l.height === height).at(-1);
          const free = lock === undefined || lock.block === block || (c.qcBlock === block && c.qcRound > lock.round);
          assert.ok(free, 'voted against the lock');
        }
        if (step === STEP_COMMIT) locks.push({ height, round, block });
      }
    }),
    { numRuns: 300 },
  );
});

test('three honest signers and a Byzantine one never decide two blocks at one height, for any requests', async () => {
  // The Byzantine validator leads every round. It offers each honest signer a block and a prepareQC of its choice,
  // reveals the resulting QCs selectively, and votes for everything itself.
  const offer = fc.record({ block: fc.nat(1), pick: fc.nat(8), crash: fc.boolean() });
  const rounds = fc.array(
    fc.record({
      offers: fc.tuple(offer, offer, offer),
      precommit: fc.tuple(fc.boolean(), fc.boolean(), fc.boolean()),
      commit: fc.tuple(fc.boolean(), fc.boolean(), fc.boolean()),
    }),
    { minLength: 3, maxLength: 6 },
  );
  let decided = 0;
  await fc.assert(
    fc.property(rounds, (plan) => {
      const machines = [new Machine(), new Machine(), new Machine()];
      const prepareQcs: { round: number; block: number }[] = [];
      const committed = new Set<number>();
      const vote = (who: number, round: number, step: number, block: number, justify: Uint8Array | null): boolean => {
        try {
          machines[who]!.sign(at(1n, round, step, MESSAGE_VOTE, { blockHash: blocks[block]!, justify }));
          return true;
        } catch (error) {
          assert.match((error as { code: string }).code, /^SIGN_(LOCKED|CONFLICT|BEHIND)$/);
          return false;
        }
      };
      plan.forEach(({ offers, precommit, commit }, round) => {
        const prepared = offers.map(({ block, pick, crash }, who) => {
          if (crash) machines[who]!.crash();
          const fitting = prepareQcs.filter((one) => one.round < round && (pick < 2 || one.block === block));
          const chosen = fitting[pick % (fitting.length + 1)];
          const justify = chosen && qc(1n, chosen.round, STEP_PREPARE, blocks[chosen.block]!);
          return vote(who, round, STEP_PREPARE, block, justify ?? null) ? block : -1;
        });
        for (const block of [0, 1]) {
          // Two honest votes plus the Byzantine one are three of four: a QC.
          if (prepared.filter((b) => b === block).length < 2) continue;
          prepareQcs.push({ round, block });
          const prepareQc = qc(1n, round, STEP_PREPARE, blocks[block]!);
          const precommits = precommit.filter((on, who) => on && vote(who, round, STEP_PRECOMMIT, block, prepareQc));
          if (precommits.length < 2 && round > 0) continue;
          const lock = precommits.length < 2 ? prepareQc : qc(1n, round, STEP_PRECOMMIT, blocks[block]!);
          const commits = commit.filter((on, who) => on && vote(who, round, STEP_COMMIT, block, lock));
          if (commits.length >= 2) committed.add(block);
        }
      });
      decided += committed.size;
      assert.ok(committed.size < 2, 'two blocks decided');
    }),
    { numRuns: 1_000 },
  );
  assert.ok(decided > 0, 'the search never decided anything: it tests nothing');
});

test('a record round-trips, and no other bytes decode as a record', () => {
  const m = new Machine();
  m.sign(at(7n, 3, STEP_COMMIT, MESSAGE_VOTE, { justify: qc(7n, 3, STEP_PRECOMMIT, A) }));
  const bytes = encode(5n, m.state);
  const read = decodeRecord(bytes);
  assert.deepEqual(read, { sequence: 5n, owner, binding, guard: COMPLETE, state: m.state });
  for (let i = 0; i < bytes.length; i++) {
    const damaged = bytes.slice();
    damaged[i] = damaged[i]! ^ 1;
    assert.equal(decodeRecord(damaged), null);
    assert.equal(decodeRecord(bytes.subarray(0, i)), null);
  }
  assert.ok(equalBytes(bytes, encode(5n, m.state)));
  const huge = { ...m.state, prepareQc: new Uint8Array(300_000) };
  assert.throws(() => encode(5n, huge), { code: 'SIGNER_RECORD_TOO_LARGE' });
});

test('the record also stores the location binding and the guard', () => {
  const machine = new Uint8Array(32).fill(3);
  const binding = { machine, inode: 2n ** 63n };
  for (const hold of [null, { reason: 'exported' }, { reason: 'unrecorded', sinceMs: 2n ** 41n }] as const) {
    const guard = { floor: 9n, fresh: true, stale: { height: 2n ** 60n, round: 4 }, hold };
    const bytes = encodeRecord({ sequence: 1n, owner, binding, state: UNSIGNED_STATE, guard });
    // A slot may end with the rest of a longer record.
    const read = decodeRecord(Uint8Array.of(...bytes, 1, 1));
    assert.deepEqual([read?.binding, read?.guard], [binding, guard]);
  }
});
