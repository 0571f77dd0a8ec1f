import assert from 'node:assert/strict';
import { levelTargets } from '#actors/pocket/p2p/core/tree/plan.ts';
import { DEFAULT_LINKS, type Method, type Summary, simulate } from './simulate.ts';

export const FAULTS = [
  { dead: 0, silent: 0 },
  { dead: 0.1, silent: 0 },
  { dead: 0.33, silent: 0 },
  { dead: 0, silent: 0.1 },
  { dead: 0, silent: 0.33 },
] as const;

/** Simulates a tree and asserts what docs/protocol/p2p.md promises for it. */
export function checkTargets(
  nodes: number,
  faults: (typeof FAULTS)[number],
  seeds: number,
  method: Method = 'tree',
): Summary {
  const summary = simulate(method, { nodes, ...faults, ...DEFAULT_LINKS }, [1, seeds]);
  const check = (holds: boolean, what: string): void =>
    assert.ok(holds, `${what}: ${JSON.stringify({ nodes, ...faults, ...summary })}`);
  const levels = levelTargets(nodes).length;
  check(summary.coverage_min === 1, 'an honest node was missed');
  check(summary.copies_per_node_max <= 1.3, 'too many copies per node');
  if (faults.dead + faults.silent === 0) {
    check(summary.leader_copies_max <= 2 * levels, 'the leader sent too many copies');
    check(summary.hops_max <= levels + 1, 'too many hops');
    check(nodes !== 100 || summary.seconds_median <= 0.75, 'too slow');
  }
  check(nodes !== 100 || summary.seconds_median <= 1.8, 'too slow under faults');
  return summary;
}
