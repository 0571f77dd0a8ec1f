import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { levelTargets } from '#actors/pocket/p2p/core/tree/plan.ts';
import { repairMsFor, stepMsFor } from '#actors/pocket/p2p/core/tree/timing.ts';
import { parseRainTreeArgs } from './args.ts';
import { DEFAULT_LINKS, simulate } from './simulate.ts';
import { checkTargets, FAULTS } from './targets.ts';

const HEALTHY = { nodes: 100, dead: 0, silent: 0, ...DEFAULT_LINKS };

describe('a simulated tree', () => {
  for (const faults of FAULTS) {
    it(`reaches every honest node with few copies: ${JSON.stringify(faults)}`, () => {
      checkTargets(27, faults, 10);
      checkTargets(100, faults, 5);
    });
  }

  it('misses honest nodes without repair', () => {
    assert.throws(() => checkTargets(100, FAULTS[3], 5, 'tree_without_repair'), /an honest node was missed/);
  });

  it('reaches the only honest member within the guarantee', () => {
    const stepMs = stepMsFor(HEALTHY.sizeBytes);
    const guaranteeMs = levelTargets(27).length * stepMs + repairMsFor(stepMs);
    const direct = simulate('direct', { ...HEALTHY, nodes: 27 }, [1, 1]);
    const tree = simulate('tree', { ...HEALTHY, nodes: 27, silent: 0.97 }, [1, 20]);
    assert.equal(tree.coverage_min, 1);
    assert.ok(tree.seconds_max > repairMsFor(stepMs) / 1_000, 'no run made the member ask all its neighbours');
    assert.ok(tree.seconds_max <= guaranteeMs / 1_000 + direct.seconds_max, `${tree.seconds_max} s`);
  });

  it('sends far fewer copies than gossipsub, and the same for the same seed', () => {
    const [tree, gossipsub] = [simulate('tree', HEALTHY, [1, 2]), simulate('gossipsub', HEALTHY, [1, 2])];
    assert.equal(gossipsub.coverage_min, 1);
    assert.ok(gossipsub.copies_per_node > 3 * tree.copies_per_node);
    assert.deepEqual(simulate('tree', HEALTHY, [1, 2]), tree);
  });
});

describe('the options of sim:raintree', () => {
  it('are parsed', () => {
    assert.equal(parseRainTreeArgs(['--help']), null);
    assert.deepEqual(parseRainTreeArgs('--nodes 27 --dead .1 --silent 0.33 --seeds 3..9 --json'.split(' ')), {
      conditions: { nodes: 27, dead: 0.1, silent: 0.33, ...DEFAULT_LINKS },
      seeds: [3, 9],
      hasRepair: true,
      json: true,
    });
  });

  it('are refused with the name of the option', () => {
    const bad = [
      '--nodes 1',
      '--nodes 1e9',
      '--dead 33',
      '--silent x',
      '--dead 0.5 --silent 0.5',
      '--seeds 9..1',
      '--no',
    ];
    for (const line of bad) assert.throws(() => parseRainTreeArgs(line.split(' ')), new RegExp(line.split(' ')[0]!));
  });
});
