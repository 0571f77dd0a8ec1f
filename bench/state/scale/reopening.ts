/** What it costs a build to open a large state again. */
import { RELEASED_VERSION } from '#test/e2e/releases.ts';
import type { StateSize } from '#test/support/networks/large-genesis.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { medianOf } from '../../cluster/median.ts';
import { table, whole } from '../../support/table.ts';
import { type Cost, commitBlocks, costOf, restartActor, untilIdle, withLargeChain } from './large-chain.ts';

const ACCOUNTS = 1_000_000;
const DELEGATORS = 200_000;
const FEW_ACCOUNTS = 1_000;
const RUNS = 3;

/** CPU time of the node and its database. */
export interface Reopening {
  readonly restart_s: number;
  readonly start_per_delegator_us: number;
}

export async function measureReopening(checkout: string): Promise<Reopening> {
  const restart_s = await medianCpu(checkout, { accounts: ACCOUNTS, delegators: 0 }, restartPersistence);
  const without = await medianCpu(checkout, { accounts: FEW_ACCOUNTS, delegators: 0 }, startAgain);
  const withMany = await medianCpu(checkout, { accounts: FEW_ACCOUNTS, delegators: DELEGATORS }, startAgain);
  return { restart_s, start_per_delegator_us: (1e6 * (withMany - without)) / DELEGATORS };
}

function restartPersistence(network: TestNetwork): Promise<Cost> {
  return costOf(() => restartActor(network, 'persistence'));
}

async function startAgain(network: TestNetwork): Promise<Cost> {
  await network.control('stop', 1);
  return costOf(() => network.control('start', 1));
}

function medianCpu(
  checkout: string,
  size: StateSize,
  reopen: (network: TestNetwork) => Promise<Cost>,
): Promise<number> {
  return withLargeChain({ checkout, version: RELEASED_VERSION }, size, async (network) => {
    await network.control('start', 1);
    const seconds: number[] = [];
    while (seconds.length < RUNS) {
      await commitBlocks(network, size.accounts, 2);
      await untilIdle();
      seconds.push((await reopen(network)).cpu_s);
    }
    process.stderr.write(
      `${checkout}, ${JSON.stringify(size)}: ${seconds.map((one) => one.toFixed(2)).join(', ')} CPU s\n`,
    );
    return medianOf(seconds);
  });
}

export function reopeningTable(other: Reopening, own: Reopening): string {
  const row = (name: string, key: keyof Reopening): string[] => [
    name,
    other[key].toFixed(1),
    own[key].toFixed(1),
    (own[key] / other[key]).toFixed(2),
  ];
  return table(
    ['CPU time', 'other build', 'this build', 'ratio'],
    [
      row(`restart of persistence with ${whole(ACCOUNTS)} accounts, s`, 'restart_s'),
      row('start, for each delegator, µs', 'start_per_delegator_us'),
    ],
  );
}
