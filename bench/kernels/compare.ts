import { mitata } from './peers.ts';

/** One implementation under comparison. */
export interface Candidate {
  readonly name: string;
  /** Operations per call. */
  readonly operations: number;
  work(): unknown;
}

/** A candidate's time per operation, in ns. */
export interface Timing {
  readonly name: string;
  readonly median_ns: number;
  readonly best_ns: number;
}

/** Every candidate runs in every round, so that background load affects all of them equally. */
const ROUNDS = 7;
/** Time per candidate and round: long enough for TurboFan to optimize, and short enough for a ten-minute run. */
const SLICE_NS = 60e6;

/** Compares candidates. The result is the median over all rounds of mitata's median within each round. */
export async function compare(candidates: readonly Candidate[]): Promise<Timing[]> {
  const { measure } = await mitata();
  const rounds: number[][] = candidates.map(() => []);
  for (let round = 0; round < ROUNDS; round++) {
    for (let turn = 0; turn < candidates.length; turn++) {
      const index = (round + turn) % candidates.length;
      const { work, operations } = candidates[index]!;
      const { p50 } = await measure(work, { min_cpu_time: SLICE_NS, min_samples: 3, warmup_samples: 1 });
      rounds[index]!.push(p50 / operations);
    }
  }
  return candidates.map(({ name }, index) => timing(name, rounds[index]!));
}

/** Compares long operations without mitata. Candidates alternate, one call per run, after a warm-up run. */
export function timeRuns(candidates: readonly Candidate[], runs: number): Timing[] {
  const eachNs: number[][] = candidates.map(() => []);
  for (let run = 0; run <= runs; run++) {
    for (const [index, { work, operations }] of candidates.entries()) {
      const beganNs = process.hrtime.bigint();
      work();
      const oneNs = Number(process.hrtime.bigint() - beganNs) / operations;
      if (run > 0) eachNs[index]!.push(oneNs);
    }
  }
  return candidates.map(({ name }, index) => timing(name, eachNs[index]!));
}

function timing(name: string, eachNs: readonly number[]): Timing {
  const sorted = [...eachNs].sort((a, b) => a - b);
  return { name, median_ns: sorted[Math.floor(sorted.length / 2)]!, best_ns: sorted[0]! };
}

/** A candidate that does `work` for each item. */
export function forEachOf<T>(name: string, items: readonly T[], work: (item: T) => unknown): Candidate {
  return {
    name,
    operations: items.length,
    work: () => {
      for (const item of items) work(item);
    },
  };
}

/** A candidate that gives a wrong result must not be timed. */
export function assertValid(isValid: boolean): void {
  if (!isValid) throw new Error('a candidate gives a wrong result');
}
