import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../test/support/command.ts';
import type { Network } from './network.ts';
import { type Query, Readers } from './readers.ts';
import type { Row } from './table.ts';
import { type Load, measureUnderLoad, measureWindow } from './under-load.ts';
import { type WalletPlan, Wallets } from './wallets.ts';
import type { Workload } from './workload.ts';

/** Durations are in seconds. */
interface Settings {
  readonly workload: Workload;
  readonly pending: number;
  readonly wallets: number;
  readonly warmUp: number;
  readonly seconds: number;
}

type Rows = Omit<Row, 'system'>[];
type Measure = (network: Network, settings: Settings) => Promise<Rows>;

/** In seconds after the load starts. */
interface Window {
  readonly measurement: string;
  readonly from: number;
  readonly to: number;
}

const SATURATED: Load = { rate: 'max', others: 0 };
const FIRST_MINUTE = { measurement: 'first minute', from: 0, to: 60 };
const SUSTAINED_WINDOWS = [0, 5, 10, 15].map((minute) => ({
  measurement: `minutes ${minute} to ${minute + 5}`,
  from: 60 * minute,
  to: 60 * (minute + 5),
}));
/** The transfers that go on during the reads. */
export const READ_LOAD = { wallets: 1_000, rate: 500 };
/** For the transfers that the readers have delayed. */
const DRAIN_MS = 2_000;
const FIRST_COMMIT_MS = 60_000;

/** The workloads of `cluster` that both systems run. */
export const MEASUREMENTS: Readonly<Record<string, Measure>> = {
  idle: underLoad({ rate: 0, others: 0 }, (settings) => [steady('idle', settings)]),
  light: underLoad({ rate: 50, others: 0 }, (settings) => [steady('light', settings)]),
  saturated: underLoad(SATURATED, (settings) => [
    ...(settings.warmUp >= FIRST_MINUTE.to ? [FIRST_MINUTE] : []),
    steady('saturated', settings),
  ]),
  wallets: measureWallets,
  reads: measureReads,
  busy: underLoad({ rate: 'max', others: 8 }, (settings) => [steady('busy', settings)]),
  sustained: underLoad(SATURATED, () => SUSTAINED_WINDOWS),
};

function steady(measurement: string, { warmUp, seconds }: Settings): Window {
  return { measurement, from: warmUp, to: warmUp + seconds };
}

function underLoad(load: Load, windowsOf: (settings: Settings) => readonly Window[]): Measure {
  return async (network, settings) => {
    const windows = windowsOf(settings);
    const results = await measureUnderLoad(network, load, { ...settings, windows });
    return results.map((result, index) => ({ measurement: windows[index]!.measurement, ...result }));
  };
}

function measureWallets(network: Network, settings: Settings): Promise<Rows> {
  return withWallets(network, { ...settings, rate: 'max' }, async (wallets) => {
    await sleep(1_000 * settings.warmUp);
    return [{ measurement: 'wallets', ...(await measureWindow(network, wallets, settings.seconds)) }];
  });
}

/** The two queries share the warm-up. The row without readers shows what they do to blocks. */
function measureReads(network: Network, { workload, warmUp, seconds }: Settings): Promise<Rows> {
  const [warmUpMs, windowSeconds] = [(1_000 * warmUp) / 2, seconds / 2];
  return withWallets(network, { workload, ...READ_LOAD }, async (wallets) => {
    const rows: Rows = [];
    for (const [measurement, query] of Object.entries(queriesOf(workload, wallets))) {
      const readers = new Readers(urlsOf(network), query);
      try {
        await sleep(warmUpMs);
        rows.push({ measurement, ...(await readers.measureDuring(measureWindow(network, wallets, windowSeconds))) });
      } finally {
        readers.close();
      }
    }
    await sleep(DRAIN_MS);
    return [...rows, { measurement: 'no reads', ...(await measureWindow(network, wallets, windowSeconds)) }];
  });
}

function queriesOf(workload: Workload, wallets: Wallets): Record<string, Query> {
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

/** Calls `use` once a wallet has seen a commit. */
async function withWallets(
  network: Network,
  plan: WalletPlan,
  use: (wallets: Wallets) => Promise<Rows>,
): Promise<Rows> {
  const wallets = new Wallets(urlsOf(network), plan);
  try {
    await wallets.start();
    await until('a commit from broadcast_tx_commit', () => wallets.recentHashes(0).length > 0, FIRST_COMMIT_MS);
    return await use(wallets);
  } finally {
    wallets.close();
  }
}

function urlsOf({ validators }: Network): string[] {
  return validators.map(({ url }) => url);
}
