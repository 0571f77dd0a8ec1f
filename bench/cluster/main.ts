import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { openFileLimit } from '#runtime/io/process/machine.ts';
import { describeMachine, ROOT, today, writeResult } from '../support/measure.ts';
import { choices, parseOptions, UsageError, wholeNumber } from '../support/options.ts';
import { table } from '../support/table.ts';
import { CATCH_UP_CHAIN, measureCatchUp } from './comparison/catch-up.ts';
import { plotComparison } from './comparison/chart.ts';
import { measureIdle, measureLight, measureWarmIdle, QUICK_BLOCKS } from './comparison/idle.ts';
import { AMPLE_PENDING, findLimit } from './comparison/limit.ts';
import { renderClusterPage } from './comparison/page.ts';
import { poolTurns } from './comparison/pool.ts';
import { measureQuiet } from './comparison/quiet.ts';
import { measureReads } from './comparison/reads.ts';
import { formatReport, HEADLINES } from './comparison/report.ts';
import {
  measureAlone,
  measureBusy,
  measureSaturated,
  measureSustained,
  measureWallets,
  SHORT_INTERVAL,
} from './comparison/saturation.ts';
import { MERGE_CYCLE_SECONDS, parseSeconds, scalePending } from './comparison/schedule.ts';
import { measureSerialTime, type SerialTime } from './comparison/serial.ts';
import { type Contender, type Settings, type Turn, withContenders } from './comparison/turns.ts';
import { groupRows, medianRows } from './median.ts';
import type { NetworkPlan } from './network.ts';
import { freeze } from './process.ts';
import { computeRatios } from './ratios.ts';
import { BASELINE, COSMOS_SDK, chooseSystems, PEERS, planRuns, protocolVersions, SYSTEM_OPTIONS } from './systems.ts';
import { formatProfile, type Row, tabulateRows } from './table.ts';
import { SATURATION_OPTIONS, WORKLOAD_OPTIONS, Workload } from './workload.ts';

/** Workloads that follow each other on one new chain for each system. */
interface Chain extends Pick<NetworkPlan, 'entries' | 'config' | 'validators' | 'tuning'> {
  readonly workloads: readonly {
    readonly name: string;
    readonly measure: (contenders: readonly Contender[], settings: Settings) => Promise<Turn[]>;
    /** The default of `--seconds`, if it is not a merge cycle. */
    readonly seconds?: number;
    /** Its part of `--warm-up` if all workloads of the chain run. */
    readonly warmUpShare?: number;
  }[];
  /** True if `--interval` applies. */
  readonly isLoaded?: boolean;
}

/** `light` does not follow a heavy load, which would have optimized its code. `saturated` needs a cold start too. */
const COLD: Chain = {
  workloads: [
    { name: 'idle', measure: measureIdle, seconds: 24, warmUpShare: 1 / 2 },
    { name: 'light', measure: measureLight, seconds: 24, warmUpShare: 2 / 3 },
  ],
};
const LOADED: Chain = {
  workloads: [
    { name: 'saturated', measure: measureSaturated },
    { name: 'wallets', measure: measureWallets, warmUpShare: 1 / 5 },
    { name: 'reads', measure: measureReads, seconds: 72, warmUpShare: 2 / 5 },
  ],
  isLoaded: true,
};
const QUIET: Chain = {
  workloads: [{ name: 'quiet', measure: measureQuiet, warmUpShare: 2 / 5 }],
  tuning: 'on-demand',
};
const ALONE: Chain = {
  workloads: [{ name: 'alone', measure: measureAlone, seconds: 48, warmUpShare: 2 / 5 }],
  validators: 1,
  entries: SHORT_INTERVAL,
  isLoaded: true,
};
const WARM: Chain = {
  workloads: [{ name: 'warm-idle', measure: measureWarmIdle, seconds: 24 }],
  entries: QUICK_BLOCKS,
};
const CATCH_UP: Chain = { workloads: [{ name: 'catch-up', measure: measureCatchUp }], ...CATCH_UP_CHAIN };
const USUAL = [COLD, QUIET, LOADED, ALONE, WARM];
/** These run once, whatever `--runs` is. */
const SINGLE: readonly Chain[] = [
  { workloads: [{ name: 'busy', measure: measureBusy }], isLoaded: true },
  { workloads: [{ name: 'sustained', measure: measureSustained }], isLoaded: true },
  CATCH_UP,
];
const PENDING = [SATURATION_OPTIONS.pending, AMPLE_PENDING];
/** Room for the load, whose connections must outlast a freeze. The peers have no such limits. */
const RPC_LIMITS = {
  // Wallets count as commit waiters, which get half of the open files that this leaves. So it must stay small.
  max_connections: 1_000,
  max_concurrent_requests: 10_000,
  max_concurrent_submits: 10_000,
  keep_alive_timeout_ms: 60_000,
};
/** The open files that this process needs besides the wallets' connections. */
const SPARE_FILES = 500;

