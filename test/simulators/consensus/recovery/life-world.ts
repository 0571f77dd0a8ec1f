import { modelKeys } from '../node/keys.ts';
import type { SimulatedNode } from '../node/node.ts';
import { countTransfers, Processor, type WorkCosts } from '../node/processor.ts';
import { failedRounds } from '../testing.ts';
import { World } from '../world/world.ts';
import { checkRecovery } from './checks.ts';

/** Idle time then costs the simulator little, and a needless wait for this interval stands out. */
const EMPTY_INTERVAL_MS = 60_000;
/** Enough for the blocks of any trouble. */
const PATIENCE_MS = 1_200_000;

/** The means over some blocks, and the rounds that failed in all of them. */
export interface Pace {
  readonly intervalMs: number;
  readonly transfers: number;
  readonly failedRounds: number;
}

/** Four honest validators and a full node, with the product's timeouts. Healthy, they fill their blocks in time. */
export class LifeWorld extends World {
  readonly costs: WorkCosts = { blockMs: this.random.between(5, 20), transferMs: this.random.between(30, 60) / 1_000 };
  readonly #batchSize = this.random.pick([1, 64]);

  constructor(seed: number, version: number) {
    super(
      modelKeys(4, { waiting: 1, powerOf: () => 1n }),
      seed,
      { emptyBlockIntervalMs: EMPTY_INTERVAL_MS },
      { version },
    );
    for (const { address } of this.keys.all) this.add({ address }).processor = new Processor(this.costs, 0);
    // As in p2p, a full node gets no consensus messages.
    this.network.filter = (_from, { index }) => this.nodes[index]!.state?.isValidator === true;
  }

  get validators(): SimulatedNode[] {
    return this.nodes.filter(({ state }) => state?.isValidator);
  }

  /** Fills or empties all mempools. */
  setLoad(isOn: boolean) {
    for (const node of this.nodes) {
      node.processor!.batchSize = isOn ? this.#batchSize : 0;
      node.setMempool(Number(isOn));
    }
  }

  /** Runs until the chain has grown by this many blocks. @throws Violation */
  advance(blocks: number, withinMs = PATIENCE_MS): Pace {
    const [from, beganMs] = [this.checker.height, this.nowMs];
    const isDone = this.run(withinMs, () => this.checker.height >= from + blocks);
    checkRecovery(isDone, `block ${from + blocks} is not committed within ${withinMs} ms`);
    const added = this.nodes.find(({ height }) => height >= from + blocks)!.disk.committed.slice(from);
    const transfers = added.reduce((sum, { bytes }) => sum + countTransfers(bytes), 0);
    const intervalMs = Math.round((this.nowMs - beganMs) / blocks);
    return { intervalMs, transfers: Math.round(transfers / blocks), failedRounds: failedRounds(added) };
  }
}
