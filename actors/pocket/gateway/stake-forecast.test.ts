import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { buildGatewayStatus } from '#actors/pocket/relay/status/core/report.ts';
import type { Clock } from '#runtime/clock.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { gatewayMetrics } from './metrics.ts';
import { StakeForecast } from './stake-forecast.ts';

/** An application with this minimum stake begins to unstake below 1,000. */
const chain = { params: new Map([['app_minimum_stake', '10000']]) };

function startForecast() {
  let nowMs = 0;
  const { log, lines } = recordLog();
  const statuses = () => new Map([['aa', { state: 'staked', services: [] } as const]]);
  const forecast = new StakeForecast({ chain, statuses, clock: { monotonicMs: () => nowMs } as Clock, log });
  /** Observes a stake an hour after the previous one. */
  const isLowAt = (stake: bigint): boolean => {
    nowMs += 3_600_000;
    forecast.observe('aa', stake);
    return forecast.outlooks[0]!.isLow;
  };
  return { forecast, lines, isLowAt };
}

test('a steady spender is warned once, a week before it unstakes, until it is topped up', () => {
  const { isLowAt, lines } = startForecast();
  let stake = 301_500n;
  while (!isLowAt(stake)) stake -= 1_000n;
  assert.equal(stake, 1_000n + 167_500n);
  assert.ok(isLowAt(stake - 1_000n));
  assert.equal(lines.length, 1);
  assert.ok(!isLowAt(1_000_000n));
});

test('a burst of spending is forgotten', () => {
  const { isLowAt } = startForecast();
  assert.deepEqual([isLowAt(20_000n), isLowAt(10_000n)], [false, true]);
  assert.ok(Array.from({ length: 96 }, () => isLowAt(10_000n)).includes(false));
});

test('a stake near the end is low without any history, and status names its application', async () => {
  const { forecast, isLowAt } = startForecast();
  assert.ok(!startForecast().isLowAt(2_000n));
  assert.ok(isLowAt(1_999n));
  const registry = new Registry();
  gatewayMetrics(registry).watchStakes(forecast);
  const metrics = await registry.metrics();
  assert.match(metrics, /^potoroo_gateway_application_spendable_upokt\{application="aa"\} 999$/m);
  const node = { ready: true, height: 9, block_age_ms: 5 };
  const readiness = JSON.stringify({ ready: true, node, services: {}, applications: { staked: 1 } });
  const { problems } = buildGatewayStatus({ process: 'listening', pid: 1, readiness, metrics });
  assert.deepEqual(
    problems.map(({ reason }) => reason),
    ['gateway: APPLICATION_LOW_STAKE: aa'],
  );
});
