import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '#runtime/errors.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { OutputMonitor } from './output-monitor.ts';
import { StakeMonitor } from './stake-monitor.ts';

test('an unstaked key and a staked service without backend are each logged once, and an outage is not', async () => {
  let isAway = true;
  const call = async (_route: unknown, { address }: { address: string }) => {
    if (isAway) throw new CodedError('HTTP_UNREACHABLE', 'away');
    if (address === 'new') throw new CodedError('ACTOR_NOT_FOUND', 'unknown');
    return { chains: ['0021', '0022'], gateways: [], paused_height: -1, unstaking_height: -1 };
  };
  const { log, lines } = recordLog();
  const monitor = new StakeMonitor({
    api: { call: call as never },
    clock: new VirtualClock(),
    log,
    role: 'servicer',
    backends: new Map([['0021', {}]]),
  });
  await monitor.start(['new', 'staked']);
  assert.equal(lines.length, 0);
  isAway = false;
  await monitor.start(['new', 'staked']);
  await monitor.start(['new', 'staked']);
  assert.deepEqual(
    lines.map(({ servicer, service }) => servicer ?? service),
    ['new', '0022'],
  );
  assert.deepEqual(
    [...monitor.statuses.values()].map(({ state }) => state),
    ['unstaked', 'staked'],
  );
});

test('an output address that the operator has not named is logged once, and is a problem if others are named', async () => {
  const outputOf: Record<string, string> = { hot: 'hot', safe: 'cold', taken: 'thief' };
  const call = async (_route: unknown, { address }: { address: string }) => ({
    chains: [],
    paused_height: -1,
    unstaking_height: -1,
    output_addr: outputOf[address],
  });
  const check = async (own: string[] | undefined) => {
    const { log, lines } = recordLog();
    const outputs = new OutputMonitor('servicer', own, log);
    const monitor = new StakeMonitor({
      api: { call: call as never },
      clock: new VirtualClock(),
      log,
      role: 'servicer',
      outputs,
    });
    await monitor.start(Object.keys(outputOf));
    await monitor.start(Object.keys(outputOf));
    return {
      logged: lines.map(({ output }) => output),
      states: [...monitor.statuses.values()].map(({ state }) => state),
    };
  };
  assert.deepEqual(await check(undefined), { logged: ['cold', 'thief'], states: ['staked', 'staked', 'staked'] });
  assert.deepEqual(await check(['cold']), { logged: ['thief'], states: ['staked', 'staked', 'foreign_output'] });
});
