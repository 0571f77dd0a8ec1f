import assert from 'node:assert/strict';
import { fromHex } from '#chain/encoding/hex.ts';
import { loadAccounts } from '#local-network/load/accounts.ts';
import { LoadDriver } from '#local-network/load/driver.ts';
import { isSettled } from '#local-network/load/transaction-tracker.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { until } from '#test/support/command.ts';
import { type Network, reachHeight } from '../cluster/network.ts';
import { readCpuTimes } from '../cluster/threads.ts';
import type { Workload } from '../cluster/workload.ts';
import { sum } from '../support/sums.ts';
import { type Counts, countTransactions } from './count.ts';
import { SESSION_BLOCKS, Servicers } from './servicers.ts';
import { createMixedSource } from './source.ts';

const LIMIT_MS = 180_000;

interface Plan {
  readonly workload: Workload;
  readonly pending: number;
  readonly warmUpSeconds: number;
  readonly seconds: number;
}

export interface MixRun {
  readonly transactions_per_s: number;
  readonly blocks_per_s: number;
  /** These two are totals of all validators and their databases. */
  readonly cores: number;
  readonly cpu_us_per_transaction: number;
  /** Without claims and proofs. */
  readonly latency_ms: { readonly p50: number; readonly p99: number };
  readonly counts: Counts;
}

/** The moment at which a validator has the first block of a session. */
interface Mark {
  readonly height: number;
  readonly url: string;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

/** Saturates the network with the mix. @throws unless every transaction that was sent has succeeded */
export async function measureMix(network: Network, plan: Plan): Promise<MixRun> {
  const urls = network.validators.map(({ url }) => url);
  const holders = loadAccounts(network.signer.seed);
  const validators = await withClient(urls[0]!, (client) => client.actors('validator'));
  const source = createMixedSource(
    plan.workload,
    holders,
    validators.map(({ address }) => fromHex(address)),
  );
  const servicers = new Servicers();
  await withClient(urls[0]!, (client) => servicers.fund(client, holders[0]!));
  const options = { ...network.signer, urls, rate: 'max', remember: false } as const;
  const driver = new LoadDriver(options, { source, open: plan.pending });
  try {
    await driver.start();
    const [before, after] = await runSessions(network, driver, servicers, plan);
    const { latency_ms } = driver.figures();
    await drain(network, driver);
    const counts = await countTransactions(network.sites[0]!.home, before.height, after.height);
    const { submitted, refused } = driver.figures();
    assert.deepEqual(refused, {}, `Validators refused transactions: ${JSON.stringify(refused)}`);
    assertSucceeded(counts, submitted + servicers.accepted);
    const transactions = sum(Object.values(counts).map(({ in_window }) => in_window));
    const [seconds, cpuSeconds] = [after.seconds - before.seconds, after.cpuSeconds - before.cpuSeconds];
    return {
      transactions_per_s: transactions / seconds,
      blocks_per_s: (after.height - before.height) / seconds,
      cores: cpuSeconds / seconds,
      cpu_us_per_transaction: (1e6 * cpuSeconds) / transactions,
      latency_ms,
      counts,
    };
  } finally {
    driver.close();
  }
}

/** Returns the ends of the window. It holds whole sessions, because claims and proofs come in bursts. */
async function runSessions(
  network: Network,
  driver: LoadDriver,
  servicers: Servicers,
  plan: Plan,
): Promise<[Mark, Mark]> {
  const startSeconds = performance.now() / 1_000;
  let session = driver.height / SESSION_BLOCKS;
  let mark = await reachSession(network, session);
  const runUntil = async (seconds: number): Promise<Mark> => {
    do {
      await withClient(mark.url, (client) => servicers.enterSession(client, session * SESSION_BLOCKS));
      mark = await reachSession(network, ++session);
    } while (mark.seconds < seconds);
    return mark;
  };
  // The first session has nothing to claim, and the second nothing to prove.
  await runUntil(startSeconds);
  const before = await runUntil(startSeconds + plan.warmUpSeconds);
  driver.forgetLatencies();
  return [before, await runUntil(before.seconds + plan.seconds)];
}

/** The validators take turns, so each receives the claims and proofs of some sessions. */
async function reachSession({ validators, processes }: Network, session: bigint): Promise<Mark> {
  const { url } = validators[Number(session) % validators.length]!;
  const height = await reachHeight(url, Number(session * SESSION_BLOCKS), processes, LIMIT_MS);
  const times = readCpuTimes(processes.map(({ pid }) => pid));
  return { height, url, seconds: performance.now() / 1_000, cpuSeconds: sum(times.map((one) => one.totalSeconds)) };
}

/** Stops the load, and waits until the first validator has all of it. */
async function drain({ validators, processes }: Network, driver: LoadDriver): Promise<void> {
  driver.halt();
  await until('the commit of every transaction', () => isSettled(driver.figures()), LIMIT_MS);
  await reachHeight(validators[0]!.url, Number(driver.height), processes, LIMIT_MS);
}

function assertSucceeded(counts: Counts, accepted: number): void {
  const succeeded = sum(Object.values(counts).map((count) => count.succeeded));
  const hint = 'Claims and proofs can miss their windows if other programs use the CPU';
  assert(
    succeeded === accepted,
    `Only ${succeeded} of ${accepted} transactions succeeded. ${hint}. ${JSON.stringify(counts)}`,
  );
}