const namesOf = (chains: readonly Chain[]): string[] =>
  chains.flatMap(({ workloads }) => workloads.map(({ name }) => name));
const flags = parseOptions({
  /** Comma-separated workloads. */
  only: namesOf([...USUAL, CATCH_UP]).join(),
  ...SYSTEM_OPTIONS,
  systems: `${SYSTEM_OPTIONS.systems},cosmos-sdk`,
  /** A built checkout, which runs as a system of its own. */
  baseline: undefined,
  /** Comma-separated features, with which Potoroo runs as another system. */
  features: undefined,
  ...WORKLOAD_OPTIONS,
  /** The `block_interval_ms` of the chains at full load. */
  interval: undefined,
  pending: undefined,
  /** A transfer takes up to two block intervals, so fewer wallets would leave the nodes idle. */
  wallets: 6_000,
  runs: '1',
  /** The total of a system's measured turns in each workload, or in those that it names. */
  seconds: undefined,
  /** Time for caches to fill and for V8 to optimize hot code. */
  'warm-up': 60,
  /** Also show the CPU time of each thread. */
  profile: false,
});
const wanted = choices('only', flags.only, [...namesOf([...USUAL, ...SINGLE]), 'serial']);
const pending = flags.pending === undefined ? PENDING : [wholeNumber('pending', flags.pending)];
const givenSeconds = parseSeconds(flags.seconds, namesOf([...USUAL, ...SINGLE]));
const givenInterval =
  flags.interval === undefined ? {} : { block_interval_ms: wholeNumber('interval', flags.interval) };
const isWanted = (name: string): boolean => wanted.includes(name);
const isSustained = wanted.join() === 'sustained';
const systems = chooseSystems(flags, wanted);
const takesPart = (system: string, name: string): boolean => systems.get(system)!.workloads?.includes(name) ?? true;
const hasPublishedRows = systems.has(COSMOS_SDK) && namesOf([COLD, LOADED, CATCH_UP]).every(isWanted);
const { isComplete, runCount } = planRuns(flags, systems, isSustained || hasPublishedRows);
const withWallets = [...systems.keys()].filter((system) => takesPart(system, 'wallets')).length;
// This process keeps the connections to all systems open.
if (isWanted('wallets') && withWallets * flags.wallets + SPARE_FILES > openFileLimit()) {
  throw new UsageError(
    `Too few open files for ${withWallets} × ${flags.wallets} wallets. Raise \`ulimit -n\`, or lower --wallets.`,
  );
}
// The SDK's sequence numbers need an account's transfer to be committed on every node before its next one is sent.
const sdkShare = systems.get(COSMOS_SDK)?.pendingShare;
const leastAccounts = sdkShare === undefined ? 0 : 2 * Math.max(...scalePending(pending, sdkShare));
if (flags.accounts < leastAccounts) {
  throw new UsageError(
    `The Cosmos SDK needs at least ${leastAccounts} accounts. Raise --accounts, lower --pending, or add --systems ${SYSTEM_OPTIONS.systems}.`,
  );
}
const workload = new Workload(flags.accounts, Math.min(...protocolVersions(flags)));
const runs: Row[] = [];
const turns: Row[] = [];
const serial: SerialTime[] = [];

