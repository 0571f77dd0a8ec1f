/** Overloads four validators on a starved machine with a slow disk, and fails unless they only slow down and recover. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Load } from '#load/generator/load.ts';
import type { Counts } from '#load/record/run.ts';
import { AdminClient } from '#nodes/admin.ts';
import { LOOPBACK, type Network, urlsOf, VALIDATORS, withNetwork } from '../cluster/network.ts';
import { findBuild } from '../cluster/systems.ts';
import { endlessLoop } from '../cluster/under-load.ts';
import { potoroo } from '../cluster/validator.ts';
import { SATURATION_OPTIONS, Workload } from '../cluster/workload.ts';
import { describeMachine, ROOT, today, writeResult } from '../support/measure.ts';
import { createDirectory, parseOptions } from '../support/options.ts';
import { table, whole } from '../support/table.ts';
import { actAsOtherUsers, type Waits } from './other-users.ts';
import { SlowDisk } from './slow-disk.ts';

const FACTOR = 3;
/** Transfers per second before and after the overload, so that blocks keep their usual interval. */
const LIGHT_RATE = 20;
const CALM_SECONDS = 12;
const CALIBRATION_SECONDS = 20;
const RECOVERY_LIMIT_SECONDS = 30;
/** The interval is normal if its mean over so many blocks is within the tolerance. */
const WINDOW_BLOCKS = 10;
const TOLERANCE = 1.2;
/** The rate of the overload follows the committed rate in steps of this length. */
const STEP_SECONDS = 5;
/** More than all mempools and requests hold, so that only the nodes limit what they get. */
const MAX_PENDING = 300_000;

/** When any node first showed each block. */
const blockTimesMs: number[] = [];

const flags = parseOptions({ seconds: 300, busy: 8, 'flush-ms': 20, accounts: 1_000, logs: undefined }, ['busy']);
if (flags.logs !== undefined) createDirectory('logs', flags.logs);

interface Trouble {
  readonly capacity_per_s: number;
  readonly offered_per_s: number;
  readonly committed_per_s: number;
  readonly longest_pause_s: number;
  /** Null if one of their transactions was not committed in time. */
  readonly other_users_s: Waits | null;
}

interface Outcome extends Trouble, Pick<Counts, 'accepted' | 'refused'> {
  readonly normal_interval_ms: number;
  readonly recovery_s: number;
  readonly lost: number;
  readonly restarts: number;
}

function progress(text: string): null {
  process.stderr.write(`${text}\n`);
  return null;
}

/** Transfers per second, with a constant number pending. The first half warms the nodes up. */
async function measureCapacity(load: Load): Promise<number> {
  const saturate = async (): Promise<number> => {
    const { committed } = load.progress;
    await load.run({ rate: 'max', seconds: CALIBRATION_SECONDS, ...SATURATION_OPTIONS });
    return (load.progress.committed - committed) / CALIBRATION_SECONDS;
  };
  await saturate();
  return saturate();
}

async function overload(network: Network, load: Load): Promise<Trouble> {
  const capacity = await measureCapacity(load);
  progress(`they commit ${whole(capacity)} transfers a second: offering ${FACTOR} times as many`);
  const [before, firstBlock] = [load.progress, blockTimesMs.length - 1];
  // After a third of the time, the mempools are full.
  const thirdMs = Math.round((1_000 * flags.seconds) / 3);
  const others = sleep(thirdMs)
    .then(() => actAsOtherUsers(network, 2 * thirdMs))
    .catch((error: Error) => progress(error.message));
  for (let elapsed = 0; elapsed < flags.seconds; elapsed += STEP_SECONDS) {
    const rate = FACTOR * Math.max(capacity, (load.progress.committed - before.committed) / (elapsed || Infinity));
    await load.run({ rate, seconds: Math.min(STEP_SECONDS, flags.seconds - elapsed), pending: MAX_PENDING });
  }
  load.pause();
  const { offered, unsent, committed } = load.progress;
  const timesMs = [...blockTimesMs.slice(firstBlock), performance.now()];
  return {
    capacity_per_s: capacity,
    offered_per_s: (offered - unsent - before.offered + before.unsent) / flags.seconds,
    committed_per_s: (committed - before.committed) / flags.seconds,
    longest_pause_s: Math.max(...meanIntervals(timesMs, 1)) / 1_000,
    other_users_s: await others,
  };
}

