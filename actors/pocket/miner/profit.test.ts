import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { addSums, NO_EARNINGS, withNet, withSettled } from '#actors/pocket/relay/earnings/earnings.ts';
import { stakedEntry } from '#actors/pocket/utility/testing/fixtures.ts';
import { ServiceChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { APP, OWNER, SERVICERS, STAKE } from '#actors/pocket/utility/testing/service-network.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { CardMonitor } from './card-monitor.ts';
import { Claimer } from './claimer.ts';
import { minerMetrics } from './metrics.ts';
import { RelayLogStore } from './relay-log-store.ts';
import { LedgerApi } from './testing/ledger-api.ts';

const [servicer] = SERVICERS;
const directory = temporaryDirectory();
let homes = 0;
/** The claims of the session at height 0 are settled by this height. */
const SETTLED = 26n;

/** One unit is worth 42 uPOKT, and its fine is 672. */
const PLAIN = {
  version: LATEST_VERSION,
  claimFee: 1_000,
  proofFee: 1_000,
  proofPpm: 250_000,
  /** Of 100 samples; null without a card. */
  correct: null as number | null,
  applicationStake: STAKE,
  servicerStake: STAKE,
  revenueShare: 0,
};
type Market = typeof PLAIN;

/** The real claimer on the real ledger. */
async function startMiner(market: Market, belowFee = false) {
  const { version, correct } = market;
  const shares = market.revenueShare > 0 ? [{ address: OWNER.hex, basis_points: market.revenueShare }] : [];
  const cards = correct === null ? [] : [{ service: '0001', reports: [{ samples: 100, correct }] }];
  const chain = new ServiceChain(
    {
      message_claim_fee: String(market.claimFee),
      message_proof_fee: String(market.proofFee),
      proof_request_probability_ppm: String(market.proofPpm),
      app_minimum_stake: '1',
      ...(version >= 4 && { report_card_sessions: '4' }),
    },
    {
      protocol_version: version,
      applications: [stakedEntry(APP, market.applicationStake)],
      servicers: [{ ...stakedEntry(servicer, market.servicerStake), revenue_shares: shares }],
      report_cards: cards.length > 0 ? [{ servicer: servicer.hex, cards }] : [],
    },
  );
  const ledger = new LedgerApi(chain, servicer);
  const { api } = ledger;
  const { log, lines } = recordLog();
  const logs = await RelayLogStore.open(join(directory, String(homes++)), []);
  const monitor = new CardMonitor({ api, servicers: [servicer.hex], saved: [], clock: new VirtualClock(), log });
  const registry = new Registry();
  const metrics = minerMetrics(registry);
  let earnings = NO_EARNINGS;
  metrics.watchEarnings(() => earnings);
  const claimer = new Claimer({
    ...{ api, logs, log, metrics, belowFee, cards: monitor },
    keys: new Map([[servicer.hex, servicer.seed]]),
    isServing: async () => false,
    settled: async (one, claimed) => {
      earnings = withSettled(earnings, one, claimed, 5_000);
    },
  });
  const wealth = (): bigint =>
    chain.balance(servicer) + chain.balance(OWNER) + chain.actor(ACTOR_SERVICER, servicer)!.stakedAmount;
  const before = wealth();
  ledger.commit();
  return {
    lines,
    registry,
    earnings: () => earnings,
    /** What the servicer and its revenue share have gained on the chain. */
    gain: () => wealth() - before,
    serve(units: bigint): void {
      const { claimId, records } = chain.served(servicer, [units]);
      logs.append({ ...claimId, records: [...records], units });
    },
    async runTo(goal: bigint, isDown = (_height: bigint) => false): Promise<void> {
      while (chain.height < goal) {
        ledger.commit();
        if (isDown(chain.height)) continue;
        await monitor.follow(chain.height);
        await claimer.follow({ height: chain.height, params: chain.params });
      }
    },
  };
}

async function settleOne(market: Market, units: bigint, belowFee = false, isDown?: (height: bigint) => boolean) {
  const miner = await startMiner(market, belowFee);
  miner.serve(units);
  await miner.runTo(SETTLED, isDown);
  assert.equal(miner.earnings().settled.relays, 1, JSON.stringify(miner.lines));
  assert.equal(withNet(addSums(miner.earnings().days)).net, String(miner.gain()), 'the earnings agree with the chain');
  return { ...miner, session: miner.earnings().sessions[0]! };
}

/** Values around those at which the cap, the card, the stake and each fee decide. */
const markets: fc.Arbitrary<Market> = fc.record({
  version: fc.constantFrom(2, 4, LATEST_VERSION),
  claimFee: fc.constantFrom(0, 1_000),
  proofFee: fc.constantFrom(0, 1_000, 2_000),
  proofPpm: fc.constantFrom(250_000, 1_000_000),
  correct: fc.constantFrom(null, null, 49, 50, 70, 95),
  applicationStake: fc.constantFrom(STAKE, STAKE, 9_000n),
  servicerStake: fc.constantFrom(STAKE, STAKE, 30_000n),
  revenueShare: fc.constantFrom(0, 3_333),
});
const units = fc.integer({ min: 1, max: 150 }).map(BigInt);
const UNBIASED = { plugins: [fc.unbiased()] };

test('a claim always gains, and one that was certain to gain is never skipped', async () => {
  const property = fc.property(markets, units, async (market, count) => {
    const { gain, session } = await settleOne(market, count);
    if (session.settle_height !== null) return assert.ok(gain() > 0n, `the claim gained ${gain()}`);
    assert.equal(gain(), 0n);
    // With a proof, the result is not left to the draw.
    if (market.proofPpm === 1_000_000) assert.ok((await settleOne(market, count, true)).gain() <= 0n);
  });
  const examples: [Market, bigint][] = [
    [PLAIN, 54n],
    [{ ...PLAIN, version: 2, proofPpm: 1_000_000 }, 54n],
    [{ ...PLAIN, correct: 70 }, 70n],
    [{ ...PLAIN, applicationStake: 9_000n }, 150n],
    [{ ...PLAIN, servicerStake: 30_000n }, 150n],
  ];
  await fc.assert(property, { ...UNBIASED, numRuns: 30, examples });
});

test('the pay, fees and fines add up to the change on the chain, whenever the miner is down', async () => {
  const property = fc.property(markets, units, fc.bigInt(11n, 19n), async (market, count, from) => {
    await settleOne(market, count, true, (height) => height >= from && height < SETTLED);
  });
  await fc.assert(property, { ...UNBIASED, numRuns: 20 });
});

test('a fine is recorded, counted and logged', async () => {
  const isDown = (height: bigint): boolean => height > 12n && height < SETTLED;
  const { session, registry, lines } = await settleOne({ ...PLAIN, proofPpm: 1_000_000 }, 100n, false, isDown);
  assert.deepEqual([session.state, session.fees, session.fine], ['lost', '2000', '67200']);
  assert.match(await registry.metrics(), /^\w+_last_fine_timestamp_seconds 5$.*^\w+_fines_upokt_total 67200$/ms);
  assert.equal(lines.at(-1)!.fine, '67200');
});

test('a card that only a claim can remove does not end the pay for ever', async () => {
  const miner = await startMiner({ ...PLAIN, correct: 10 });
  for (let start = 0n; start < 130n; start += 10n) {
    miner.serve(1_000n);
    await miner.runTo(start + 10n);
  }
  const { sessions } = miner.earnings();
  assert.match(sessions[0]!.reason, /^not claimed, .*report card reduced the pay to 0 %/);
  // The reports of a genesis file begin their lifetime with the first claim.
  assert.equal(sessions.filter(({ state, upokt }) => state === 'paid' && upokt === '0').length, 1);
  assert.deepEqual([sessions.at(-1)!.state, sessions.at(-1)!.upokt], ['paid', '33180']);
});
