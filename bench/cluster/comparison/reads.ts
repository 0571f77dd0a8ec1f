/** The workload of readers beside a steady flow of transfers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Driver } from '../driver.ts';
import { urlsOf } from '../network.ts';
import { type Query, Readers } from '../readers.ts';
import { waitForEdge } from '../under-load.ts';
import { measureDuring } from '../window.ts';
import type { Workload } from '../workload.ts';
import { splitIntoTurns } from './schedule.ts';
import { type Contender, followIndex, runRound, type Settings, type Turn } from './turns.ts';

/** The transfers that go on during the reads. */
const READ_LOAD = { wallets: 1_000, rate: 500 };
/** The parts of a turn. The rest is for its first and last commits. */
const SHARES = { recovery: 1 / 24, noReads: 1 / 8, query: 1 / 3 };

export async function measureReads(
  contenders: readonly Contender[],
  { workload, warmUp, seconds }: Settings,
): Promise<Turn[]> {
  const wallets = contenders.map(
    ({ network }) => new Driver(network, workload.supply(), { send: 'wallets', connections: READ_LOAD.wallets }),
  );
  const measureRound = async (length: number): Promise<Turn[]> =>
    (await runRound(contenders, (contender, at) => takeTurn(contender, wallets[at]!, workload, length))).flat();
  try {
    for (const length of splitIntoTurns(warmUp)) await measureRound(length);
    const rounds: Turn[][] = [];
    for (const length of splitIntoTurns(seconds)) rounds.push(await measureRound(length));
    return rounds.flat();
  } finally {
    for (const one of wallets) one.close();
  }
}

/** The window without readers shows what they do to blocks. */
async function takeTurn(contender: Contender, wallets: Driver, workload: Workload, seconds: number): Promise<Turn[]> {
  const { system, network } = contender;
  const urls = urlsOf(network);
  const { included } = wallets;
  const hasHashes = (): boolean => urls.every((_, node) => wallets.recentHashes(node).length > 0);
  await wallets.start(READ_LOAD.rate, READ_LOAD.wallets);
  await waitForEdge(`a commit of ${system}`, () => wallets.included > included && hasHashes());
  await sleep(1_000 * SHARES.recovery * seconds);
  const [unread] = await measureDuring(network, wallets, () => sleep(1_000 * SHARES.noReads * seconds));
  const windows: Turn[] = [];
  for (const [measurement, query] of Object.entries(queriesOf(workload, wallets))) {
    using readers = new Readers(urls, query);
    const [metrics, reads] = await measureDuring(network, wallets, () => readers.measure(SHARES.query * seconds));
    windows.push({ measurement, system, ...metrics, ...reads, refused: { ...metrics.refused, ...reads.refused } });
  }
  wallets.pause();
  const index_merges = await followIndex(contender);
  await waitForEdge(`the last commit of ${system}`, () => wallets.uncommitted === 0);
  return [...windows, { measurement: 'no reads', system, ...unread }].map((one) => ({ ...one, index_merges }));
}

function queriesOf(workload: Workload, wallets: Driver): Record<string, Query> {
  const below = (limit: number): number => Math.floor(limit * Math.random());
  return {
    'balance reads': {
      path: '/v1/query/balance',
      nextBody: () => `{"address":"${workload.address(below(workload.accounts)).toString('hex')}"}`,
    },
    'transaction reads': {
      path: '/v1/query/tx',
      nextBody(node) {
        const hashes = wallets.recentHashes(node);
        return `{"hash":"${hashes[below(hashes.length)]}"}`;
      },
    },
  };
}
