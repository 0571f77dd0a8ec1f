/** The workloads that send as many transfers as a network commits. */
import { MAX_BATCH } from '#load/generator/submitter.ts';
import { Driver } from '../driver.ts';
import { endlessLoop, waitForEdge } from '../under-load.ts';
import { deductUnindexed, measureDuring } from '../window.ts';
import { choosePending, scalePending, sendingSeconds, turnsWithMerge } from './schedule.ts';
import { type Contender, followIndex, runRound, type Settings, type Turn } from './turns.ts';

const FIRST_MINUTE = 'first minute';
const WARM_UP = 'warm-up';
const MINUTE = 60;
const BUSY_PROCESSES = 8;

type Phase = readonly [measurement: string, seconds: number];

/** A load that replaces each committed transfer with a new one. */
interface ClosedLoop {
  readonly driver: Driver;
  /** The number of transfers that it keeps pending in the next turn. */
  choosePending(earlier: readonly Turn[]): number;
  measureDisk?(): Pick<Turn, 'disk_bytes_per_payment'>;
}

export function measureSaturated(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const { warmUp, seconds, pending } = settings;
  // The choice of `--pending` takes the first minute.
  const first = warmUp >= MINUTE || pending.length > 1 ? MINUTE : 0;
  const phases: Phase[] = [
    [FIRST_MINUTE, first],
    [WARM_UP, Math.max(0, warmUp - first)],
    ['saturated', seconds],
  ];
  return saturate(contenders, phases, (contender) => bulkLoop(contender, settings));
}

/** The genesis entries for `measureAlone`. They lift the ceiling to 200,000 transfers per second. */
export const SHORT_INTERVAL = { block_interval_ms: 50 };

export function measureAlone(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const phases: Phase[] = [
    [WARM_UP, settings.warmUp],
    ['alone', settings.seconds],
  ];
  const pending = settings.pending.slice(-1);
  return saturate(contenders, phases, (contender) => bulkLoop(contender, { ...settings, pending }));
}

export function measureSustained(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const phases = [0, 5, 10, 15].map((minute): Phase => [`minutes ${minute} to ${minute + 5}`, 5 * MINUTE]);
  return saturate(contenders, phases, (contender) => bulkLoop(contender, settings));
}

export async function measureBusy(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const phases: Phase[] = [
    [WARM_UP, settings.warmUp],
    ['busy', settings.seconds],
  ];
  // More could not be committed within a turn.
  const pending = settings.pending.slice(0, 1);
  const others = Array.from({ length: BUSY_PROCESSES }, endlessLoop);
  try {
    return await saturate(contenders, phases, (contender) => bulkLoop(contender, { ...settings, pending }));
  } finally {
    for (const one of others) one.kill('SIGKILL');
  }
}

export function measureWallets(contenders: readonly Contender[], settings: Settings): Promise<Turn[]> {
  const phases: Phase[] = [
    [WARM_UP, settings.warmUp],
    ['wallets', settings.seconds],
  ];
  return saturate(contenders, phases, (contender) => walletLoop(contender, settings));
}

function bulkLoop({ network, pendingShare }: Contender, { pending: values }: Settings): ClosedLoop {
  const pending = scalePending(values, pendingShare);
  // All of them may be in flight at once, so that the number of requests never limits the rate.
  const driver = new Driver(network, network.supply(), { connections: Math.ceil(Math.max(...pending) / MAX_BATCH) });
  const validator = network.validators[0]!;
  const diskBefore = validator.diskBytes();
  return {
    driver,
    choosePending: (earlier) => choosePending(pending, earlier),
    measureDisk: () => ({ disk_bytes_per_payment: (validator.diskBytes() - diskBefore) / driver.included }),
  };
}

function walletLoop({ network }: Contender, { wallets }: Settings): ClosedLoop {
  const driver = new Driver(network, network.supply(), { send: 'wallets', connections: wallets });
  return { driver, choosePending: () => wallets };
}

async function saturate(
  contenders: readonly Contender[],
  phases: readonly Phase[],
  createLoop: (contender: Contender) => ClosedLoop,
): Promise<Turn[]> {
  const loops = contenders.map(createLoop);
  const turns: Turn[] = [];
  try {
    for (const [measurement, total] of phases) {
      const row: Turn[] = [];
      for (const seconds of turnsWithMerge(total, row)) {
        const round = await runRound(contenders, (contender, at) => {
          const earlier = turns.filter(({ system }) => system === contender.system);
          return takeTurn(contender, loops[at]!, [measurement, seconds], earlier);
        });
        row.push(...round);
        turns.push(...round);
      }
    }
    return turns.filter(({ measurement }) => measurement !== WARM_UP);
  } finally {
    for (const { driver } of loops) driver.close();
  }
}

/** All of the turn is measured, from the thaw to the last commit, so that no background work is free. */
async function takeTurn(
  contender: Contender,
  loop: ClosedLoop,
  [measurement, seconds]: Phase,
  earlier: readonly Turn[],
): Promise<Turn> {
  const { system, network, index } = contender;
  const { driver } = loop;
  const pending = loop.choosePending(earlier);
  await driver.start('max', pending);
  const [startMs, rate] = [performance.now(), earlier.at(-1)?.payments_per_s];
  const hasSentEnough = (): boolean =>
    performance.now() - startMs >= 1_000 * sendingSeconds(seconds, driver.uncommitted, rate);
  const isDrained = (): boolean => driver.uncommitted === 0;
  const [metrics, [index_merges]] = await measureDuring(network, driver, async () => {
    await waitForEdge('the end of sending', hasSentEnough);
    driver.pause();
    return Promise.all([followIndex(contender), waitForEdge(`the last commit of ${system}`, isDrained)]);
  });
  const indexed = deductUnindexed(metrics, index.unindexed, contender.index.unindexed);
  const block_interval_ms = network.blockIntervalMs;
  return { measurement, system, pending, block_interval_ms, index_merges, ...indexed, ...loop.measureDisk?.() };
}
