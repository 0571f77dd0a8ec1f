import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actorMessageOf, relayStakeOf } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  SHORT_SESSIONS,
  sendOf,
  stakedEntry,
  type TestKey,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { blockLimits, TestMempool } from '#actors/pocket/utility/testing/mempool.ts';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { MessageChain, Version2Chain } from '#actors/pocket/utility/testing/service-chain.ts';
import {
  APP,
  FISHERMAN,
  GOVERNOR,
  OWNER,
  reportOn,
  SERVICERS,
  STAKE,
  serviceGenesis,
} from '#actors/pocket/utility/testing/service-network.ts';
import { ACTOR_FISHERMAN, ACTOR_GATEWAY, ACTOR_SERVICER } from '#chain/state/actor.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { reportCardsJson } from '#chain/state/record-json.ts';
import { buildReport, buildReportProof } from '#chain/transactions/report-proof.ts';

const FREE = Object.fromEntries(
  ['claim', 'proof', 'report', 'report_proof'].map((name) => [`message_${name}_fee`, '0']),
);
const TEN = Array.from({ length: 10 }, () => 100n);
/** The servicer's share of a claim of TEN. */
const FULL_PAY = 33_180n;

function proofOf(chain: Version2Chain, { message, samples }: ReturnType<typeof reportOn>) {
  return buildReportProof(message, samples, chain.proofSeed(message.sessionHeight), FISHERMAN.address);
}

function cardOf(chain: Version2Chain, { hex }: TestKey) {
  const cards = chain.source.state.records.card.get(hex);
  return cards && reportCardsJson(cards).cards[0];
}

/** Runs one session until it is settled, and returns what each servicer earned. @param correct of ten, by servicer */
function runSession(chain: Version2Chain, correct: readonly number[]): bigint[] {
  const start = chain.to(((chain.height + 9n) / 10n) * 10n).height;
  const before = SERVICERS.map((key) => chain.balance(key));
  const served = SERVICERS.map((key) => chain.served(key, TEN));
  const reports = served.map((one, i) => reportOn(one, correct[i]!));
  chain
    .to(start + 10n)
    .do(...served.map((one, i) => claimOf(one, SERVICERS[i]!)), ...reports.map(({ message }) => message));
  const proofs = served.map((one, i) => one.prove(chain.proofSeed(start), SERVICERS[i]!));
  chain.to(start + 16n).do(...proofs, ...reports.map((one) => proofOf(chain, one)));
  chain.to(start + 21n);
  return SERVICERS.map((key, i) => chain.balance(key) - before[i]!);
}

test("the card and the pay of the one servicer that answers wrongly fall, and the others' do not", () => {
  const chain = new Version2Chain(FREE);
  const supply = chain.supply;
  assert.deepEqual(runSession(chain, [10, 6, 10]), [FULL_PAY, (FULL_PAY * 6n) / 10n, FULL_PAY]);
  assert.deepEqual(runSession(chain, [10, 0, 9]), [FULL_PAY, 0n, FULL_PAY], 'below 50 % earns nothing, from 95 % all');
  assert.deepEqual(
    SERVICERS.map((key) => cardOf(chain, key)?.score_ppm),
    [1_000_000, 300_000, 950_000],
  );
  assert.equal(supply - chain.supply, FULL_PAY + (FULL_PAY * 4n) / 10n, 'the difference is burned');
  assert.equal(chain.balance(FISHERMAN), 10n * STAKE + 6n * 10n * 10_000n, 'the fisherman is paid whatever the score');
});

