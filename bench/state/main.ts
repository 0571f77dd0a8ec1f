/** Measures the cost of each message, and how the costs of a node grow with its state. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import { describeMachine, ROOT, today, writeResult } from '../support/measure.ts';
import { choices, parseOptions } from '../support/options.ts';
import { table, whole } from '../support/table.ts';
import { measureFullState, stepTable } from './full.ts';
import { ledgerTable, measureLedger } from './ledger.ts';
import { checkWeights, measureMessages, messageTable } from './messages.ts';
import type { NodeReport, NodeTask } from './node.ts';
import { lifeCycleTable, measureLifeCycle } from './scale/life-cycle.ts';
import { measureReopening, reopeningTable } from './scale/reopening.ts';
import { routeTable } from './scale/routes.ts';
import { Workload } from './workload.ts';

const PARTS = ['messages', 'ledger', 'blocks', 'full', 'scale', 'reopen'];
const TRANSFERS = 5_000;
const WARM_UP_BLOCKS = 6;

const flags = parseOptions({
  /** The sizes of the state. Ratios compare the last with the first. */
  accounts: '10000,1000000',
  /** The number of measured blocks. */
  blocks: 12,
  /** The size of the full state. */
  bytes: Number(PARAM_SPECS.get('max_state_bytes')!.defaultValue),
  /** Of the larger chain of `scale`, which has twice as many accounts. */
  delegators: 1_000_000,
  /** Another built checkout, which `ledger` and `reopen` compare this one with. */
  against: ROOT,
  /** The number of measured runs of `ledger`. */
  runs: 5,
  only: PARTS.join(),
});

interface Row extends NodeReport {
  readonly accounts: number;
}

async function runNode(task: NodeTask): Promise<NodeReport> {
  const child = fork(new URL('./node.js', import.meta.url), { serialization: 'advanced' });
  const reports: NodeReport[] = [];
  child.on('message', (report) => reports.push(report as NodeReport)).send(task);
  const [code] = await once(child, 'close');
  if (reports[0] === undefined) throw new Error(`the node ended with ${code} and without a report`);
  return reports[0];
}

/** Three processes in turn write the genesis state, run the blocks, and open the resulting chain. */
async function measure(accounts: number): Promise<Row> {
  const step = (text: string) => process.stderr.write(`${accounts} accounts: ${text}\n`);
  step('signing transfers');
  const count = WARM_UP_BLOCKS + flags.blocks;
  const workload = new Workload(accounts, count * TRANSFERS);
  const blocks = Array.from({ length: count }, () =>
    joinByteList(Array.from({ length: TRANSFERS }, () => workload.next())),
  );
  const genesisSource = keptText(workload.genesis());
  const server = await testServer();
  try {
    const idle = { url: server.url, serverPid: server.embedded.pid, genesisSource, blocks: [], warmUpBlocks: 0 };
    step('writing the genesis state');
    await runNode(idle);
    // A node that has the chain only compares the hash of the file.
    const restarted = { ...idle, genesisSource: { ...genesisSource, text: null } };
    step('running blocks');
    const { block, splits } = await runNode({ ...restarted, blocks, warmUpBlocks: WARM_UP_BLOCKS });
    step('opening the chain');
    const { open } = await runNode(restarted);
    return { accounts, block, splits, open };
  } finally {
    await server.stop();
  }
}

