import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import {
  ACTOR_FAULTS,
  CHAOS_ACTORS,
  CHAOS_MODES,
  type ChaosAction,
  type ChaosMode,
  createChaosPlan,
  formatChaosAction,
  NODE_FAULTS,
} from './plan.ts';

/** As many as an hour of chaos does. */
const LENGTH = 500;

const seeds = fc.nat({ max: Number.MAX_SAFE_INTEGER });
const sizes = fc.integer({ min: 1, max: 32 });
const modes = fc.constantFrom(...CHAOS_MODES);

function actsOf(mode: ChaosMode, nodes: number, seed: number): { covering: ChaosAction[]; all: ChaosAction[] } {
  const { coverage, acts } = createChaosPlan(mode, nodes, seed);
  const all = Array.from({ length: LENGTH }, () => acts.next().value);
  return { covering: all.slice(0, coverage), all };
}

const sorted = (values: Iterable<string>): string[] => [...new Set(values)].sort();

describe('the chaos plan', () => {
  it('is the same for the same seed, and differs for another seed', async () => {
    await fc.assert(
      fc.property(modes, sizes, seeds, (mode, nodes, seed) => {
        assert.deepEqual(actsOf(mode, nodes, seed), actsOf(mode, nodes, seed));
      }),
    );
    const plans = new Set(Array.from({ length: 50 }, (_, seed) => JSON.stringify(actsOf('all', 4, seed).covering)));
    assert.equal(plans.size, 50);
  });

  it('begins with every kind of actor, ten actor crashes, and every fault', async () => {
    await fc.assert(
      fc.property(modes, sizes, seeds, (mode, nodes, seed) => {
        const { covering } = actsOf(mode, nodes, seed);
        const onActors = covering.filter((act) => act.kind === 'actor');
        const onNodes = covering.filter((act) => act.kind === 'node');
        if (mode === 'nodes') assert.equal(onActors.length, 0);
        else {
          assert.deepEqual(sorted(onActors.map(({ actor }) => actor)), sorted(CHAOS_ACTORS));
          assert.deepEqual(sorted(onActors.map(({ by }) => by)), sorted(ACTOR_FAULTS));
          assert.ok(onActors.length >= 10);
        }
        const expected = mode === 'actors' ? [] : sorted(NODE_FAULTS);
        assert.deepEqual(sorted(onNodes.map(({ by }) => by)), expected);
      }),
    );
  });

  it('targets only what exists, stays within bounds, and continues in its mode', async () => {
    await fc.assert(
      fc.property(modes, sizes, seeds, (mode, nodes, seed) => {
        const { all } = actsOf(mode, nodes, seed);
        for (const act of all) {
          assert.ok(act.node >= 1 && act.node <= nodes && Number.isInteger(act.node));
          if (mode !== 'all') assert.equal(`${act.kind}s`, mode);
          if (act.by === 'SIGSTOP') assert.ok(act.forMs >= 3_000 && act.forMs <= 6_000);
        }
      }),
      { numRuns: 20 },
    );
    const { all } = actsOf('all', 4, 1);
    assert.deepEqual(sorted(all.map(({ node }) => String(node))), ['1', '2', '3', '4']);
    assert.deepEqual(sorted(all.slice(13).map(({ kind }) => kind)), ['actor', 'node']);
  });

  it('is described in words', () => {
    assert.equal(
      formatChaosAction({ kind: 'actor', node: 2, actor: 'consensus', by: 'loop' }),
      'node 2 consensus by loop',
    );
    assert.equal(formatChaosAction({ kind: 'node', node: 1, by: 'SIGKILL' }), 'node 1 by SIGKILL');
    assert.equal(
      formatChaosAction({ kind: 'node', node: 1, by: 'SIGSTOP', forMs: 4_210 }),
      'node 1 by SIGSTOP for 4.2 s',
    );
  });
});
