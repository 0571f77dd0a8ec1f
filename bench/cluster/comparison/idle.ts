/** The workloads that leave most of the machine idle. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { TransferSupply } from '#load/generator/plan.ts';
import { Driver } from '../driver.ts';
import type { Network } from '../network.ts';
import { thaw } from '../process.ts';
import { BASELINE } from '../systems.ts';
import { waitForEdge } from '../under-load.ts';
import { measureDuring } from '../window.ts';
import { splitIntoTurns } from './schedule.ts';
import { type Contender, runRound, type Settings, type Turn } from './turns.ts';

/** Transfers per second. */
const LIGHT_RATE = 50;
const WINDOW_SECONDS = 6;
/** Overdue timers fire after a thaw, and a round may time out. That would be much of the cost of a quiet window. */
const RECOVERY_MS = 1_750;
/** For each second of `--warm-up`. Go is compiled in advance, so a longer chain would not make CometBFT faster. */
const WARM_BLOCKS = { potoroo: 25, cometBft: 2 };
/** For the background work that the load leaves behind. `idle` waits as long after the start. */
const COOL_DOWN_SECONDS = 30;

/** The genesis entries for `measureWarmIdle`. Empty blocks keep their usual interval. */
export const QUICK_BLOCKS = { block_interval_ms: 20 };

export function measureIdle(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  return measureWindows(contenders, 'idle', settings, (_, use) => use(null));
}

export function measureLight(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const supplies = new Map(contenders.map(({ network }) => [network, network.supply()]));
  return measureWindows(contenders, 'light', settings, (network, use) =>
    withLightLoad(network, supplies.get(network)!, use),
  );
}

/** V8 optimizes the code that runs once in a block only after many blocks. */
export async function measureWarmIdle(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const warm = ({ system, network }: Contender): Promise<void> =>
    withLightLoad(network, network.supply(), async (driver) => {
      const blocks = settings.warmUp * (system === BASELINE ? WARM_BLOCKS.cometBft : WARM_BLOCKS.potoroo);
      for (let height = 1; height <= blocks; height++) {
        await waitForEdge(`height ${height} of ${system}`, () => driver.height >= height);
      }
    });
  await Promise.all(contenders.map(warm));
  return measureWindows(contenders, 'warm idle', { ...settings, warmUp: COOL_DOWN_SECONDS }, (_, use) => use(null));
}

/** The machine has room for all systems to warm up at once. */
async function measureWindows(
  contenders: readonly Contender[],
  measurement: string,
  { warmUp, seconds }: Settings,
  withLoad: <T>(network: Network, use: (driver: Driver | null) => Promise<T>) => Promise<T>,
): Promise<Turn[]> {
  for (const { network } of contenders) thaw(network.processes);
  await Promise.all(contenders.map(({ network }) => withLoad(network, () => sleep(1_000 * warmUp))));
  const turns: Turn[] = [];
  for (const length of splitIntoTurns(seconds, WINDOW_SECONDS)) {
    await runRound(contenders, ({ system, network }) =>
      withLoad(network, async (driver) => {
        await sleep(RECOVERY_MS);
        const [metrics] = await measureDuring(network, driver, () => sleep(1_000 * length));
        turns.push({ measurement, system, ...metrics });
      }),
    );
  }
  return turns;
}

/** Returns once all its transfers are committed. */
async function withLightLoad<T>(
  network: Network,
  supply: TransferSupply,
  use: (driver: Driver) => Promise<T>,
): Promise<T> {
  using driver = new Driver(network, supply);
  await driver.start(LIGHT_RATE);
  const result = await use(driver);
  driver.pause();
  await waitForEdge('the last commit', () => driver.uncommitted === 0);
  return result;
}
