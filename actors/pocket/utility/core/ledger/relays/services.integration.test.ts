import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRelayLayer } from '#actors/pocket/persistence/core/relays/layer.ts';
import { RelayView } from '#actors/pocket/persistence/core/relays/relay-view.ts';
import { actorMessageOf, relayStakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { stakedEntry, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, type Served, serve } from '#actors/pocket/utility/testing/relays.ts';
import { Version2Chain } from '#actors/pocket/utility/testing/service-chain.ts';
import {
  APP,
  DAO_FUNDS,
  GOVERNOR,
  OWNER,
  SERVICERS,
  STAKE,
  serviceOf,
} from '#actors/pocket/utility/testing/service-network.ts';
import { compareBytes } from '#chain/encoding/hex.ts';
import { relayDigest } from '#chain/relays/counted-relay.ts';
import { proveRelaySecret } from '#chain/relays/relay-secret.ts';
import { ACTOR_APP, ACTOR_GATEWAY, ACTOR_SERVICER } from '#chain/state/actor.ts';
import { POOL_DAO, POOL_GATEWAY_STAKE } from '#chain/state/pools.ts';
import { serviceJson } from '#chain/state/record-json.ts';
import type { Message, MessageProof } from '#chain/transactions/messages.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { relayRequest } from './relay-view.ts';

const [SERVICER] = SERVICERS;
const FEE = 10_000n;
/** What a claim and its proof cost. */
const CLAIM_FEES = 2_000n;
const ADD_FEE = 1_000_000_000n;
const OWNED = { id: '0001', name: 'Ethereum', owner: OWNER.hex };

/** Claims and proves relays of the session in progress, and runs until they are settled. */
function settle(chain: Version2Chain, served: Served): void {
  const { sessionHeight } = served.claimId;
  chain.to(sessionHeight + 10n).do(claimOf(served, SERVICER));
  chain.to(sessionHeight + 16n).do(served.prove(chain.proofSeed(sessionHeight), SERVICER));
  chain.to(sessionHeight + 21n);
}

test('anyone can add a free service ID, only acl_owner a served one, and only the owner can change it', () => {
  const chain = new Version2Chain();
  assert.deepEqual(chain.do(serviceOf('free', OWNER), serviceOf('free', APP), serviceOf('0001', OWNER)), [0, 231, 231]);
  assert.equal(chain.balance(OWNER), 10n * STAKE - ADD_FEE - 2n * FEE);
  assert.equal(chain.pool(POOL_DAO), DAO_FUNDS + ADD_FEE + (3n * FEE * 9n) / 10n);
  assert.equal(chain.service('0001'), undefined);

  const edit = serviceOf('free', OWNER, { name: 'Renamed', computeUnits: 7n });
  assert.deepEqual(chain.do(serviceOf('0001', GOVERNOR), serviceOf('free', GOVERNOR), edit), [0, 231, 0]);
  assert.equal(chain.balance(OWNER), 10n * STAKE - ADD_FEE - 3n * FEE, 'a change costs only its fee');
  const { name, owner, compute_units, probability } = serviceJson(chain.service('free')!);
  assert.deepEqual([name, owner, compute_units, probability], ['Renamed', OWNER.hex, 7, 1]);

  const costly = new Version2Chain({ add_service_fee: String(100n * STAKE) });
  assert.deepEqual([costly.do(serviceOf('free', OWNER)), costly.service('free')], [[41], undefined]);
});

test('a session keeps its prices, a proof must meet the lowest of them, and the owner earns 2.5 %', () => {
  const chain = new Version2Chain(
    {},
    { services: [{ ...OWNED, compute_units: 9, methods: [{ name: 'a', units: 5 }] }] },
  );
  chain.do(serviceOf('0001', OWNER, { computeUnits: 2_000n }));
  assert.equal(chain.session().settings.computeUnits, 9n);
  const [fair, cheap] = [chain.served(SERVICER, [995n, 5n]), chain.served(SERVICERS[1], [4n])];
  chain.to(9n);
  assert.equal(chain.session().settings.computeUnits, 2_000n);
  chain.to(10n).do(claimOf(fair, SERVICER), claimOf(cheap, SERVICERS[1]));
  chain.to(16n);
  assert.throws(() => chain.check(cheap.prove(chain.proofSeed(0n), SERVICERS[1])), {
    code: 'PROOF_INVALID',
    message: /fewer compute units/,
  });
  chain.do(fair.prove(chain.proofSeed(0n), SERVICER));
  assert.equal(chain.to(21n).balance(OWNER), 10n * STAKE - FEE + 1_050n);
  assert.equal(chain.service('0001')!.paid, 42_000n);
});

test('with a target of a tenth of the traffic, a tenth of the relays count, and 50 sessions pay within 5 % of all relays', () => {
  const [TRAFFIC, SESSIONS] = [1_500, 50];
  const chain = new Version2Chain({ target_num_relays: '150', message_claim_fee: '0', message_proof_fee: '0' });
  const sessions: Served[] = [];
  let counted = 0;
  /** Draws each of the session's requests with the servicer's secret. */
  const mine = (): Served => {
    const { id, height, settings } = chain.session();
    const { target } = settings;
    if (target === null) return chain.served(SERVICER, [BigInt(TRAFFIC)]);
    const { secret } = proveRelaySecret(SERVICER.seed, id);
    const digests = Array.from({ length: TRAFFIC }, (_, i) =>
      relayDigest(secret, sha256(Buffer.from(`${height} ${i}`))),
    );
    const count = digests.filter((digest) => compareBytes(digest, target) < 0).length;
    counted += count;
    // One record stands for all that counted, because signing each would take seconds.
    return chain.served(SERVICER, [BigInt(count)]);
  };
  // The first payment settles in session 2, so the target falls from session 4 on.
  const WARM_UP = 4;
  let before = 0n;
  for (let number = 0; number < WARM_UP + SESSIONS + 2; number++) {
    const start = 10n * BigInt(number);
    chain.to(start);
    if (number < WARM_UP + SESSIONS) sessions.push(mine());
    const previous = sessions[number - 1];
    chain.do(...(previous === undefined ? [] : [claimOf(previous, SERVICER)]));
    if (number === WARM_UP + 1) before = chain.balance(SERVICER);
    if (previous !== undefined) chain.to(start + 6n).do(previous.prove(chain.proofSeed(start - 10n), SERVICER));
  }
  const { probability } = serviceJson(chain.service('0001')!);
  assert.ok(Math.abs(probability - 0.1) < 0.01, `probability ${probability}`);
  assert.ok(Math.abs(counted / (SESSIONS * TRAFFIC) - 0.1) < 0.01, `${counted} relays counted`);
  const ratio = Number(chain.balance(SERVICER) - before) / (SESSIONS * TRAFFIC * 42 * 0.79);
  assert.ok(Math.abs(ratio - 1) < 0.05, `paid ${ratio} of the pay for all relays`);

  chain.to(chain.height + 300n);
  assert.equal(
    chain.service('0001'),
    undefined,
    'without traffic the target returns to the base, and no state is left',
  );
});

test("below the base target, a proof needs the servicer's VRF proof and a relay that counts", () => {
  const chain = new Version2Chain({}, { services: [{ id: '0001', target: `40${'00'.repeat(31)}` }] });
  const { id: sessionId } = chain.session();
  const mined = chain.served(SERVICER, [10n]);
  const cheat = SERVICERS[1];
  // Its one relay is signed and answered, but its digest is above the target.
  const uncounted = serve(
    { ...mined.claimId, sessionId, target: new Uint8Array(32).fill(255) },
    { servicer: cheat, gateway: APP },
    [1n],
  );
  chain.to(10n).do(claimOf(mined, SERVICER), claimOf(uncounted, cheat));
  assert.equal(
    STAKE - chain.actor(ACTOR_APP, APP)!.stakedAmount,
    1_679n + 167n,
    'each unit stands for just under four',
  );
  const seed = chain.to(16n).proofSeed(0n);
  const { vrfProof: _, ...bare } = mined.prove(seed, SERVICER) as MessageProof;
  for (const [proof, message] of [
    [bare, /VRF proof/],
    [{ ...bare, vrfProof: proveRelaySecret(cheat.seed, sessionId).proof }, /VRF proof/],
    [{ ...bare, vrfProof: proveRelaySecret(SERVICER.seed, new Uint8Array(32)).proof }, /VRF proof/],
    [uncounted.prove(seed, cheat), /does not count/],
  ] as const) {
    assert.throws(() => chain.check(proof), { code: 'PROOF_INVALID', message });
  }
  assert.deepEqual(chain.do(mined.prove(seed, SERVICER)), [0]);

  const plain = new Version2Chain();
  const served = plain.served(SERVICER, [1n]);
  plain.to(10n).do(claimOf(served, SERVICER));
  const needless = { ...served.prove(seed, SERVICER), vrfProof: proveRelaySecret(SERVICER.seed, sessionId).proof };
  assert.throws(() => plain.to(16n).check(needless), { code: 'PROOF_INVALID', message: /must be empty/ });
});

test("revenue shares are set by the output address, and those of the session's start divide the pay", () => {
  const chain = new Version2Chain({}, { servicers: [{ ...stakedEntry(SERVICER, STAKE), output: OWNER.hex }] });
  const partner = testKey(20);
  const share = (signer: TestKey, basisPoints: number, address = partner.address): Message => ({
    type: 'utility.MessageRevenueShare',
    servicer: SERVICER.address,
    shares: [{ address, basisPoints }],
    signer: signer.address,
  });
  assert.deepEqual(chain.do(share(SERVICER, 10_000), share(APP, 1), share(OWNER, 2_500)), [3, 3, 0]);
  assert.throws(() => chain.check(share(OWNER, 1, POOL_GATEWAY_STAKE)), { code: 'TX_RECIPIENT_POOL' });
  const served = chain.to(10n).served(SERVICER, [1_000n]);
  chain.to(11n).do(share(OWNER, 9_000));
  settle(chain, served);
  assert.deepEqual([chain.balance(partner), chain.balance(OWNER)], [8_295n, 10n * STAKE - 2n * FEE + 24_885n]);
  assert.equal(chain.balance(SERVICER), 10n * STAKE - FEE - CLAIM_FEES);
});

test("half of the seats go to the application's zone, and a new zone applies from the next session", () => {
  const servicers = Array.from({ length: 30 }, (_, i) => ({
    ...stakedEntry(testKey(30 + i), STAKE),
    geo_zone: i < 3 ? 'eu' : 'us',
  }));
  const chain = new Version2Chain(
    { servicers_per_session: '5' },
    { servicers, applications: [{ ...stakedEntry(APP, STAKE), geo_zone: 'eu' }] },
  );
  const zones = () => chain.session().servicers.map(({ geoZone }) => geoZone);
  const seen: unknown[] = [];
  for (let height = 0n; height <= 50n; height += 10n) {
    chain.to(height);
    assert.deepEqual(zones().slice(0, 2), ['eu', 'eu']);
    seen.push(...zones().slice(2));
  }
  assert.ok(seen.length === 18 && seen.includes('us'));
  const { id } = chain.session();
  const edit = { actorType: ACTOR_APP, address: APP.address, chains: ['0001'], amount: STAKE, serviceUrl: '' };
  chain.do({ type: 'utility.MessageEditStake', ...edit, geoZone: 'us', signer: APP.address });
  assert.deepEqual([chain.session().id, zones()[0]], [id, 'eu']);
  chain.to(59n);
  assert.deepEqual(zones().slice(0, 2), ['us', 'us']);
});

test('a gateway stakes into its own pool and gets its stake back', () => {
  const chain = new Version2Chain({ gateway_unstaking_blocks: '30' });
  const stake = (amount: bigint) => relayStakeOf(ACTOR_GATEWAY, OWNER, amount);
  const unstake = { ...actorMessageOf('Unstake', OWNER), actorType: ACTOR_GATEWAY };
  assert.deepEqual(chain.do(stake(STAKE - 1n), stake(STAKE), unstake), [45, 0, 0]);
  assert.equal(chain.to(30n).pool(POOL_GATEWAY_STAKE), STAKE);
  assert.deepEqual([chain.to(31n).pool(POOL_GATEWAY_STAKE), chain.balance(OWNER)], [0n, 10n * STAKE - 3n * FEE]);
});

test('a block reads no service, card or actor that it does not touch', () => {
  const services = Array.from({ length: 200 }, (_, i) => ({ ...OWNED, id: String(1_000 + i) }));
  const cards = [{ service: '0001', reports: [{ samples: 1, correct: 1 }] }];
  const report_cards = SERVICERS.map(({ hex }) => ({ servicer: hex, cards }));
  const chain = new Version2Chain(
    {},
    { services: [...services, { id: 'mine', target: '01'.repeat(32) }], report_cards },
  );
  const read = () => {
    const answer = chain.source.answer(relayRequest([], chain.rules, chain.height + 1n), chain.hashOf(chain.height));
    return [answer.services.map(({ id }) => id), answer.actors, answer.cards, answer.serviceCount];
  };
  assert.deepEqual(read(), [['mine'], [], [], 201], 'a session starts');
  chain.next();
  assert.deepEqual(read(), [[], [], [], 201]);
});

test('two staged branches with the same beacon do not share their rankings', () => {
  const chain = new Version2Chain().to(8n);
  const start = { ...chain.source.state.sessions.get(0n)!, height: 10n };
  const claims = [{ servicer: SERVICER.address, application: APP.address, service: '0001', sessionHeight: 10n }];
  const seatsWith = (pausedHeight: bigint): number[] => {
    const actors = [{ ...chain.actor(ACTOR_SERVICER, SERVICERS[1])!, pausedHeight }];
    const layer = { ...buildRelayLayer({ actors, removedActors: [], values: [] }), sessions: new Map([[10n, start]]) };
    const request = { ...relayRequest([], chain.rules, 11n), claims };
    return new RelayView(chain.source.state, [layer]).answer(request, chain.rules.relays!).seats;
  };
  assert.deepEqual([seatsWith(9n), seatsWith(-1n)], [[2], [3]]);
});
