import { equalBytes } from '#chain/encoding/hex.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { Violation } from '../invariants.ts';
import { modelKeys } from '../node/keys.ts';
import { MemoryJournal } from '../node/memory-journal.ts';
import type { SimulatedNode } from '../node/node.ts';
import { failedRounds } from '../testing.ts';
import { World } from '../world/world.ts';

/** The limit that the manual states: n blocks take at least n - 3 intervals. */
const SAVED_INTERVALS = 3;
/** A wrong clock can make one more block early. */
const SKEWED_INTERVALS = SAVED_INTERVALS + 1;
const BURSTS = 3;

/** Creates honest validators whose chain saves time while it is idle. @param version the latest one to draw */
export function createBurstWorld(seed: number, version: number): World {
  const random = RandomSource.of(seed, 'burst world');
  const blockIntervalMs = random.pick([300, 500, 500, 3_000]);
  const world = new World(
    modelKeys(random.pick([1, 2, 4, 4, 7])),
    seed,
    {
      blockIntervalMs,
      emptyBlockIntervalMs: blockIntervalMs * random.pick([1, 2, 2, 2.5, 100]),
      election: random.happens(0.25) ? 'sortition' : 'round_robin',
    },
    { version: random.happens(0.3) ? random.between(1, version + 1) : version },
  );
  if (random.happens(0.2)) world.network.spread(seed, { rttMs: [20, 300], kbitPerSecond: null });
  const [maxSkewMs, patientShare, hasJournals] = [
    random.pick([0, 0, 30, 900]),
    random.pick([0, 0.5]),
    random.happens(0.5),
  ];
  return world.addValidators(() => {
    const journal = new MemoryJournal();
    return {
      skewMs: random.between(-maxSkewMs, maxSkewMs + 1),
      lacksEarlyBlocks: random.happens(patientShare),
      ...(hasJournals && { journal: () => journal }),
    };
  });
}

/**
 * Alternates idle times with load, in some runs with restarts, and checks the block rate in true time. Without
 * restarts, no round may be lost.
 * @throws Violation
 */
export function runBursts(world: World, random: RandomSource) {
  const { blockIntervalMs } = world.settings;
  const rate = new RateCheck(world);
  const hasRestarts = random.happens(0.5);
  for (let burst = 0; burst < BURSTS; burst++) {
    world.run(random.between(0, 20 * blockIntervalMs));
    const height = world.checker.height + random.between(1, 12);
    world.mempools.fill(height);
    if (hasRestarts) world.after(random.between(0, 2 * blockIntervalMs), () => restart(world, random, rate));
    if (!world.run(600_000, () => world.nodes.every((node) => node.height >= height)))
      throw new Violation('liveness', `a burst does not reach height ${height}`);
  }
  rate.check();
  const lost = failedRounds(world.nodes[0]!.disk.committed);
  // Under sortition, distant candidates can both lead a round, with or without early blocks.
  const canRace = world.settings.election === 'sortition' && world.network.wideArea !== null;
  if (lost > 0 && !hasRestarts && !canRace) throw new Violation('rate', `${lost} rounds were lost without a fault`);
}

function restart(world: World, random: RandomSource, rate: RateCheck) {
  const node = random.pick(world.nodes);
  node.crash(random.pick(['actor', 'process', 'power'] as const));
  world.after(random.between(0, 500), () => node.start());
  rate.onRestart(node);
}

/** Measures when the blocks were proposed, by the world's clock and not by their timestamps. */
class RateCheck {
  readonly #world: World;
  readonly #proposals: { node: SimulatedNode; height: bigint; timestampMs: bigint; atMs: number }[] = [];
  readonly #isSkewed: boolean;
  /** A validator that has missed a proposal must trust a timestamp. With wrong clocks, that can gain their offset. */
  #trustedMs = 0;

  constructor(world: World) {
    this.#world = world;
    this.#isSkewed = world.nodes.some(({ options }) => options.skewMs !== 0);
    world.intercept = (node, effect) => {
      if (effect.kind === 'ask' && effect.ask.kind === 'propose')
        this.#proposals.push({
          node,
          height: effect.ask.height,
          timestampMs: effect.ask.timestamp_ms,
          atMs: world.nowMs,
        });
      return true;
    };
  }

  onRestart(node: SimulatedNode) {
    this.#trustedMs += this.#leadMs(node);
  }

  /** @throws Violation */
  check() {
    const { blockIntervalMs } = this.#world.settings;
    const savedMs = (this.#isSkewed ? SKEWED_INTERVALS : SAVED_INTERVALS) * blockIntervalMs + this.#trustedMs;
    let earliestMs = Number.NEGATIVE_INFINITY;
    for (const { block } of this.#world.nodes[0]!.disk.committed) {
      const { height, timestamp_ms, proposerAddress } = block.header;
      const { node, atMs } = this.#proposals.find(
        (one) =>
          one.height === height &&
          one.timestampMs === timestamp_ms &&
          equalBytes(one.node.options.address, proposerAddress),
      )!;
      // A leader without early blocks always trusts the timestamp.
      if (node.options.lacksEarlyBlocks) earliestMs -= this.#leadMs(node);
      if (atMs < earliestMs)
        throw new Violation('rate', `${node.name} proposes block ${height} ${earliestMs - atMs} ms early`);
      earliestMs = Math.max(earliestMs, atMs - savedMs) + blockIntervalMs;
    }
  }

  /** How far this node's clock is ahead of the slowest. */
  #leadMs({ options }: SimulatedNode): number {
    return options.skewMs - Math.min(...this.#world.nodes.map((other) => other.options.skewMs));
  }
}
