import { type Network, type NetworkPlan, withNetwork } from '../network.ts';
import { freeze, thaw } from '../process.ts';
import type { Row } from '../table.ts';
import type { IndexState, System } from '../validator.ts';
import type { LoadMetrics } from '../window.ts';
import type { Workload } from '../workload.ts';

/** The options of `cluster` for one workload. Durations are in seconds, for each system. */
export interface Settings {
  readonly workload: Workload;
  /** The values of `--pending` to choose from, in ascending order. */
  readonly pending: readonly number[];
  readonly wallets: number;
  readonly warmUp: number;
  readonly seconds: number;
}

/** One measured window of one system. */
export type Turn = Row & LoadMetrics;

/** The running network of one of the compared systems. */
export interface Contender {
  readonly system: string;
  readonly network: Network;
  /** That of its `System`. */
  readonly pendingShare: number;
  /** Of its first validator, at the last `followIndex`. */
  index: IndexState;
}

/** Starts a new chain for each system. Each is frozen while the later ones start, so that all are equally old. */
export function withContenders<T>(
  [first, ...others]: readonly (readonly [name: string, system: System])[],
  plan: Omit<NetworkPlan, 'system'>,
  use: (contenders: readonly Contender[]) => Promise<T>,
): Promise<T> {
  if (first === undefined) return use([]);
  const [name, system] = first;
  return withNetwork({ ...plan, system }, (network) => {
    const contender = {
      system: name,
      network,
      pendingShare: system.pendingShare ?? 1,
      index: { unindexed: 0, segments: null },
    };
    freeze(network.processes);
    return withContenders(others, plan, (rest) => {
      thaw(network.processes);
      return use([contender, ...rest]);
    });
  });
}

/**
 * Gives each system the machine for one turn, while the others are frozen. The order never changes, so that every turn
 * follows an equally long freeze.
 * @param takeTurn must leave no transfer uncommitted. A leader that is frozen during a large block would take the
 * freeze for the cost of that block, and propose smaller ones
 */
export async function runRound<T>(
  contenders: readonly Contender[],
  takeTurn: (contender: Contender, at: number) => Promise<T>,
): Promise<T[]> {
  const results: T[] = [];
  for (const [at, contender] of contenders.entries()) {
    for (const other of contenders) if (other !== contender) freeze(other.network.processes);
    thaw(contender.network.processes);
    for (const one of contender.network.processes) one.assertRunning();
    results.push(await takeTurn(contender, at));
  }
  return results;
}

/** Updates `index`, and returns the number of merges since the last call, if the system reports them. */
export async function followIndex(contender: Contender): Promise<number | undefined> {
  const before = contender.index.segments;
  const { unindexed, segments } = await contender.network.validators[0]!.readIndex();
  contender.index = { unindexed, segments: segments ?? before };
  return segments === null ? undefined : Number(segments < (before ?? 0));
}
