import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scenarioOf } from './scenario.ts';
import { API_KEYS } from './world/gateway.ts';
import { World } from './world/world.ts';

const CALL = '{"jsonrpc":"2.0","id":1,"method":"eth_blockNumber","params":[]}';
const INTERVAL_MS = 25;
const SLOW_MS = 3_000;
/** The gateway finds the slow servicer during these. */
const GRACE_CALLS = 250;
const MEASURED_CALLS = 1_000;

test('equal calls do not wait for the trial of a slow servicer', async () => {
  const world = new World({ ...scenarioOf(1, { profile: 'steady', blockMs: 1_000 }), backends: 3 });
  const { clock, gateways, servicers } = world;
  for (const one of servicers) Object.defineProperty(one, 'lagMs', { value: 0 }).drawDelayMs = () => 5;
  clock.after(1_000, () => Object.assign(servicers[0]!, { drawDelayMs: () => SLOW_MS / 2 }));
  const latenciesMs: number[] = [];
  const send = async (isMeasured: boolean) => {
    const sentMs = clock.monotonicMs();
    assert.equal((await gateways[0]!.request(API_KEYS[0], '', CALL))?.status, 200);
    if (isMeasured) latenciesMs.push(clock.monotonicMs() - sentMs);
  };
  for (let i = 0; i < GRACE_CALLS + MEASURED_CALLS; i++)
    clock.after(i * INTERVAL_MS, () => void send(i >= GRACE_CALLS));
  await world.runUntil(() => latenciesMs.length === MEASURED_CALLS);
  const delayed = latenciesMs.filter((ms) => ms > SLOW_MS / 3).length;
  assert.ok(delayed > 0 && delayed <= MEASURED_CALLS / 250, `${delayed} calls were delayed`);
});
