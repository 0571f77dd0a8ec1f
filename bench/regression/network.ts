import { RELEASED_VERSION } from '#test/e2e/releases.ts';
import { withNetwork } from '../cluster/network.ts';
import { partOf } from '../cluster/table.ts';
import { sumByName } from '../cluster/threads.ts';
import { measureUnderLoad } from '../cluster/under-load.ts';
import { type Build, potoroo, type System } from '../cluster/validator.ts';
import type { ValidatorUsage } from '../cluster/window.ts';
import { SATURATION_OPTIONS, Workload } from '../cluster/workload.ts';
import { type Pair, pairOf, type Side } from '../support/comparison.ts';

/** Transfers per second. */
export const RATES = { light: 50, heavy: 1_000 } as const;
/** An idle node compacts its heaps 20 s after its start, which would distort a measurement. */
const IDLE_WINDOW = { from: 24, to: 25 };

export type Usage = Pick<ValidatorUsage, 'cores' | 'threads' | 'memory_mb'>;

interface Phase extends Pair<readonly Usage[]> {
  readonly transfers_per_s: number;
}

export type NetworkRun = Readonly<Record<'idle' | keyof typeof RATES, Phase>>;

interface Plan {
  readonly builds: Pair<Build>;
  readonly workload: Workload;
  /** In seconds after the start of each load. */
  readonly window: { readonly from: number; readonly to: number };
}

/** Validators of these builds, at a protocol version that the last release has too. */
function comparedSystem(builds: readonly Build[]): System {
  return Object.assign(potoroo(builds), { protocolVersion: RELEASED_VERSION });
}

/** A build's first start writes V8's code cache. Without this, only one of the builds might have to compile. */
export function fillCodeCaches({ baseline, candidate }: Pair<Build>): Promise<void> {
  const plan = { system: comparedSystem([baseline, candidate]), workload: new Workload(1), validators: 2 };
  return withNetwork(plan, () => Promise.resolve());
}

/** Measures a new chain at rising loads, so that no load leaves memory or indexing to a smaller one. */
export function measureNetwork(places: readonly Side[], { builds, workload, window }: Plan): Promise<NetworkRun> {
  return withNetwork({ system: comparedSystem(places.map((side) => builds[side])), workload }, async (network) => {
    const measure = async (rate: number): Promise<Phase> => {
      const run = { ...SATURATION_OPTIONS, workload, window: rate === 0 ? IDLE_WINDOW : window };
      const { validators, payments_per_s = 0 } = await measureUnderLoad(network, rate, run);
      const usage = validators.map(({ cores, threads, memory_mb }) => ({
        cores,
        threads: sumByName(Object.entries(threads).map(([thread, used]) => [partOf(thread), used])),
        memory_mb,
      }));
      return { ...pairOf((side) => usage.filter((_, at) => places[at] === side)), transfers_per_s: payments_per_s };
    };
    return { idle: await measure(0), light: await measure(RATES.light), heavy: await measure(RATES.heavy) };
  });
}
