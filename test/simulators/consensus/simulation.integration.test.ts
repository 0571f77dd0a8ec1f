import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { hotpokt } from '#actors/pocket/consensus/core/rules.ts';
import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { CodedError } from '#runtime/errors.ts';
import { commandOf } from './args.ts';
import type { BrokenRules } from './broken-rules.ts';
import { ALL_FAULTS } from './faults/faults.ts';
import { signaturesFit } from './node/keys.ts';
import { safeSigner } from './node/signer.ts';
import { LifeWorld } from './recovery/life-world.ts';
import { delayBlocks } from './recovery/troubles.ts';
import { failure, type Scenario, simulate } from './scenario.ts';

/**
 * Runs the seeds. A failure includes the command that reproduces it. Networks of 4 to 10 validators, with model and
 * with real signatures, are left to the scenario `simulation`.
 */
function run(from: number, count: number, scenario: Omit<Scenario, 'seed'>) {
  for (let seed = from; seed < from + count; seed++) {
    const failed = failure({ ...scenario, seed });
    if (failed) assert.fail(`${failed.message}\n${commandOf(failed.scenario)}\n${failed.history.join('\n')}`);
  }
}

/** The recorded seed must show the bug. If it does not, the failure names one that does. */
function assertCaught(scenario: Scenario, broken: BrokenRules): void {
  const isCaught = (seed: number) =>
    (failure({ ...scenario, seed }, broken)?.violation.invariant ?? 'liveness') !== 'liveness';
  if (isCaught(scenario.seed)) return;
  const found = Array.from({ length: 500 }, (_, index) => index + 1).find(isCaught);
  assert.fail(`Seed ${scenario.seed} does not catch the bug. ${found ? `Record seed ${found}.` : 'No other does.'}`);
}

test('networks too small to tolerate a faulty validator stay safe and live', () => {
  run(1, 8, { nodes: 1 });
  run(1, 8, { nodes: 2 });
  run(1, 8, { nodes: 3 });
});

test('networks on slow wide-area links stay safe and live under any fault', () =>
  run(1, 4, { nodes: [4, 7], wideArea: { rttMs: [100, 300], kbitPerSecond: [100, 1_000] } }));

test('no honest node executes a body that a leader has swapped', () => run(1, 12, { nodes: 4, faults: ['swap'] }));

test('a fast leader does not fail every round of overloaded replicas', () =>
  run(749_920, 1, { nodes: 4, faults: ['life'] }));

test('rounds grow when every block is prepared just before a timeout, and decided in the next round', () => {
  const world = new LifeWorld(1, LATEST_VERSION);
  world.start().setLoad(true);
  world.advance(4);
  delayBlocks(world, 2_640);
});

test('the same seed gives the same run, in this process and in another one', () => {
  const scenario: Scenario = { seed: 5, nodes: [4, 10] };
  const { digest } = simulate(scenario);
  assert.equal(simulate(scenario).digest, digest);
  assert.notEqual(simulate({ ...scenario, seed: 6 }).digest, digest);
  const script = `import { simulate } from ${JSON.stringify(new URL('./scenario.ts', import.meta.url).href)};
    console.log(simulate(${JSON.stringify(scenario)}).digest);`;
  const other = execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  assert.equal(other.trim(), digest);
});

test('with a quorum of only half of the validators, the network forks', () => {
  const half = (count: number, n: number) => 2 * count >= n;
  const broken: BrokenRules = {
    mistake: 'half of the validators are a quorum',
    shownBy: ['partition', 'crash'],
    rules: (keys) => ({
      isQuorum: (validators, ballots) => half([...ballots].length, validators.list.length),
      verifyQc(qc, validators) {
        const enough = half(qc.signatures.length, validators.list.length);
        if (!enough || !signaturesFit(qc, validators, NETWORK_ID, keys.verify))
          throw new CodedError('QC_TOO_FEW_SIGNERS', 'invalid');
      },
    }),
    signer: safeSigner,
  };
  assertCaught({ seed: 1, nodes: 4, faults: broken.shownBy }, broken);
});

test('validators whose core forgets its locks are stopped by their signers alone', () => {
  const rules = () => ({ mayPrepare: () => true });
  const careless: BrokenRules = {
    mistake: 'neither core nor signer locks',
    shownBy: ['lie', 'siege', 'partition'],
    rules,
    signer(all) {
      const safe = safeSigner({ ...hotpokt, ...all });
      return { ...safe, decide: (state, ...rest) => safe.decide({ ...state, lockedQc: null }, ...rest) };
    },
  };
  const scenario: Scenario = { seed: 155, nodes: [4, 10], faults: careless.shownBy };
  assertCaught(scenario, careless);
  simulate(scenario, { ...careless, signer: safeSigner });
});

test('repeated messages do not fill the slow links of partly connected validators', () => {
  // A long empty interval would change these recorded runs.
  const faults = ALL_FAULTS.filter((fault) => fault !== 'idle');
  for (const seed of [754_878, 755_647]) assert.ifError(failure({ seed, nodes: [4, 10], faults }));
});
