/** Measures how the cost of a block and of opening the chain grows with the number of accounts, and a full state. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinByteList } from '../actors/pocket/chain/encoding/byte-list.ts';
import { PARAM_SPECS } from '../actors/pocket/chain/governance/parameters.ts';
import { testServer } from '../actors/pocket/persistence/testing/harness.ts';
import { keptText } from '../runtime/io/files/testing/kept-text.ts';
import { measureFullState, stepTable } from './state/full.ts';
import { ledgerTable, measureLedger } from './state/ledger.ts';
import { checkWeights, measureMessages, messageTable } from './state/messages.ts';
import type { NodeReport, NodeTask } from './state/node.ts';
import { Workload } from './state/workload.ts';
import { describeMachine, ROOT, today, writeResult } from './support/measure.ts';
import { choices, parseOptions } from './support/options.ts';
import { table, whole } from './support/table.ts';

const PARTS = ['messages', 'ledger', 'blocks', 'full'];
const TRANSFERS = 5_000;
const WARM_UP_BLOCKS = 6;

const flags = parseOptions({
  /** The sizes of the state. Ratios compare the last with the first. */
  accounts: '10000,1000000',
  /** The number of measured blocks. */
  blocks: 12,
  /** The size of the full state. */
  bytes: Number(PARAM_SPECS.get('max_state_bytes')!.defaultValue),
  /** Another built checkout, which `ledger` compares this one with. */
  against: ROOT,
  /** The number of measured runs of `ledger`. */
  runs: 5,
  only: PARTS.join(),
});

interface Row extends NodeReport {
  readonly accounts: number;
}

async function runNode(task: NodeTask): Promise<NodeReport> {
  const child = fork(new URL('./state/node.js', import.meta.url), { serialization: 'advanced' });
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
  const { version } = JSON.parse(readFileSync(join(flags.against, 'package.json'), 'utf8'));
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
