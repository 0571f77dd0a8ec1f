import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import { runSeed } from './batch.ts';
import { balanceChange } from './oracle/facts.ts';
import { poolRewardOf } from './oracle/funds.ts';
import type { Weights } from './oracle/observation.ts';
import { allowanceFor } from './oracle/turns.ts';
import { type Choices, scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';
import { STRATEGIES } from './strategies.ts';
import { MESSAGE_TYPES } from './tactics/moves.ts';
import type { TacticName } from './tactics/tactics.ts';
import { assertSafe } from './testing.ts';

/** An adversary that finds nothing may only be weak. These tests show what it can do. */

for (const [strategy, check] of [
  ['ambush', 'rounds'],
  ['short-epochs', 'share'],
  ['free-evidence', 'cover'],
  ['abandoned-branch', 'cover'],
  ['listed-keys', 'consent'],
] as const) {
  test(`${strategy} breaks version 4, and not the latest`, async () => {
    const { tactics } = STRATEGIES[strategy];
    assert.equal(
      (await simulate(scenarioOf(1, { strategy, tactics, protocolVersion: 4, blocks: 1_000 })))?.violation.check,
      check,
    );
    await assertSafe(scenarioOf(1, { strategy }));
  });
}

test('the search finds by itself that pausing takes turns from others, and only in version 4', async () => {
  const takenAt = async (protocolVersion: number): Promise<number> => {
    let taken = 0;
    let everyone: Weights | undefined;
    await assertSafe(
      scenarioOf(2, { strategy: 'search-turns', protocolVersion, blocks: 200 }),
      ({ observation }, { hostile }) => {
        everyone ??= observation.before.set;
        taken += Number(hostile.has(observation.proposer) && !hostile.has(observation.leaderWith(everyone)));
      },
    );
    return taken;
  };
  assert.ok((await takenAt(4)) >= 5);
  assert.equal(await takenAt(5), 0);
});

test('a holder of 13.1 % leads under 15 % of 12,000 blocks, and gets nobody slashed with a limit of 3', async (t) => {
  let [led, pauses, longestMiss] = [0, 0, 0];
  // The oracle objects to any slash of an honest validator.
  await assertSafe(scenarioOf(1, { strategy: 'takeover', blocks: 12_000 }), ({ observation }, { hostile }) => {
    const { proposer, transactions, after } = observation;
    assert.equal(after.params.get('validator_maximum_missed_blocks'), '3');
    led += Number(hostile.has(proposer));
    pauses += transactions.filter(({ message, error }) => message.type === 'utility.MessagePause' && !error).length;
    for (const { missedBlocks } of after.validators.values()) longestMiss = Math.max(longestMiss, missedBlocks);
  });
  t.diagnostic(`led ${led} blocks, paused ${pauses} times, and made a victim miss ${longestMiss} in a row`);
  assert.ok(led < 0.15 * 12_000);
  assert.ok(pauses > 1_000 && longestMiss > 3);
});

test('a holder of 33 % gains no reward by timestamps, pausing or stuffing blocks', async (t) => {
  // Its net income, as a share of what the pool paid. One epoch, so that all runs have the same draws.
  const shareWith = async (...tactics: TacticName[]): Promise<number> => {
    let [income, paid] = [0n, 0n];
    const scenario = scenarioOf(1, { strategy: 'siege', tactics: ['subsidize', ...tactics], blocks: 1_200 });
    await assertSafe(scenario, ({ observation }, { hostile }) => {
      for (const address of hostile) income += balanceChange(observation, address);
      paid += poolRewardOf(observation);
    });
    const share = Number(income) / Number(paid);
    t.diagnostic(`${tactics.join() || 'passive'}: ${share.toFixed(4)}`);
    return share;
  };
  const passive = await shareWith();
  assert.ok(Math.abs(passive - 0.33) < 0.04);
  // A timestamp shifts a payout by a few blocks, whose proposers are drawn at random.
  for (const tactic of ['stamp-ahead', 'stamp-behind'] as const)
    assert.ok((await shareWith(tactic)) < passive + 0.002, tactic);
  for (const tactic of ['steer', 'stuff'] as const) assert.ok((await shareWith(tactic)) < passive, tactic);
});

/** The adversary's blocks in a run that the oracle accepts. This seed has epochs of 4 blocks. */
async function ledInShortEpochs(choices: Choices): Promise<number> {
  const { led, failures } = await runSeed({ seed: 2, args: { strategy: 'short-epochs', ...choices } });
  assert.deepEqual(failures, []);
  return led;
}

test('choosing seeds pays with very short epochs, and a hidden lock pays more, within the allowance', async (t) => {
  const blocks = 3_000;
  const ledWith = (...tactics: TacticName[]) => ledInShortEpochs({ tactics, blocks });
  const [passive, grinding, hiding] = [await ledWith(), await ledWith('grind'), await ledWith('hide-lock')];
  t.diagnostic(`led ${passive}, ${grinding} and ${hiding} of ${blocks} blocks`);
  assert.ok(grinding > passive + 60, `${grinding} blocks against ${passive}`);
  assert.ok(hiding > grinding + 60, `${hiding} blocks against ${grinding}`);
  assert.ok(hiding / blocks < 0.33 + allowanceFor(4), `${hiding} blocks`);
});

test('version 5 has no hidden locks', async () => {
  const ledWith = (tactic: TacticName) => ledInShortEpochs({ tactics: [tactic], blocks: 300, protocolVersion: 5 });
  assert.equal(await ledWith('hide-lock'), await ledWith('grind'));
});

test('the cover of a slash ends after 100,000 blocks, unless the validator stays paused', async () => {
  const slashes: bigint[] = [];
  await assertSafe(scenarioOf(1, { strategy: 'outlast-cover' }), ({ observation: { height, transactions } }) => {
    for (const { signer } of transactions) if (signer === null) slashes.push(height);
  });
  assert.deepEqual(slashes, [1n, 1n, 100_002n]);
});

test('the adversary commits every message type, and all but governance succeed', async () => {
  const missing = new Set(MESSAGE_TYPES);
  const alone: Choices = { strategy: 'messages', tactics: ['spray'] };
  const amongHolders: Choices = { strategy: 'rounding', tactics: ['delegate', 'referenda', 'spray'] };
  // The first three runs are enough. The others keep the test valid when the moves change.
  const runs = [scenarioOf(14, alone), scenarioOf(7, amongHolders), scenarioOf(15, alone)];
  for (let seed = 1; seed <= 60; seed++) runs.push(scenarioOf(seed, alone), scenarioOf(seed, amongHolders));
  for (const run of runs) {
    if (missing.size === 0) break;
    await assertSafe(run, ({ block, observation }, { hostile }) => {
      for (const [index, { message, signer, error }] of observation.transactions.entries()) {
        if (signer !== null && !hostile.has(signer)) continue;
        if (error !== (isGovernanceMessage(message) ? 'NOT_OWNER' : null)) continue;
        missing.delete(message.type);
        missing.delete(block.transactions[index]!.transaction.message.type);
      }
    });
  }
  assert.deepEqual([...missing], []);
});

for (const [strategy, expected] of [
  ['floods', ['MEMPOOL_FULL', 'SENDER_LIMIT', 'TX_EXPIRED', 'Send', 'Unpause', 'ReferendumVote', 'StakeUndelegate']],
  ['forecasts', ['INSUFFICIENT_FUNDS', 'Batch', 'ReferendumExecute']],
  ['outsider', ['QUORUM_AT_RISK', 'Send', 'StakeDelegate']],
] as const) {
  test(`${strategy} reaches the node's limits, and honest users reach their goals`, async () => {
    const missing = new Set<string | null>(expected);
    const { tactics, extras = [] } = STRATEGIES[strategy];
    await assertSafe(scenarioOf(1, { strategy, tactics: [...tactics, ...extras] }), ({ observation }, { hostile }) => {
      for (const refusal of observation.node!.refusals) missing.delete(refusal);
      for (const { message, signer, error } of observation.transactions) {
        if (error === null && !hostile.has(signer!)) missing.delete(message.type.replace('utility.Message', ''));
      }
    });
    assert.deepEqual([...missing], []);
  });
}
