import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type * as z from 'zod';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { testGenesis, testValidators } from '#chain/testing/fixtures.ts';
import { testContext } from '#runtime/testing/context.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { consensusConfigSchema } from '../config.ts';
import { consensusMetrics } from '../metrics.ts';
import { block, GENESIS, NOW_MS, prepare, replica, set } from '../testing/four-validators.ts';
import { NETWORK_ID, TEST_SETTINGS } from '../testing/settings.ts';
import { Driver } from './driver.ts';
import { HealthMonitor } from './health.ts';
import { Reachability } from './reachability.ts';
import { Reporter } from './reporter.ts';

const genesis = { ...parseGenesis(testGenesis(testValidators(1))), networkId: NETWORK_ID };

/** Starts a replica without peers. @param power its voting power; the three other validators have 1 each */
function start(t: TestContext, section: z.input<typeof consensusConfigSchema>, power = 1n) {
  const clock = new VirtualClock();
  clock.moveTo(NOW_MS);
  const config = { consensus: consensusConfigSchema.parse(section), genesis, version: '' };
  const context = { ...testContext('consensus', config), clock, peer: () => assert.fail('it needs no other actor') };
  const reporter = new Reporter(consensusMetrics(context.metrics), context.log, clock);
  const driver = new Driver(context, reporter);
  t.after(() => driver.stop());
  const validators = set.list.map((one) => (one.address === replica ? { ...one, power } : one));
  const parent = { height: 0n, blockHash: GENESIS, stateHash: GENESIS, timestamp_ms: 0n, commitQc: null };
  const tip = { ...parent, hasIbc: false, voters: validators, validators };
  driver.start({ self: replica!, tip, history: TEST_SETTINGS.history, record: null, mempool: 0, isStandby: false });
  return {
    driver,
    clock,
    health: new HealthMonitor(context, reporter, new Reachability(clock, 0), { current: null, fault: null }),
  };
}

test('a proposal is rejected if it is more than max_clock_drift_ms ahead', (t) => {
  const findRejections = (aheadMs: number): string[] =>
    start(t, { max_clock_drift_ms: 200 })
      .driver.apply({ kind: 'message', message: prepare(block({ timestamp_ms: BigInt(NOW_MS + aheadMs) })) })
      .flatMap((effect) => (effect.kind === 'event' && effect.event.kind === 'rejected' ? effect.event.reason : []));
  assert.deepEqual([findRejections(200), findRejections(201)], [[], ['time_ahead']]);
});

test('a height that needs more than journal_max_mb is not journaled', (t) => {
  const transactions = Array.from({ length: 1_100 }, () => new Uint8Array(1_000));
  const message = prepare(block({}, transactions));
  const journalBytes = (journal_max_mb: number): number => {
    const journal_file = join(temporaryDirectory(), 'journal');
    start(t, { journal_file, journal_max_mb }).driver.apply({ kind: 'message', message });
    return statSync(journal_file).size;
  };
  assert.equal(journalBytes(1), 0);
  assert.ok(journalBytes(2) > 2 ** 20);
});

test('a validator without peers reports that after a minute, unless it is a quorum by itself', (t) => {
  const aloneSeconds = (power: bigint): number => {
    const { driver, clock, health } = start(t, {}, power);
    clock.moveTo(NOW_MS + 61_000);
    return health.describe(driver.requireState()).aloneSeconds;
  };
  assert.deepEqual([aloneSeconds(6n), aloneSeconds(7n)], [61, 0]);
});
