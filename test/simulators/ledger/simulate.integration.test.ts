import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UsageError } from '../kit/options.ts';
import { commandOf, parseLedgerArgs } from './args.ts';
import { formatFailure } from './report.ts';
import { scenarioOf, UPGRADE_HEIGHT } from './scenario.ts';
import { shrink } from './shrink.ts';
import { simulate } from './simulate.ts';
import { STRATEGY_NAMES } from './strategies.ts';
import { OUTAGE_HEIGHT } from './tactics/honest.ts';
import { assertSafe } from './testing.ts';

test('the takeover of version 4 is found', async () => {
  const failed = await simulate(scenarioOf(1, { protocolVersion: 4 }));
  assert.match(failed!.violation.message, /^share: with 13\.1 % of the weight/);
});

test('a failure shrinks to the tactic that causes it, and its command reproduces it', async () => {
  const tactics = ['transfers', 'omit-votes', 'double-sign', 'reorder'] as const;
  const small = await shrink(
    (await simulate(scenarioOf(1, { strategy: 'free-evidence', tactics, blocks: 20, protocolVersion: 4 })))!,
  );
  assert.deepEqual(small.scenario.tactics, ['double-sign']);
  assert.equal(small.scenario.blocks, small.height);
  const command = commandOf(small.scenario);
  assert.match(await formatFailure(small), new RegExp(`\\n  ${small.height}/0 by .*DoubleSign.*\\nagain: ${command}$`));
  const args = parseLedgerArgs(command.split(' -- ')[1]!.split(' '))!;
  assert.deepEqual(await simulate(scenarioOf(args.seeds[0], args)), small);
});

test('the beginning of every strategy is safe', async () => {
  for (const strategy of STRATEGY_NAMES) await assertSafe(scenarioOf(1, { strategy, blocks: 25 }));
});

test('a chain upgrades under random messages', async () => {
  const heights: bigint[] = [];
  await assertSafe(scenarioOf(2, { strategy: 'messages', upgrades: true, blocks: 100 }), ({ observation }) => {
    if (observation.after.epoch !== observation.before.epoch) heights.push(observation.height);
  });
  assert.deepEqual(heights, [UPGRADE_HEIGHT]);
});

test('version 6 begins without rewards, and then pays them and allows an eighth entry', async () => {
  for (const upgradeFrom of [4, 5]) {
    const tactics = ['subsidize', 'delegate', 'exhaust-entries', 'stamp-ahead'] as const;
    const [rates, entries] = [new Set<string | undefined>(), new Set<number>()];
    await assertSafe(scenarioOf(1, { strategy: 'rounding', tactics, upgrades: true, upgradeFrom }), (_, world) => {
      rates.add(world.state.params.get('treasury_reward_ppm'));
      for (const holding of world.holdings) entries.add(holding.entries.length);
    });
    assert.deepEqual([...rates].slice(0, 2), [undefined, '0']);
    assert.ok(rates.size > 2);
    assert.equal(Math.max(...entries), 8);
  }
});

test('a dead validator costs no timeout after 30 blocks, and is slashed at its 500th miss', async () => {
  const [timeouts, slashes]: [bigint[], bigint[]] = [[], []];
  await assertSafe(
    scenarioOf(1, { strategy: 'dead-validator', tactics: ['outage'], blocks: 520 }),
    ({ round, observation }, world) => {
      const { hex } = world.keys.mortal[0]!;
      const miss = observation.height - OUTAGE_HEIGHT + 1n;
      if (round > 0) timeouts.push(miss);
      if (world.stakeOf(hex) < observation.before.validators.get(hex)!.stake) slashes.push(miss);
    },
  );
  assert.ok(timeouts.at(-1)! <= 30n, `timeouts at misses ${timeouts}`);
  assert.deepEqual(slashes, [500n]);
});

test('invalid arguments are refused', () => {
  const invalid = [
    '--seed 1 --seeds 2',
    '--seeds 3..2',
    '--strategy x',
    '--tactics steer,x',
    '--rules x',
    '--blocks 0',
    '--protocol-version 3',
    '--protocol-version 4 --upgrade yes',
    '--upgrade-from 6',
    '--nodes 4',
  ];
  for (const line of invalid) assert.throws(() => parseLedgerArgs(line.split(' ')), UsageError, line);
});
