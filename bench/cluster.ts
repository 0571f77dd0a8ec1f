/**
 * Compares four Potoroo validators with four CometBFT validators on the same transfers: throughput, latency, resource
 * usage, and behaviour on a busy machine. The two alternate, each time with a new chain.
 */
import { parseArgs } from 'node:util';
import { catchUp } from './cluster/catch-up.ts';
import { type LoadSigner, withNetwork } from './cluster/network.ts';
import { computeCpuShares, formatProfile, formatTable, type Row } from './cluster/table.ts';
import { type Load, measureUnderLoad } from './cluster/under-load.ts';
import { cometBft, potoroo, type System, type Validator } from './cluster/validator.ts';
import { prepareWorkload } from './cluster/workload.ts';
import { describeMachine, machine, RESULTS, today, writeResult } from './measure.ts';

const LOADS: Readonly<Record<string, Load>> = {
  idle: { rate: 0, others: 0 },
  light: { rate: 50, others: 0 },
  saturated: { rate: 'max', others: 0 },
  busy: { rate: 'max', others: 8 },
};
const FIRST_MINUTE_SECONDS = 60;
const CATCH_UP = 'catch-up';
const EVERYTHING = [...Object.keys(LOADS), CATCH_UP];
/** For the catch-up workload: produce blocks as fast as consensus allows. */
const QUICK = { block_interval_ms: 20, empty_block_interval_ms: 20 };

const { values: flags } = parseArgs({
  options: {
    /** Comma-separated workloads. */
    only: { type: 'string', default: EVERYTHING.join() },
    /** Comma-separated systems. */
    systems: { type: 'string', default: 'potoroo,cometbft' },
    /** Length of each measurement window. */
    seconds: { type: 'string', default: '60' },
    /** Time for caches to fill and for V8 to optimize hot code. On two cores that takes two minutes under light load. */
    'warm-up': { type: 'string', default: '120' },
    /** The accounts that send and receive the transfers. */
    accounts: { type: 'string', default: '100000' },
    /** The uncommitted transfers that an unthrottled load maintains. */
    pending: { type: 'string', default: '8000' },
    /** Transfers per second to presign for an unthrottled load. It must be more than either system commits. */
    most: { type: 'string', default: '7000' },
    /** A path prefix under which the signed transfers are kept for the next run. */
    cache: { type: 'string' },
    /** The number of blocks to catch up on. */
    blocks: { type: 'string', default: '400' },
    /** Also show the CPU time of each thread. */
    profile: { type: 'boolean', default: false },
    out: { type: 'string', default: RESULTS },
  },
});
const seconds = count('seconds');
const warmUp = count('warm-up');
const wanted = flags.only.split(',');
const unknown = wanted.find((name) => !EVERYTHING.includes(name));
if (unknown !== undefined) throw new Error(`--only takes ${EVERYTHING.join()}; not ${unknown}`);

function count(name: 'seconds' | 'warm-up' | 'accounts' | 'pending' | 'most' | 'blocks'): number {
  if (/^[1-9]\d{0,7}$/.test(flags[name])) return Number(flags[name]);
  throw new Error(`--${name} takes a whole number above 0; not ${flags[name]}`);
}

/** The requested systems that are available. */
function systems(): Map<string, System> {
  const found = new Map<string, System>();
  if (flags.systems.includes('potoroo')) found.set('Potoroo', potoroo);
  const other = flags.systems.includes('cometbft') ? cometBft() : null;
  if (other !== null) found.set('CometBFT', other);
  return found;
}

/** Runs one workload on one system. `saturated` also measures the start of its warm-up. */
async function run(measurement: string, validators: Validator[], signer: LoadSigner): Promise<Omit<Row, 'system'>[]> {
  const load = LOADS[measurement];
  if (load === undefined) return [{ measurement, ...(await catchUp(validators, signer, count('blocks'))) }];
  const steady = { measurement, from: warmUp, to: warmUp + seconds };
  const first = { measurement: 'first minute', from: 0, to: FIRST_MINUTE_SECONDS };
  const windows = measurement === 'saturated' && warmUp >= first.to ? [first, steady] : [steady];
  const results = await measureUnderLoad(validators, load, { signer, workload, pending: count('pending'), windows });
  return results.map((result, index) => ({ measurement: windows[index]!.measurement, ...result }));
}

/** Runs the workload on each system, with a new chain for each. */
async function measure(measurement: string): Promise<void> {
  await withNetwork(workload, measurement === CATCH_UP ? QUICK : {}, async (network, signer) => {
    for (const [system, validatorsOf] of measured) {
      const validators = validatorsOf(network);
      try {
        const results = (await run(measurement, validators, signer)).map((result) => ({ ...result, system }));
        rows.push(...results);
        process.stderr.write(`${formatTable(results)}${flags.profile ? formatProfile(results.at(-1)!) : ''}\n`);
      } finally {
        await Promise.all(validators.map((validator) => validator.stop()));
      }
    }
  });
}

/** The transfers per second to presign for a workload. */
function presignedRate(measurement: string): number {
  const rate = LOADS[measurement]?.rate ?? 0;
  return rate === 'max' ? count('most') : 2 * rate;
}

const measured = systems();
const transfers = Math.max(...wanted.map(presignedRate)) * (warmUp + seconds);
const workload = await prepareWorkload(count('accounts'), transfers, flags.cache);
const began = machine();
const rows: Row[] = [];
for (const measurement of wanted) await measure(measurement);
// The two systems' rows of each measurement go together.
const order = [...new Set(rows.map(({ measurement }) => measurement))];
rows.sort((a, b) => order.indexOf(a.measurement) - order.indexOf(b.measurement));
const text = `# Cluster

Four validators and ${workload.accounts.toLocaleString('en')} accounts on one machine: ${describeMachine(began)}; ${today()}. Each measurement lasts ${seconds} s, after ${warmUp} s of warm-up; \`first minute\` is the start of \`saturated\`.

${formatTable(rows)}
The next table shows the CPU time of Potoroo by thread, in percent. The V8 workers (helpers in Node 20) compile code and collect garbage for all actors.

${computeCpuShares(rows.filter(({ system }) => system === 'Potoroo'))}`;
// Only a complete run writes a result. Partial runs are for development.
if (wanted.length === EVERYTHING.length && measured.size === 2)
  writeResult(flags.out, 'cluster', { date: today(), machine: began, rows }, text);
else process.stdout.write(text);
