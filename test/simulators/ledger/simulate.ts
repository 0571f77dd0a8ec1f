import { sha256 } from '#wasm/hash/hash.ts';
import { RandomSource } from '../kit/random-source.ts';
import { withBrokenRule } from './broken-rules.ts';
import { NodeMempool } from './node/node-mempool.ts';
import { Oracle } from './oracle/oracle.ts';
import { Violation } from './oracle/violation.ts';
import { type Scenario, UPGRADE_HEIGHT } from './scenario.ts';
import { STRATEGIES } from './strategies.ts';
import { TACTICS } from './tactics/tactics.ts';
import { Chain, type Tampering } from './world/chain.ts';
import { genesisOf } from './world/genesis.ts';
import { type SharedMempool, unlimitedMempool } from './world/mempool.ts';
import { type Produced, Producer } from './world/producer.ts';
import { World } from './world/world.ts';

export interface FailedRun {
  readonly scenario: Scenario;
  readonly height: number;
  readonly violation: Violation;
}

type Watch = (produced: Produced, world: World) => void;

/**
 * Runs a scenario up to its first violation. A shorter run is a prefix of a longer one.
 * @param watch sees each block before the oracle does
 */
export function simulate(scenario: Scenario, watch?: Watch): Promise<FailedRun | null> {
  return withBrokenRule(scenario.rules, (bug) => {
    const world = worldOf(scenario, bug);
    const mempool = world.hasNode ? new NodeMempool(world, bug.node) : unlimitedMempool();
    return run(scenario, world, mempool, watch).finally(() => mempool.stop());
  });
}

async function run(scenario: Scenario, world: World, mempool: SharedMempool, watch?: Watch): Promise<FailedRun | null> {
  // Each tactic has its own random stream, so removing one changes the others little.
  const tactics = scenario.tactics.map((name) => TACTICS[name][0](world, RandomSource.of(scenario.seed, name)));
  const producer = new Producer(world, tactics, mempool);
  const oracle = new Oracle(world);
  while (world.chain.height <= scenario.blocks) {
    const height = Number(world.chain.height);
    try {
      const produced = await producer.next();
      watch?.(produced, world);
      oracle.check(produced.observation);
    } catch (cause) {
      // An exception in the ledger or the schedule would stop every node.
      const violation = cause instanceof Violation ? cause : new Violation('halt', String(cause), { cause });
      return { scenario, height, violation };
    }
  }
  return null;
}

function worldOf({ seed, strategy, protocolVersion, upgrades, upgradeFrom }: Scenario, tampering: Tampering): World {
  const network = STRATEGIES[strategy].network(RandomSource.of(seed, 'network'));
  const genesis = genesisOf(network, upgrades ? upgradeFrom : protocolVersion, RandomSource.of(seed, 'genesis'));
  const chain = new Chain(genesis, sha256(Buffer.from(`seed ${seed}`)), tampering);
  return new World(chain, network, upgrades ? { version: protocolVersion, height: UPGRADE_HEIGHT } : null);
}