/** Entry n is the mean interval of the blocks that follow block n. */
function meanIntervals(timesMs: readonly number[], blocks: number): number[] {
  return timesMs.slice(blocks).map((timeMs, index) => (timeMs - timesMs[index]!) / blocks);
}

/** The seconds until the block from which the interval stays normal. */
async function measureRecovery(load: Load, normalMs: number): Promise<number> {
  const [beganMs, firstBlock] = [performance.now(), blockTimesMs.length];
  await load.run({ rate: LIGHT_RATE, seconds: RECOVERY_LIMIT_SECONDS + CALM_SECONDS });
  const timesMs = [...blockTimesMs.slice(firstBlock), performance.now()];
  const intervals = meanIntervals(timesMs, WINDOW_BLOCKS);
  const firstNormal = intervals.findLastIndex((intervalMs) => intervalMs > TOLERANCE * normalMs) + 1;
  return firstNormal < intervals.length ? (timesMs[firstNormal]! - beganMs) / 1_000 : Infinity;
}

async function measure(network: Network, load: Load, disk: SlowDisk): Promise<Outcome> {
  await load.run({ rate: LIGHT_RATE, seconds: CALM_SECONDS });
  const normalMs = Math.min(...meanIntervals(blockTimesMs, WINDOW_BLOCKS));
  disk.slowDown();
  const busy = Array.from({ length: flags.busy }, endlessLoop);
  const trouble = await overload(network, load).finally(() => {
    for (const one of busy) one.kill('SIGKILL');
    disk.recover();
  });
  progress(`the overload has ended, with ${whole(load.progress.pending)} transfers pending`);
  const recovery_s = await measureRecovery(load, normalMs);
  await load.settle();
  const actors = await Promise.all(network.sites.map(({ home }) => new AdminClient(home).status()));
  const restarts = actors.flat().reduce((sum, actor) => sum + actor.restarts, 0);
  const { accepted, refused, lost, pending } = load.progress;
  return { ...trouble, normal_interval_ms: normalMs, recovery_s, accepted, refused, lost: lost + pending, restarts };
}

function outcomeTable(outcome: Outcome): string {
  const waits = outcome.other_users_s && Object.values(outcome.other_users_s).map(whole).join('; ');
  return table(
    ['measurement', 'result'],
    [
      ['capacity on the starved machine, transfers/s', whole(outcome.capacity_per_s)],
      ['offered, transfers/s', whole(outcome.offered_per_s)],
      ['committed, transfers/s', whole(outcome.committed_per_s)],
      ['longest time without a block, s', outcome.longest_pause_s.toFixed(1)],
      ["another user's transfer; pause; unpause, s", waits ?? 'not committed'],
      ['accepted transfers', whole(outcome.accepted)],
      ['of those, lost', whole(outcome.lost)],
      ['actor restarts', outcome.restarts],
      [
        `time until the block interval is ${whole(outcome.normal_interval_ms)} ms again, s`,
        outcome.recovery_s.toFixed(1),
      ],
    ],
  );
}

const disk = new SlowDisk(flags['flush-ms']);
const workload = new Workload(flags.accounts);
const plan = {
  system: potoroo([findBuild(ROOT, process.execPath)]),
  workload,
  hosts: Array.from({ length: VALIDATORS }, () => ({ ...LOOPBACK, enter: disk.enter })),
  config: { database: { programs: disk.programs } },
  logs: flags.logs,
};
const outcome = await withNetwork(plan, async (network) => {
  const hooks = { source: workload.supply(), onBlock: () => blockTimesMs.push(performance.now()) };
  const load = await Load.open({ ...network.signer, urls: urlsOf(network), connections: 64 * VALIDATORS }, hooks);
  return measure(network, load, disk).finally(() => load.close());
});
const command = `npm run bench -- overload --seconds ${flags.seconds} --busy ${flags.busy} --flush-ms ${flags['flush-ms']} --accounts ${flags.accounts}`;
const text = `# Overload, ${today()}\n\n\`${command}\` on ${describeMachine()}. See [the method](../overload/README.md).\n\n${outcomeTable(outcome)}`;
writeResult(flags.out, 'overload', { command, ...outcome }, text);
const { lost, restarts, other_users_s, recovery_s } = outcome;
if (lost > 0 || restarts > 0 || other_users_s === null || recovery_s > RECOVERY_LIMIT_SECONDS) process.exitCode = 1;