test('a report without a valid proof is fined, earns nothing and changes no card', () => {
  const chain = new Version2Chain(FREE);
  const [honest, forged, own] = [APP, OWNER, FISHERMAN].map((signer, i) =>
    reportOn(chain.served(SERVICERS[i]!, TEN, signer), 0),
  );
  const supply = chain.supply;
  chain.to(10n).do(honest!.message, forged!.message, own!.message);
  assert.throws(() => chain.check(proofOf(chain, own!)), { code: 'WINDOW_CLOSED' });
  const proof = proofOf(chain.to(16n), honest!);
  const other = honest!.samples.find(({ record }) => record !== proof.record)!.record!;
  for (const [message, text] of [
    [proofOf(chain, forged!), /neither the application nor/],
    [{ ...proof, record: other }, /not the selected sample/],
    [{ ...proof, path: proof.path.slice(1) }, /not the selected sample/],
    [{ ...proof, path: proof.path.map((digest) => digest.subarray(1)) }, /not the selected sample/],
  ] as const) {
    assert.throws(() => chain.check(message), { code: 'PROOF_INVALID', message: text });
  }
  assert.deepEqual(chain.do(proofOf(chain, own!)), [0], 'a fisherman may sign its samples itself');
  assert.throws(() => chain.check(proofOf(chain, own!)), { code: 'PROOF_NOT_NEEDED' });
  chain.to(21n);
  const fines = 2n * 16n * 100_000n;
  assert.deepEqual(
    [chain.actor(ACTOR_FISHERMAN, FISHERMAN)!.stakedAmount, chain.supply],
    [STAKE - fines, supply - fines],
  );
  assert.equal(chain.balance(FISHERMAN), 10n * STAKE + 100_000n);
  assert.deepEqual(
    SERVICERS.map((key) => cardOf(chain, key)?.pay_ppm),
    [undefined, undefined, 0],
  );
  assert.throws(() => chain.check(proof), { code: 'REPORT_UNKNOWN' });
});

test('a report of no answers needs no proof, and pay is limited to 100 samples and to the DAO pool', () => {
  const chain = new Version2Chain(FREE, {
    pools: [{ address: Buffer.from(POOL_DAO).toString('hex'), amount: '1500000' }],
  });
  const [silent, ...busy] = SERVICERS.map((key) => reportOn(chain.served(key, [1n]), 1));
  const many = busy.map(({ message, samples: [sample] }) => {
    const samples = Array.from({ length: 150 }, () => sample!);
    return { samples, message: buildReport(message, samples, FISHERMAN.address) };
  });
  const unanswered = buildReport(silent!.message, [{ record: null, isCorrect: true, latencyMs: 1 }], FISHERMAN.address);
  chain.to(10n).do(unanswered, many[0]!.message);
  chain.do(many[1]!.message);
  chain.to(16n).do(...many.map((one) => proofOf(chain, one)));
  assert.equal(chain.to(21n).balance(FISHERMAN), 10n * STAKE + 1_000_000n);
  assert.deepEqual([chain.to(22n).balance(FISHERMAN), chain.pool(POOL_DAO)], [10n * STAKE + 1_500_000n, 0n]);
  assert.deepEqual(
    [cardOf(chain, SERVICERS[0])?.score_ppm, chain.actor(ACTOR_FISHERMAN, FISHERMAN)!.stakedAmount],
    [0, STAKE],
  );
});

test('an invalid report makes its block invalid, and reports have their own room in blocks and in the mempool', () => {
  const chain = new Version2Chain({ reports_per_block: '2' });
  const [first, second, third] = SERVICERS.map((key) => reportOn(chain.served(key, [1n]), 1).message);
  assert.throws(() => chain.to(9n).check(first!), { code: 'WINDOW_CLOSED' });
  chain.next();
  for (const [code, ...messages] of [
    ['SESSION_UNKNOWN', { ...first!, sessionHeight: 3n }],
    ['TX_SIGNER_INVALID', { ...first!, signer: APP.address }],
    ['ACTOR_UNKNOWN', { ...first!, fisherman: APP.address, signer: APP.address }],
    ['NOT_IN_SESSION', { ...first!, servicer: APP.address }],
    ['NOT_IN_SESSION', { ...first!, service: '0002' }],
    ['REPORT_EXISTS', first!, { ...first!, correct: 0 }],
    ['CLAIMS_TOO_MANY', first!, second!, third!],
  ] as const) {
    assert.throws(() => chain.check(...messages), { code });
  }

  const mempool = new TestMempool({ max_transactions: 1, max_bytes: 10_000, max_per_sender: 1 });
  const transfer = sendOf(FISHERMAN, APP.address);
  for (const message of [transfer, first!, second!, third!]) mempool.admit(chain.signed(message));
  assert.throws(() => mempool.checkRoom(chain.signed({ ...first!, correct: 0 })), { code: 'SENDER_LIMIT' });

  assert.deepEqual(
    mempool.candidates(blockLimits({ reports: 4 })).map(({ transaction }) => transaction.message.type),
    [first!.type, first!.type, transfer.type],
  );
});

