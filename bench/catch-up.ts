/** Measures how fast a wiped validator syncs, from blocks or from a snapshot, beside CometBFT. */
import { parseArgs } from 'node:util';
import { compareCatchUp, formatCatchUp, TRANSFERS_PER_BLOCK } from './cluster/catch-up.ts';
import { chooseSystems, SYSTEM_OPTIONS } from './cluster/systems.ts';
import { prepareWorkload } from './cluster/workload.ts';
import { describeMachine, machine, RESULTS, today, writeResult } from './support/measure.ts';
import { wholeNumber } from './support/options.ts';

const { values: flags } = parseArgs({
  options: {
    ...SYSTEM_OPTIONS,
    blocks: { type: 'string', default: '4000' },
    load: { type: 'string' },
    snapshots: { type: 'string', default: '0' },
    runs: { type: 'string', default: '3' },
    accounts: { type: 'string', default: '100000' },
    cache: { type: 'string' },
    out: { type: 'string', default: RESULTS },
  },
});
const blocks = wholeNumber('blocks', flags.blocks);
const load = flags.load === undefined ? undefined : wholeNumber('load', flags.load, 0);
const snapshots = wholeNumber('snapshots', flags.snapshots, 0);
const runs = wholeNumber('runs', flags.runs);
const systems = chooseSystems(flags);
const workload = await prepareWorkload(wholeNumber('accounts', flags.accounts), 0, flags.cache);

const rows = await compareCatchUp(systems, { workload, blocks, load, snapshots, runs });
const command = `npm run bench -- catch-up --blocks ${blocks}${load === undefined ? '' : ` --load ${load}`} --snapshots ${snapshots}`;
const content = load === undefined ? `${TRANSFERS_PER_BLOCK} transfers per block` : `${load} transfers per second`;
const text = `# Catching up

\`${command}\`: four validators and ${workload.accounts.toLocaleString('en')} accounts on one machine: ${describeMachine(machine())}; ${today()}. The chain was built with ${content}. Each figure is the median of ${runs} syncs.

${formatCatchUp(rows)}`;
const result = { date: today(), machine: machine(), command, ...rows[0], rows };
writeResult(flags.out, snapshots > 0 ? 'catch-up-snapshot' : 'catch-up', result, text);
