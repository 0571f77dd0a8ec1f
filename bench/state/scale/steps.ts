import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { medianOf } from '../../cluster/median.ts';
import { type Cost, costOf, untilIdle } from './cost.ts';

type Work = (network: TestNetwork) => Promise<unknown>;

/** The network of this build, and the baseline's if there is one. */
export interface Networks {
  readonly own: TestNetwork;
  readonly baseline?: TestNetwork | undefined;
}

/** Measures named steps, and reports each on standard error. */
export class Steps {
  readonly own: Record<string, Cost> = {};
  readonly baseline: Record<string, Cost> = {};
  readonly #label: string;

  constructor(label: string) {
    this.#label = label;
  }

  /** Measures this build alone. */
  async measure(name: string, { own, baseline }: Networks, work: Work): Promise<void> {
    this.record('own', name, await costOf(() => work(own), baseline));
  }

  /** Measures the two builds in turns, because the machine's speed drifts. The median of the rounds counts. */
  async compare(name: string, { own, baseline }: Networks, work: Work, rounds = 1): Promise<void> {
    const [ownCosts, baselineCosts]: [Cost[], Cost[]] = [[], []];
    await untilIdle();
    for (let round = 0; round < rounds; round++) {
      if (baseline) baselineCosts.push(await costOf(() => work(baseline), own));
      ownCosts.push(await costOf(() => work(own), baseline));
    }
    if (baseline) this.record('baseline', name, medianOf(baselineCosts));
    this.record('own', name, medianOf(ownCosts));
  }

  record(build: 'own' | 'baseline', name: string, cost: Cost): void {
    this[build][name] = cost;
    process.stderr.write(`${this.#label}, ${build}: ${name}: ${JSON.stringify(cost)}\n`);
  }
}
