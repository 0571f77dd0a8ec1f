import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { actorMessageOf, doubleSign } from '#actors/pocket/utility/testing/chain.ts';
import { genesisText, NETWORK, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { checkpointDigest, checkpointSignBytes, type VoteContent } from '#chain/ibc/checkpoint-vote.ts';
import { testVote } from '#chain/ibc/testing/checkpoints.ts';
import { falseCheckpointTransaction } from '#chain/transactions/transaction.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { getFalseVote, type PreparedTransaction, prepareTransaction } from '../prepared-transaction.ts';
import { checkpointKeys } from './record.ts';

const STAKE = 15_000_000_000n;
const UNSTAKING = 100n;
const [alice, bob, carol, outsider] = testKeys(1, 2, 3, 4);

function trueContent(height: bigint): VoteContent {
  const headerHash = sha256(new TextEncoder().encode(String(height)));
  return { height, round: 0, headerHash, partCount: 1, partsHash: headerHash, seconds: height, nanos: 0 };
}

/** The ledger with the record, which is read as a node reads it. */
class RecordingChain {
  readonly chain: MessageChain;
  readonly values = new Map<string, Uint8Array>();

  constructor(features = ['ibc'], version = 2) {
    const params = { validator_unstaking_blocks: String(UNSTAKING), validator_minimum_stake: '1' };
    const rest = { protocol_version: version, max_block_bytes: 2_000_000, features, params };
    this.chain = new MessageChain(genesisText([alice, bob, carol], [[bob, STAKE]], rest));
  }

  /** Evidence against bob, unless another key is given. By default it differs from the truth in the header hash. */
  evidence(height: bigint, change: Partial<VoteContent> = { headerHash: new Uint8Array(32) }, key = bob) {
    const vote = testVote(key, { ...trueContent(height), ...change }, NETWORK);
    return prepareTransaction(falseCheckpointTransaction(vote, NETWORK, this.chain.height + 5n));
  }

  next(...transactions: PreparedTransaction[]): void {
    const { chain, values } = this;
    const digest = checkpointDigest(checkpointSignBytes(NETWORK, trueContent(chain.height)));
    const keys = checkpointKeys(
      chain.height,
      transactions.flatMap((one) => getFalseVote(one) ?? []),
    );
    const entries = keys.flatMap((key) => (values.has(key.key) ? [{ ...key, value: values.get(key.key)! }] : []));
    const checkpoints = chain.rules.ibc === null ? undefined : { parent: { height: chain.height, digest }, entries };
    chain.view = { ...chain.view, checkpoints };
    for (const { key, value } of chain.execute({ transactions }).result.changes.ibc ?? []) {
      if (value === null) values.delete(key);
      else values.set(key, value);
    }
    assert.ok(chain.next({ transactions }).every(({ code }) => code === 0));
  }

  advanceTo(height: bigint): this {
    while (this.chain.height < height) this.next();
    return this;
  }

  refuse(code: string, ...transactions: PreparedTransaction[]): void {
    assert.throws(() => this.next(...transactions), { code });
  }

  setFeature(value: 'on' | 'off'): void {
    this.chain.params = new Map([...this.chain.params, ['feature.ibc', value]]);
  }

  get stake(): bigint {
    return this.chain.validator(bob).stakedAmount;
  }
}

const slashed = (times: number): bigint =>
  times === 0 ? STAKE : slashed(times - 1) - (slashed(times - 1) * 5n) / 100n;

describe('evidence of a false checkpoint', () => {
  it('is slashed like a double sign, whichever signed field differs', () => {
    const reference = new RecordingChain().advanceTo(3n);
    reference.next(prepareTransaction(doubleSign(bob, 3n, 8n)));
    assert.equal(reference.stake, slashed(1));
    const hash = new Uint8Array(32);
    const changes = [{ headerHash: hash }, { round: 1 }, { round: -1 }, { partCount: 0 }, { partsHash: hash }];
    for (const change of [...changes, { partsHash: new Uint8Array() }, { seconds: -1n }, { nanos: 1 }]) {
      const ledger = new RecordingChain().advanceTo(3n);
      ledger.next(ledger.evidence(3n, change));
      assert.deepEqual(ledger.chain.validator(bob), reference.chain.validator(bob));
      assert.equal(ledger.chain.supply, reference.chain.supply);
    }
  });

  it('never slashes a true vote, at any age', () => {
    const ledger = new RecordingChain().advanceTo(130n);
    for (let height = 1n; height <= 130n; height++) {
      ledger.refuse(height + UNSTAKING < 131n ? 'EVIDENCE_EXPIRED' : 'EVIDENCE_NOT_FALSE', ledger.evidence(height, {}));
    }
  });

  it('stays valid for the whole unstaking period, also against a validator that is unstaking', () => {
    const ledger = new RecordingChain().advanceTo(63n);
    ledger.next(ledger.chain.sign(actorMessageOf('Unstake', bob), bob));
    ledger.advanceTo(62n + UNSTAKING);
    ledger.refuse('EVIDENCE_EXPIRED', ledger.evidence(62n));
    ledger.next(ledger.evidence(63n));
    assert.equal(ledger.stake, slashed(1));
  });

  it('for a future height is slashed once, also after that height has passed, and excuses no later offence', () => {
    const ledger = new RecordingChain().advanceTo(3n);
    ledger.refuse('EVIDENCE_PUNISHED', ledger.evidence(6n), ledger.evidence(6n, { round: 1 }));
    ledger.next(ledger.evidence(6n));
    assert.equal(ledger.chain.validator(bob).punishedHeight, 4n);
    ledger.refuse('EVIDENCE_PUNISHED', ledger.evidence(6n, { round: 1 }));
    ledger.next(ledger.evidence(2n ** 63n - 1n));
    ledger.advanceTo(8n).refuse('EVIDENCE_PUNISHED', ledger.evidence(6n));
    ledger.refuse('EVIDENCE_PUNISHED', ledger.evidence(2n ** 63n - 1n));
    ledger.next(prepareTransaction(doubleSign(bob, 7n, 8n)));
    ledger.next(ledger.evidence(8n));
    assert.equal(ledger.stake, slashed(4));
  });

  it("for the block's own height is false by itself", () => {
    const ledger = new RecordingChain().advanceTo(3n);
    ledger.next(ledger.evidence(4n, {}));
    assert.equal(ledger.stake, slashed(1));
  });

  it('needs a staked offender, and a last valid height within the transaction window', () => {
    const ledger = new RecordingChain().advanceTo(3n);
    ledger.refuse('EVIDENCE_OFFENDER_UNKNOWN', ledger.evidence(2n, { round: 1 }, outsider));
    const vote = getFalseVote(ledger.evidence(2n))!;
    ledger.refuse('TX_TOO_FAR', prepareTransaction(falseCheckpointTransaction(vote, NETWORK, 1_000n)));
    ledger.refuse('TX_WRONG_NETWORK', prepareTransaction(falseCheckpointTransaction(vote, 'other', 5n)));
    assert.throws(() => falseCheckpointTransaction({ ...vote, height: 0n }, NETWORK, 5n), {
      code: 'TX_EVIDENCE_INVALID',
    });
  });

  it('needs the feature, in the block and at the signed height', () => {
    const off = new RecordingChain([]).advanceTo(3n);
    off.refuse('TX_UNKNOWN_MESSAGE', off.evidence(2n));
    assert.equal(off.values.size, 0);
    const ledger = new RecordingChain().advanceTo(5n);
    ledger.setFeature('off');
    ledger.advanceTo(10n).setFeature('on');
    ledger.advanceTo(12n).refuse('EVIDENCE_EXPIRED', ledger.evidence(7n, {}));
    ledger.refuse('EVIDENCE_NOT_FALSE', ledger.evidence(4n, {}));
    ledger.next(ledger.evidence(4n));
  });
});

it('the record holds no more than the unstaking period', () => {
  const { values } = new RecordingChain().advanceTo(300n);
  assert.deepEqual([...values.keys()].sort(), ['checkpoints/digests/3', 'checkpoints/digests/4', 'checkpoints/oldest']);
});

it('from version 4 on, an abandoned branch costs one slash, even if it is longer than the chain', () => {
  for (const isUnstaking of [false, true]) {
    const recording = new RecordingChain(['ibc'], 4).advanceTo(5n);
    const { chain } = recording;

    if (isUnstaking) recording.next(chain.signed(actorMessageOf('Unstake', bob)));
    recording.next(recording.evidence(2n));
    for (const height of [3n, chain.height, 1_000n]) {
      recording.next();
      recording.refuse('EVIDENCE_PUNISHED', recording.evidence(height));
    }
    assert.equal(recording.stake, slashed(1));
    if (isUnstaking) continue;
    recording.advanceTo(12n).next(chain.signed(actorMessageOf('Unpause', bob)));
    recording.refuse('EVIDENCE_PUNISHED', recording.evidence(4n));
    recording.next(recording.evidence(12n));
    assert.equal(recording.stake, slashed(2), 'a new offence is slashed again');
  }
});
