import type { LeaderElection } from '#chain/genesis/genesis.ts';
import { RandomSource } from '../../kit/random-source.ts';
import type { Range, WideAreaProfile } from '../../kit/wide-area.ts';
import { Coalition } from '../byzantine/coalition.ts';
import { addCounts, type Fault, type FaultCounts, INCIDENTS } from '../faults/faults.ts';
import { FaultInjector } from '../faults/injector.ts';
import { drawLongIntervalMs } from '../idle/empty-interval.ts';
import { runWake } from '../idle/wake.ts';
import { Violation } from '../invariants.ts';
import { checkRejoin, checkTraffic } from './bounds.ts';
import { drawIncident, runIncident } from './incidents.ts';
import { drawLayout } from './layout.ts';
import { TopologyWorld } from './topology-world.ts';
import { Transfer } from './transfer.ts';

/** Every twentieth seed has 100 validators. Most others are small, because CPU time grows with the square of the size. */
const LARGE_EVERY = 20;
const LARGE = 100;
const SIZES = [4, 4, 4, 4, 5, 5, 5, 6, 6, 7, 7, 8, 10, 13, 16, 36];
/** Larger networks have no random faults before their incident, and no sortition unless it is asked for. */
const SMALL = 10;
/** One data centre, one continent, the world, and the worst case. */
const RTTS_MS: readonly Range[] = [
  [2, 10],
  [20, 100],
  [20, 300],
  [300, 300],
];
/** Full nodes have chosen their sources by then. */
const WARM_BLOCKS = 2;
const CALM_BLOCKS = 3;
const WARM_MS = 120_000;

export interface TopologyScenario {
  readonly seed: number;
  readonly nodes: number;
  readonly faults: readonly Fault[];
  /** The duration of the random faults. Incidents draw their own. */
  readonly faultsMs: number;
  readonly election: LeaderElection | null;
  readonly wideArea: WideAreaProfile | null;
  readonly protocolVersion: number;
}

export function drawValidatorCount(seed: number): number {
  return seed % LARGE_EVERY === 0 ? LARGE : RandomSource.of(seed, 'nodes').pick(SIZES);
}

/** The timeouts are the product's defaults, and blocks come every 500 ms: by the empty interval, or under load. */
export function createTopology({ seed, nodes, faults, election, protocolVersion }: TopologyScenario): TopologyWorld {
  const random = RandomSource.of(seed, 'layout');
  const layout = drawLayout(random, nodes);
  const drawn = nodes <= SMALL && random.happens(0.15) ? 'sortition' : 'round_robin';
  return new TopologyWorld(
    layout,
    seed,
    { emptyBlockIntervalMs: drawLongIntervalMs(seed, faults) ?? 500, election: election ?? drawn },
    { version: protocolVersion },
  );
}

/** Checks the bounds without faults, after random faults, and around incidents. @throws Violation */
export function runTopology(
  world: TopologyWorld,
  { seed, nodes, faults, faultsMs, wideArea }: TopologyScenario,
): FaultCounts {
  const random = RandomSource.of(seed, 'topology');
  const rttMs = random.pick(RTTS_MS);
  const isIdle = drawLongIntervalMs(seed, faults) !== null;
  if (isIdle) world.mempools.fill();
  warmUp(world.connect(seed, wideArea ?? { rttMs, kbitPerSecond: null }));
  checkCalm(world, random);
  const counts: FaultCounts = isIdle ? { idle: 1 } : {};
  const kinds = INCIDENTS.filter((kind) => faults.includes(kind));
  if (faults.length > kinds.length && (kinds.length === 0 || (nodes <= SMALL && random.happens(0.3)))) {
    const injector = new FaultInjector(world, seed, new Set(faults), faultsMs, new Coalition());
    world.run(faultsMs);
    injector.end();
    if (isIdle) world.mempools.fill();
    addCounts(counts, injector.counts);
    checkRejoin(world);
  }
  for (const kind of random.sample(kinds, 1)) {
    world.run(random.between(0, world.settings.blockIntervalMs));
    runIncident(world, drawIncident(world, random, kind));
    counts[kind] = 1;
  }
  if (isIdle && nodes <= SMALL) {
    // Validator 0 connects the others.
    const optional = world.validators.slice(1).map(({ node }) => node);
    runWake(world, RandomSource.of(seed, 'wake'), optional);
    counts.wake = 1;
  }
  return counts;
}

/** Starts all nodes, and waits for their first blocks. @throws Violation */
export function warmUp(world: TopologyWorld) {
  const isWarm = world.start().run(WARM_MS, () => world.nodes.every(({ height }) => height >= WARM_BLOCKS));
  if (!isWarm) throw new Violation('liveness', `not all nodes reach height ${WARM_BLOCKS}`);
}

/** Measures some blocks, and sends a transfer to each full node and to one node of each other role. */
function checkCalm(world: TopologyWorld, random: RandomSource) {
  const entries = world.hosts.filter(
    (host) => host.role === 'full_node' || host === world.hosts.find(({ role }) => role === host.role),
  );
  checkTraffic(world, CALM_BLOCKS);
  for (const entry of entries) new Transfer(world, random, entry).check();
}