test('only listed fishermen can stake and are seated', () => {
  const chain = new Version2Chain();
  const stake = relayStakeOf(ACTOR_FISHERMAN, OWNER, STAKE);
  const list = changeOf('fisherman_allow_list', OWNER.hex, GOVERNOR);
  assert.deepEqual(chain.do(stake, list), [272, 0]);
  assert.deepEqual(chain.do(stake), [0]);
  const seated = () => chain.session().fishermen.map(({ address }) => address);
  assert.deepEqual(seated(), [FISHERMAN.address]);
  for (const height of [10n, 20n, 30n, 40n]) {
    chain.to(height);
    assert.deepEqual(seated(), [OWNER.address]);
  }
});

test("another account cannot stake a listed fisherman's or a gateway's key, which would let it act as the output address", () => {
  const chain = new Version2Chain({ fisherman_allow_list: OWNER.hex });
  const stake = (type: number, signer: TestKey) => relayStakeOf(type, OWNER, STAKE, { output: APP, signer });
  for (const type of [ACTOR_FISHERMAN, ACTOR_GATEWAY]) {
    assert.throws(() => chain.check(stake(type, APP)), { code: 'TX_SIGNER_INVALID' });
    assert.deepEqual(chain.do(stake(type, OWNER)), [0]);
  }
  assert.deepEqual(chain.do(stake(ACTOR_SERVICER, APP)), [0]);
});

test('a fisherman stays until its reports are settled, and the cards of a servicer leave with its stake', () => {
  const params = { fisherman_unstaking_blocks: '8', servicer_unstaking_blocks: '30' };
  const chain = new Version2Chain(params, { servicers: [stakedEntry(SERVICERS[0], STAKE)] });
  const report = reportOn(chain.served(SERVICERS[0], [1n]), 1);
  const unstake = (actorType: number, key: TestKey) => ({ ...actorMessageOf('Unstake', key), actorType });
  chain.do(unstake(ACTOR_FISHERMAN, FISHERMAN), unstake(ACTOR_SERVICER, SERVICERS[0]));
  chain.to(14n).do(report.message);
  assert.equal(chain.to(24n).actor(ACTOR_FISHERMAN, FISHERMAN)?.unstakingHeight, 25n);
  assert.equal(chain.to(25n).balance(FISHERMAN), 11n * STAKE - 20_000n - 160_000n, 'it is fined before it is paid out');

  const report_cards = [
    { servicer: SERVICERS[0].hex, cards: [{ service: '0001', reports: [{ samples: 2, correct: 1 }] }] },
  ];
  const carded = new Version2Chain(params, { report_cards });
  carded.do(unstake(ACTOR_SERVICER, SERVICERS[0]));
  assert.equal(cardOf(carded.to(30n), SERVICERS[0])?.score_ppm, 500_000);
  assert.equal(cardOf(carded.to(31n), SERVICERS[0]), undefined);
});

test('an unlisted fisherman of an older genesis file cannot report on the last session of version 1', () => {
  const genesis = serviceGenesis({}, { protocol_version: 1, relays_from_height: 0, params: SHORT_SESSIONS });
  const upgradeV2 = { height: 10, owner: GOVERNOR.hex };
  const chain = new MessageChain(genesis, { relaysFrom: null, upgradeV2 }).to(10n);
  const id = { fisherman: FISHERMAN.address, servicer: SERVICERS[0].address, application: APP.address };
  const unanswered = [{ record: null, isCorrect: false, latencyMs: 0 }];
  const report = buildReport({ ...id, service: '0001', sessionHeight: 0n }, unanswered, FISHERMAN.address);
  assert.throws(() => chain.check(report), { code: 'NOT_IN_SESSION' });
});
