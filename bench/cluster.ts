/**
 * Compares four Potoroo validators with four CometBFT validators on the same transfers: throughput, latency, resource
 * usage, and behaviour on a busy machine. The two alternate, each time with a new chain.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type LocalnetStatus, localnetLayout } from '../cli/commands/localnet/files.ts';
import { prepareNetwork } from '../cli/commands/localnet/network.ts';
import { catchUp } from './cluster/catch-up.ts';
import { computeCpuShares, formatProfile, formatTable, type Row } from './cluster/table.ts';
import { type Accounts, accountsOf, signTransfers } from './cluster/transfers.ts';
import { type Load, measureUnderLoad, WARM_UP_SECONDS } from './cluster/under-load.ts';
import { cometBft, potoroo, type System } from './cluster/validator.ts';
import { describeMachine, machine, RESULTS, today, writeResult } from './measure.ts';

/** Transfers per second to presign for an unthrottled load. This is more than the network commits. */
const MOST = 4_000;
const LOADS: Readonly<Record<string, Load>> = {
  idle: { rate: 0, others: 0 },
  light: { rate: 50, others: 0 },
  saturated: { rate: 'max', others: 0 },
  busy: { rate: 'max', others: 8 },
};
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
    /** The number of blocks to catch up on. */
    blocks: { type: 'string', default: '400' },
    /** Also show the CPU time of each thread. */
    profile: { type: 'boolean', default: false },
    out: { type: 'string', default: RESULTS },
  },
});
const seconds = Number(flags.seconds);
const began = machine();
const wanted = flags.only.split(',');
const unknown = wanted.find((name) => !EVERYTHING.includes(name));
if (unknown !== undefined) throw new Error(`--only takes ${EVERYTHING.join()}; not ${unknown}`);

/** The requested systems that are available. */
function systems(): Map<string, System> {
  const found = new Map<string, System>();
  if (flags.systems.includes('potoroo')) found.set('Potoroo', potoroo);
  const other = flags.systems.includes('cometbft') ? cometBft() : null;
  if (other !== null) found.set('CometBFT', other);
  return found;
}

/** Creates the keys, ports and genesis file of a network, and cleans up afterwards. */
async function withGenesis(
  entries: Record<string, unknown>,
  use: (network: LocalnetStatus, accounts: Accounts) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-bench-'));
  try {
    const genesis = join(directory, 'entries.json');
    writeFileSync(genesis, JSON.stringify(entries));
    const layout = localnetLayout(directory);
    // CometBFT has no equivalent of relays.
    const network = await prepareNetwork(layout, { validators: 4, databaseUrl: undefined, genesis, relays: false });
    await use(network, accountsOf(layout));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Runs the workload on each system, with a new chain for each. */
async function measure(measurement: string): Promise<void> {
  const load = LOADS[measurement];
  await withGenesis(load === undefined ? QUICK : {}, async (network, accounts) => {
    const perSecond = load?.rate === 'max' ? MOST : 2 * (load?.rate ?? 0);
    const payments = await signTransfers(accounts, perSecond * (WARM_UP_SECONDS + seconds));
    for (const [system, validatorsOf] of measured) {
      const validators = validatorsOf(network);
      try {
        const figures = load
          ? await measureUnderLoad(validators, load, { accounts, payments, seconds })
          : await catchUp(validators, accounts, Number(flags.blocks));
        const row = { measurement, system, ...figures };
        rows.push(row);
        process.stderr.write(`${formatTable([row])}${flags.profile ? formatProfile(row) : ''}\n`);
      } finally {
        await Promise.all(validators.map((validator) => validator.stop()));
      }
    }
  });
}

const measured = systems();
const rows: Row[] = [];
for (const measurement of wanted) await measure(measurement);
const text = `# Cluster

Four validators on one machine: ${describeMachine(began)}; ${today()}. Each measurement lasts ${seconds} s, after ${WARM_UP_SECONDS} s of warm-up.

${formatTable(rows)}
The next table shows the CPU time of Potoroo by thread, in percent. The V8 workers (helpers in Node 20) compile code and collect garbage for all actors.

${computeCpuShares(rows.filter(({ system }) => system === 'Potoroo'))}`;
// Only a complete run writes a result. Partial runs are for development.
if (wanted.length === EVERYTHING.length && measured.size === 2)
  writeResult(flags.out, 'cluster', { date: today(), machine: began, rows }, text);
else process.stdout.write(text);