async function measureChain({ workloads, isLoaded, ...plan }: Chain): Promise<void> {
  const chosen = workloads.filter(({ name }) => isWanted(name));
  if (chosen.length === 0) return;
  const entries = { ...plan.entries, ...(isLoaded && givenInterval) };
  await withContenders(
    [...systems].filter(([system]) => chosen.some(({ name }) => takesPart(system, name))),
    { ...plan, workload, entries, config: { ...plan.config, rpc: { ...RPC_LIMITS, ...plan.config?.rpc } } },
    async (contenders) => {
      for (const { name, measure, seconds = MERGE_CYCLE_SECONDS, warmUpShare = 1 } of chosen) {
        process.stderr.write(`${name}, after ${process.uptime().toFixed(0)} s\n`);
        const warmUp = flags['warm-up'] * (chosen.length < workloads.length ? 1 : warmUpShare);
        const settings = {
          workload,
          pending,
          wallets: flags.wallets,
          warmUp,
          seconds: givenSeconds.get(name) ?? seconds,
        };
        const present = contenders.filter(({ system }) => takesPart(system, name));
        for (const one of contenders) if (!present.includes(one)) freeze(one.network.processes);
        const measured = await measure(present, settings);
        const rows = groupRows(measured).map(poolTurns);
        runs.push(...rows);
        turns.push(...measured.map(({ threads: _threads, validators: _validators, ...totals }) => totals));
        const profiles = flags.profile ? rows.map(formatProfile).join('\n') : '';
        const [, ...figures] = tabulateRows(rows);
        const titles = rows.map(({ measurement, system }) => `${measurement}, ${system}`);
        process.stderr.write(`${table(['', ...titles], figures)}${profiles}\n`);
      }
    },
  );
}

function report(): void {
  const options = (['seconds', 'warm-up', 'pending', 'wallets', 'interval'] as const)
    .filter((name) => flags[name] !== undefined)
    .map((name) => `--${name} ${flags[name]}`);
  const method = isSustained
    ? 'Each system is saturated for twenty minutes. Transfers leave the replay window from height 950 on, and Potoroo writes a snapshot every 1,000 blocks.'
    : `The options are \`${options.join(' ')}\`. CPU time is the total of all validators.`;
  const rows = medianRows(runs).map((row): Row => ({ ...row, limit: findLimit(row) }));
  const result = { rows, ratios: computeRatios(rows, HEADLINES, turns), runs, turns, serial };
  const setup = `Four validators (one in \`alone\`) and ${flags.accounts.toLocaleString('en')} accounts on one machine: ${describeMachine()}; ${today()}. ${method}`;
  const text = formatReport(result, setup, flags.builds !== undefined);
  // A partial run must not replace the published result.
  if (!isComplete && resolve(flags.out) === join(ROOT, 'bench', 'results')) {
    process.stdout.write(`${text}\nThis partial run wrote no report. To get one, add --out DIRECTORY.\n`);
    return;
  }
  const name = isSustained ? 'cluster-sustained' : 'cluster';
  writeResult(flags.out, name, result, text);
  writeFileSync(join(flags.out, `${name}.html`), renderClusterPage(result, setup));
  if (!isSustained && systems.has(BASELINE)) writeFileSync(join(flags.out, 'cluster.svg'), plotComparison(result));
  process.stdout.write(`\nThe report is ${join(flags.out, name)}.html\n`);
}

for (let run = 1; run <= runCount && namesOf(USUAL).some(isWanted); run++) {
  for (const chain of USUAL) await measureChain(chain);
  // An interruption keeps the finished runs.
  if (isComplete && (run < runCount || [...namesOf(SINGLE), 'serial'].some(isWanted))) report();
}
for (const chain of SINGLE) await measureChain(chain);
for (const [name, system] of isWanted('serial') ? systems : []) {
  if (!PEERS.includes(name)) serial.push(await measureSerialTime(name, system, workload));
}
report();
