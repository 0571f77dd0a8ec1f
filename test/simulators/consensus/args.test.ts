import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UsageError } from '../kit/options.ts';
import { formatMissedBug } from '../kit/progress.ts';
import { commandOf, help, parseSimulationArgs, scenarioOf } from './args.ts';
import { RULES } from './broken-rules.ts';
import { ALL_FAULTS, FAULTS } from './faults/faults.ts';
import { failure } from './scenario.ts';
import { shrink } from './shrink.ts';

function options(...args: string[]) {
  const parsed = parseSimulationArgs(args);
  assert.ok(parsed);
  return parsed;
}

test('seeds, nodes and faults are parsed as documented', () => {
  const { seeds, nodes, faults, rules, json } = options('--seeds', '1..200', '--nodes', '4..10', '--json');
  assert.deepEqual([seeds, nodes, faults, rules, json], [[1, 200], [4, 10], ALL_FAULTS, null, true]);
  assert.deepEqual(options('--seed', '7').seeds, [7, 7]);
  assert.deepEqual(options('--faults', 'loss,clocks').faults, ['loss', 'skew', 'drift']);
  assert.deepEqual(options('--faults', 'none').faults, []);
  assert.deepEqual(options('--rules', 'duplicate-signers').seeds, [1, 500]);
});

test('invalid arguments are rejected and named', () => {
  const wrong = [
    ['--seeds', '9..1'],
    ['--seeds', 'x'],
    ['--nodes', '0'],
    ['--nodes', '201'],
    ['--election', 'lottery'],
    ['--faults', 'rain'],
    ['--rules', 'none'],
    ['--jobs', '0'],
    ['--rtt', '0'],
    ['--rtt', '300..100'],
    ['--bandwidth', '1000'],
    ['--rtt', '100', '--bandwidth', '20M'],
    ['--block-kb', '4001'],
    ['--seed', '1', '--seeds', '1..2'],
    ['--seed', '1', '--seed', '2'],
    ['--no-such-option'],
    ['stray'],
    ['--faults', 'pause'],
    ['--topology', '--faults', 'twins'],
  ];
  for (const args of wrong) assert.throws(() => parseSimulationArgs(args), UsageError, args.join(' '));
  assert.throws(() => parseSimulationArgs(['--faults', 'rain']), /"rain"/);
  assert.throws(() => parseSimulationArgs(['--seed', 'x']), /^Error: --seed takes/);
  assert.throws(() => parseSimulationArgs(['--seed', '1', '--seed', '2']), /give --seed once/);
});

test('the command of a run repeats its links and its block size', () => {
  const given = options('--rtt', '100..300', '--bandwidth', '20000', '--block-kb', '50');
  assert.deepEqual(given.wideArea, { rttMs: [100, 300], kbitPerSecond: [20_000, 20_000] });
  const command = commandOf({ ...given, seed: 1, nodes: 4, faultsMs: 1_000, real: false });
  const again = options(...command.split(' ').slice(4));
  assert.deepEqual([again.wideArea, again.blockKb], [given.wideArea, 50]);
});

test('help names every fault and every rule set', () => {
  const text = help();
  for (const name of [...Object.keys(FAULTS), ...RULES]) assert.ok(text.includes(`  ${name} `), name);
});

test('a failure is shrunk to a shorter run with the same violation, and its command reproduces it', () => {
  const broken = options('--rules', 'duplicate-signers');
  const failed = failure(scenarioOf(broken, 5));
  assert.ok(failed, formatMissedBug('sim', 'duplicate-signers', 5));
  const shortest = shrink(failed);
  assert.equal(shortest.violation.invariant, failed.violation.invariant);
  assert.ok(shortest.scenario.faults.length <= failed.scenario.faults.length);
  assert.deepEqual(shortest.scenario.faults, ['forge'], 'the forging validator is all it takes');
  const again = parseSimulationArgs(commandOf(shortest.scenario).split(' ').slice(4))!;
  assert.equal(failure(scenarioOf(again, again.seeds[0]))?.message, shortest.message);
});
