import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf, sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { ServiceChain } from '#actors/pocket/utility/testing/service-chain.ts';
import {
  APP,
  FISHERMAN,
  GOVERNOR,
  reportOn,
  SERVICERS,
  serviceOf,
} from '#actors/pocket/utility/testing/service-network.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { datedCardsKey, encodeReportCards } from '#chain/state/relays/report-cards.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { buildReportProof } from '#chain/transactions/report-proof.ts';

const [servicer, other] = SERVICERS;

/** Settles a report of the session at `start`, in which no answer was correct. */
function reportBadly(chain: ServiceChain, start: bigint, count: number): void {
  const { message, samples } = reportOn(chain.to(start + 1n).served(servicer, new Array(count).fill(1n)), 0);
  chain.to(start + 10n).do(message);
  chain.to(start + 16n).do(buildReportProof(message, samples, chain.proofSeed(start), FISHERMAN.address));
}

/** What the same work in the session at `start` earns the reported servicer and another. */
function earnings(chain: ServiceChain, start: bigint): bigint[] {
  const work = [servicer, other].map((key) => ({ key, served: chain.to(start + 1n).served(key, [1_000n]) }));
  chain.to(start + 10n).do(...work.map(({ key, served }) => claimOf(served, key)));
  chain.to(start + 16n).do(...work.map(({ key, served }) => served.prove(chain.proofSeed(start), key)));
  const before = work.map(({ key }) => chain.balance(key));
  chain.to(start + 29n);
  return work.map(({ key }, index) => chain.balance(key) - before[index]!);
}

test('a claim pays for its proof, so an empty account and a higher fee cause no fine', () => {
  const chain = new ServiceChain().to(1n);
  const served = chain.served(servicer, [1_000_000n]);
  const before = chain.balance(servicer);
  chain.to(10n).do(claimOf(served, servicer));
  assert.equal(before - chain.balance(servicer), 2_000n);
  const everything = chain.balance(servicer) - 10_000n;
  chain.do(sendOf(servicer, APP.address, everything));
  chain.do(changeOf('message_proof_fee', '1000000', GOVERNOR));
  assert.equal(chain.balance(servicer), 0n);
  assert.deepEqual(chain.to(16n).do(served.prove(chain.proofSeed(0n), servicer)), [0]);
  assert.ok(chain.to(30n).balance(servicer) > 0n);
});

test('the first block of a window can be used although the window outlasts the transaction window', () => {
  const claimEarly = (version: number): number[] => {
    const chain = new ServiceChain({}, { tx_window_blocks: 2, protocol_version: version }).to(1n);
    const claim = claimOf(chain.served(servicer, [1n]), servicer);
    return chain
      .to(10n)
      .next({ transactions: [chain.sign(claim, servicer, 15n)] })
      .map(({ code }) => code);
  };
  assert.deepEqual(claimEarly(4), [0]);
  assert.throws(() => claimEarly(3), { code: 'TX_TOO_FAR' });
});

test('a card lowers pay only with enough samples, and only until its reports expire', () => {
  const chain = new ServiceChain({ report_card_sessions: '12' });
  reportBadly(chain, 0n, 19);
  const [withFewSamples, full] = earnings(chain, 30n);
  assert.ok(full! > 0n);
  assert.equal(withFewSamples, full);
  reportBadly(chain, 60n, 1);
  assert.deepEqual(earnings(chain, 90n), [0n, full]);
  assert.deepEqual(earnings(chain, 150n), [full, full]);
});

test("the value under a servicer's address keeps the encoding that released light clients accept", () => {
  const chain = new ServiceChain({ report_card_sessions: '12' });
  const entries = () =>
    [servicer.hex, toHex(datedCardsKey(servicer.address))].map((key) => chain.source.state.records.card.get(key));
  reportBadly(chain, 0n, 19);
  chain.to(30n);
  assert.deepEqual(entries().map(Boolean), [false, true]);
  reportBadly(chain, 30n, 1);
  chain.to(60n);
  // The servicer, then the card of service 0001 with two reports that have only their samples: 19 and 1.
  assert.equal(toHex(encodeReportCards(entries()[0]!)), `0a14${servicer.hex}120e0a04303030311202081312020801`);
  earnings(chain, 180n);
  assert.deepEqual(entries(), [undefined, undefined]);
});

test('a change of the price or of its parameters does not change the estimated traffic', () => {
  const changes = [
    serviceOf('0001', GOVERNOR, { computeUnits: 1n }),
    serviceOf('0001', GOVERNOR, { computeUnits: 100_000n }),
    changeOf('compute_units_to_tokens_multiplier', '42000', GOVERNOR),
    changeOf('compute_unit_cost_granularity', '1000000000', GOVERNOR),
  ];
  for (const change of changes) {
    // Hardly any claim is drawn for a proof, so a root needs only its sum.
    const chain = new ServiceChain({
      proof_request_probability_ppm: '20000',
      proof_missing_penalty: '49000000000',
      proof_requirement_threshold: '1000000000',
    });
    chain.do(serviceOf('0001', GOVERNOR, { computeUnits: 1_000n }));
    const averages = new Set<bigint>();
    let claim: Message | undefined;
    for (let start = 10n; start < 120n; start += 10n) {
      const root = new Uint8Array(48);
      new DataView(root.buffer).setBigUint64(32, 50n * chain.to(start).session().settings.computeUnits);
      if (claim) chain.do(claim);
      const parties = { servicer: servicer.address, application: APP.address, signer: servicer.address };
      claim = { type: 'utility.MessageClaim', ...parties, service: '0001', sessionHeight: start, root };
      if (start === 60n) assert.deepEqual(chain.do(change), [0]);
      if (start >= 60n) averages.add(chain.service('0001')!.average);
    }
    assert.deepEqual([...averages], [50n]);
  }
});