function blockTable(rows: readonly Row[]): string {
  const line = (name: string, pick: (row: Row) => number, digits = 0): string[] => {
    const values = rows.map(pick);
    const ratio = values[0] === 0 ? '' : (values.at(-1)! / values[0]!).toFixed(2);
    return [name, ...values.map((value) => value.toFixed(digits)), ratio];
  };
  const titles = ['measurement', ...rows.map(({ accounts }) => `${whole(accounts)} accounts`), 'ratio'];
  return table(titles, [
    line('**CPU time of a block, ms**', ({ block }) => block.node_ms + block.database_ms),
    line(
      'the same without admission and its signature checks',
      ({ block }) => block.node_ms + block.database_ms - block.admission_ms,
    ),
    line('of that, the state hash (wall time)', ({ block }) => block.hash_ms),
    line('of that, PostgreSQL', ({ block }) => block.database_ms),
    line('blocks proposed for these transfers (1 unless overloaded)', ({ splits }) => splits, 1),
    line('**CPU time to open the chain, s**', ({ open }) => (open.node_ms + open.database_ms) / 1_000, 1),
    line('wall time to open the chain, s', ({ open }) => open.wall_ms / 1_000, 1),
    line('resident memory after opening, MB', ({ open }) => open.rss_mb),
  ]);
}

/** What the results have in common. */
function heading(title: string, command: string): string {
  return `# ${title}, ${today()}\n\n\`${command}\` on ${describeMachine()}. See [the method](../README.md#state).`;
}

const parts = choices('only', flags.only, PARTS);
const { version } = JSON.parse(readFileSync(join(flags.against, 'package.json'), 'utf8'));
if (parts.includes('messages')) {
  const command = 'npm run bench -- state --only messages';
  const rows = measureMessages();
  writeResult(
    flags.out,
    'state-messages',
    { command, rows },
    `${heading('Message costs', command)}\n\n${messageTable(rows)}`,
  );
  checkWeights(rows);
}
if (parts.includes('ledger')) {
  const command = `npm run bench -- state --only ledger --against CHECKOUT --runs ${flags.runs}`;
  const rows = await measureLedger(flags.against, flags.runs);
  const text = `${heading('The general ledger', command)} The other build is ${version}.\n\n${ledgerTable(rows)}`;
  writeResult(flags.out, 'state-ledger', { command, against: version, rows }, text);
}
if (parts.includes('blocks')) {
  const rows: Row[] = [];
  for (const accounts of flags.accounts.split(',')) rows.push(await measure(Number(accounts)));
  const command = `npm run bench -- state --only blocks --accounts ${flags.accounts} --blocks ${flags.blocks}`;
  const text = `${heading('State size', command)} A block has ${whole(TRANSFERS)} transfers.\n\n${blockTable(rows)}`;
  writeResult(flags.out, 'state', { command, rows }, text);
}
if (parts.includes('full')) {
  const command = `npm run bench -- state --only full --bytes ${flags.bytes}`;
  const steps = await measureFullState(flags.bytes);
  const text = `${heading('A full state', command)} The state has ${whole(flags.bytes)} bytes of accounts.\n\n${stepTable(steps)}`;
  writeResult(flags.out, 'state-full', { command, state_bytes: flags.bytes, steps }, text);
}
if (parts.includes('scale')) {
  const command = `npm run bench -- state --only scale --delegators ${flags.delegators}`;
  const tenth = Math.ceil(flags.delegators / 10);
  const small = await measureLifeCycle({ accounts: 2 * tenth, delegators: tenth });
  const large = await measureLifeCycle({ accounts: 2 * flags.delegators, delegators: flags.delegators });
  const text = `${heading('A large chain', command)}

The state has ${whole(large.accounts)} accounts and ${whole(large.delegators)} delegators, or a tenth of that. After a start, the node has ${whole(large.memory_mb)} or ${whole(small.memory_mb)} MB.

${lifeCycleTable(small, large)}
The slowest of ${Object.keys(large.routes).length} requests, and those with the highest ratios:

${routeTable(small.routes, large.routes)}`;
  writeResult(flags.out, 'state-scale', { command, small, large }, text);
}
if (parts.includes('reopen')) {
  const command = 'npm run bench -- state --only reopen --against CHECKOUT';
  const [other, own] = [await measureReopening(resolve(flags.against)), await measureReopening(ROOT)];
  const text = `${heading('Opening a large state', command)} The other build is ${version}.\n\n${reopeningTable(other, own)}`;
  writeResult(flags.out, 'state-reopen', { command, against: version, other, own }, text);
}
