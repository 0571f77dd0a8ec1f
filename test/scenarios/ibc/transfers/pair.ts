import { ibcLocalnetLayout, type Side } from '#local-network/files.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import type { Mode } from '#test/support/networks/test-node.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';

/** Empty blocks let packets time out, and clients expire. A leader that is down delays a block by this long. */
const INTERVALS = { empty_block_interval_ms: 4_000 };
/** The shortest epochs, so that a run crosses many. Neither downtime nor a slash unstakes a validator. */
const PARAMS = { validator_epoch_blocks: '4', validator_maximum_missed_blocks: '100000', validator_minimum_stake: '1' };

/** Network `a` has four validators, and begins without IBC. Network `b` has IBC from its genesis. */
export interface Pair extends Readonly<Record<Side, TestNetwork>>, ScenarioContext {
  /** The mode that a node needs from the part `transfers` on. */
  modeOf(side: Side, number: number): Mode;
}

interface PairOptions {
  readonly validatorsOfB: number;
  /** The names of the nodes that are killed from the part `transfers` on, such as `a1`. */
  readonly victims: readonly string[];
}

export async function startPair(scenario: ScenarioContext, { validatorsOfB, victims }: PairOptions): Promise<Pair> {
  const layout = ibcLocalnetLayout(scenario.directory);
  const modeOf: Pair['modeOf'] = (side, number) => (victims.includes(side + number) ? 'process' : 'shared');
  // One after the other, so that they choose different ports. The part `checkpoints` kills all nodes of a.
  const b = await TestNetwork.start(layout.b.directory, {
    validators: validatorsOfB,
    mode: (number) => modeOf('b', number),
    genesis: { ...INTERVALS, features: ['ibc'], params: { ...PARAMS, validator_unstaking_blocks: '2419200' } },
  });
  scenario.defer(() => b.stop());
  const a = await TestNetwork.start(layout.a.directory, {
    validators: 4,
    mode: 'process',
    genesis: { ...INTERVALS, params: PARAMS },
  });
  scenario.defer(() => a.stop());
  return { ...scenario, a, b, modeOf };
}
