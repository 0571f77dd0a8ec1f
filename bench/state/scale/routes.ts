import { type RouteSample, routeSamples } from '#test/support/checks/route-samples.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { medianOf } from '../../cluster/median.ts';
import { coresBetween, readCpuTimes } from '../../cluster/threads.ts';
import { sum } from '../../support/sums.ts';
import { table } from '../../support/table.ts';
import { commitBlocks } from './large-chain.ts';

/** One round of requests follows each. */
export const ROUTE_BLOCKS = 5;
const CALLS_PER_ROUND = 4;
const LISTED = 5;

/** The CPU time of the node and its database for one request, in ms, by the name of the request. */
export type RouteCosts = Readonly<Record<string, number>>;

/** Each round follows a new block, so an answer that is cached for a height is computed again. */
export async function measureRoutes(network: TestNetwork, holders: number): Promise<RouteCosts> {
  const { rpc_url, pid } = network.node(1);
  const rounds: RouteCosts[] = [];
  while (rounds.length < ROUTE_BLOCKS) {
    await commitBlocks(network, holders, 1);
    const round: Record<string, number> = {};
    for (const sample of await routeSamples(rpc_url)) round[sample.name] = await cpuMs(pid!, sample);
    rounds.push(round);
  }
  return medianOf(rounds);
}

async function cpuMs(pid: number, sample: RouteSample): Promise<number> {
  const [before] = readCpuTimes([pid]);
  for (let call = 0; call < CALLS_PER_ROUND; call++) await sample.send();
  // Threads count their time in nanoseconds, and processes in hundredths of a second.
  const threads = coresBetween(before!, readCpuTimes([pid])[0]!, CALLS_PER_ROUND);
  return 1_000 * sum(Object.values(threads));
}

/** The slowest requests, and those whose cost grew most. */
export function routeTable(small: RouteCosts, large: RouteCosts): string {
  const ratio = (name: string): number => large[name]! / small[name]!;
  const highest = (value: (name: string) => number): string[] =>
    Object.keys(large)
      .sort((a, b) => value(b) - value(a))
      .slice(0, LISTED);
  const names = new Set([...highest((name) => large[name]!), ...highest(ratio)]);
  return table(
    ['request', 'a tenth: CPU ms', 'all: CPU ms', 'ratio'],
    [...names].map((name) => [name, small[name]!.toFixed(1), large[name]!.toFixed(1), ratio(name).toFixed(2)]),
  );
}
