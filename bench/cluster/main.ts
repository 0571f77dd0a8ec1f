import { writeResult } from '../support/measure.ts';
import { choices, parseOptions, wholeNumber } from '../support/options.ts';
import { measureIdle, measureLight, measureWarmIdle, QUICK_BLOCKS } from './comparison/idle.ts';
import { poolTurns } from './comparison/pool.ts';
import { measureReads } from './comparison/reads.ts';
import { formatReport, HEADLINES } from './comparison/report.ts';
import { measureBusy, measureSaturated, measureSustained, measureWallets } from './comparison/saturation.ts';
import { MERGE_CYCLE_SECONDS } from './comparison/schedule.ts';
import { measureSerialTime, type SerialTime } from './comparison/serial.ts';
import { type Contender, type Settings, type Turn, withContenders } from './comparison/turns.ts';
import { groupRows, medianRows } from './median.ts';
import { computeRatios } from './ratios.ts';
import { BASELINE, chooseSystems, planRuns, protocolVersions, SYSTEM_OPTIONS } from './systems.ts';
import { formatProfile, formatReads, formatTable, type Row } from './table.ts';
import { SATURATION_OPTIONS, WORKLOAD_OPTIONS, Workload } from './workload.ts';

/** Workloads that follow each other on one new chain for each system. */
interface Chain {
  readonly workloads: readonly {
    readonly name: string;
    readonly measure: (contenders: readonly Contender[], settings: Settings) => Promise<Turn[]>;
    /** The default of `--seconds`, if it is not a merge cycle. */
    readonly seconds?: number;
    /** Its part of `--warm-up` if all workloads of the chain run. */
    readonly warmUpShare?: number;
  }[];
  /** Of its genesis file. */
  readonly entries?: object;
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
};
const WARM: Chain = {
  workloads: [{ name: 'warm-idle', measure: measureWarmIdle, seconds: 24 }],
  entries: QUICK_BLOCKS,
};
const USUAL = [COLD, LOADED, WARM];
/** These run once, whatever `--runs` is. */
const SINGLE: readonly Chain[] = [
  { workloads: [{ name: 'busy', measure: measureBusy }] },
  { workloads: [{ name: 'sustained', measure: measureSustained }] },
];
/** The second is enough to fill every block. */
const PENDING = [SATURATION_OPTIONS.pending, 24_000];
/** Room for the wallets, whose connections must outlast a freeze. The CometBFT application has no such limits. */
const RPC_LIMITS = {
  max_connections: 10_000,
  max_concurrent_requests: 10_000,
  max_concurrent_submits: 10_000,
  keep_alive_timeout_ms: 60_000,
};

const namesOf = (chains: readonly Chain[]): string[] =>
  chains.flatMap(({ workloads }) => workloads.map(({ name }) => name));
const flags = parseOptions({
  /** Comma-separated workloads. */
  only: namesOf(USUAL).join(),
  ...SYSTEM_OPTIONS,
  ...WORKLOAD_OPTIONS,
  pending: undefined,
  /** A transfer takes up to two block intervals, so fewer wallets would leave the nodes idle. */
  wallets: 6_000,
  runs: '1',
  /** The total of a system's measured turns in each workload. */
  seconds: undefined,
  /** Time for caches to fill and for V8 to optimize hot code. */
  'warm-up': 60,
  /** Also show the CPU time of each thread. */
  profile: false,
});
const wanted = choices('only', flags.only, [...namesOf([...USUAL, ...SINGLE]), 'serial']);
const pending = flags.pending === undefined ? PENDING : [wholeNumber('pending', flags.pending)];
const givenSeconds = flags.seconds === undefined ? undefined : wholeNumber('seconds', flags.seconds);
const isWanted = (name: string): boolean => wanted.includes(name);
const isSustained = wanted.join() === 'sustained';
const systems = chooseSystems(flags);
const { isComplete, runCount } = planRuns(flags, systems, isSustained || namesOf([COLD, LOADED]).every(isWanted));
const workload = new Workload(flags.accounts, Math.min(...protocolVersions(flags)));
const runs: Row[] = [];
const turns: Row[] = [];
const serial: SerialTime[] = [];

async function measureChain({ workloads, entries = {} }: Chain): Promise<void> {
  const chosen = workloads.filter(({ name }) => isWanted(name));
  if (chosen.length === 0) return;
  await withContenders([...systems], { workload, entries, config: { rpc: RPC_LIMITS } }, async (contenders) => {
    for (const { name, measure, seconds = MERGE_CYCLE_SECONDS, warmUpShare = 1 } of chosen) {
      process.stderr.write(`${name}, after ${process.uptime().toFixed(0)} s\n`);
      const warmUp = flags['warm-up'] * (chosen.length < workloads.length ? 1 : warmUpShare);
      const settings = { workload, pending, wallets: flags.wallets, warmUp, seconds: givenSeconds ?? seconds };
      const measured = await measure(contenders, settings);
      const rows = groupRows(measured).map(poolTurns);
      runs.push(...rows);
      turns.push(...measured.map(({ threads: _threads, validators: _validators, ...totals }) => totals));
      const profiles = flags.profile ? rows.map(formatProfile).join('\n') : '';
      process.stderr.write(`${formatTable(measured)}${formatReads(measured)}${profiles}\n`);
    }
  });
}

function report(): void {
  const options = (['seconds', 'warm-up', 'pending', 'wallets'] as const)
    .filter((name) => flags[name] !== undefined)
    .map((name) => `--${name} ${flags[name]}`);
  const method = isSustained
    ? 'Each system is saturated for twenty minutes. Transfers leave the replay window from height 950 on, and Potoroo writes a snapshot every 1,000 blocks.'
    : `The options are \`${options.join(' ')}\`. CPU time is the total of all validators.`;
  const rows = medianRows(runs);
  const result = { rows, ratios: computeRatios(rows, HEADLINES, turns), runs, turns, serial };
  const text = formatReport(result, { ...flags, method });
  if (isComplete) writeResult(flags.out, isSustained ? 'cluster-sustained' : 'cluster', result, text);
  else process.stdout.write(text);
}

for (let run = 1; run <= runCount && namesOf(USUAL).some(isWanted); run++) {
  for (const chain of USUAL) await measureChain(chain);
  // An interruption keeps the finished runs.
  if (isComplete && (run < runCount || [...namesOf(SINGLE), 'serial'].some(isWanted))) report();
}
for (const chain of SINGLE) await measureChain(chain);
for (const [name, system] of isWanted('serial') ? systems : []) {
  if (name !== BASELINE) serial.push(await measureSerialTime(name, system, workload));
}
report();
