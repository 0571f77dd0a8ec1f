/** Measures how the cost of a block and of opening the chain grows with the number of accounts, and a full state. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { joinByteList } from '../actors/pocket/chain/encoding/byte-list.ts';
import { PARAM_SPECS } from '../actors/pocket/chain/governance/parameters.ts';
import { testServer } from '../actors/pocket/persistence/testing/harness.ts';
import { keptText } from '../runtime/testing/kept-text.ts';
import { measureFullState } from './state/full.ts';
import { fullMarkdown } from './state/full-result.ts';
import { measureMessages, messageTable } from './state/messages.ts';
import type { NodeReport, NodeTask } from './state/node.ts';
import { Workload } from './state/workload.ts';
import { describeMachine, type Machine, machine, RESULTS, today, writeResult } from './support/measure.ts';

const TRANSFERS = 5_000;
const WARM_UP_BLOCKS = 6;

const { values: flags } = parseArgs({
  options: {
    /** The sizes of the state. Ratios compare the last with the first. */
    accounts: { type: 'string', default: '10000,1000000' },
    /** The number of measured blocks. */
    blocks: { type: 'string', default: '12' },
    /** The size of the full state. */
    bytes: { type: 'string', default: PARAM_SPECS.get('max_state_bytes')!.defaultValue },
    /** `messages`, `blocks` or `full`. */
    only: { type: 'string' },
    out: { type: 'string', default: RESULTS },
  },
});

interface Row extends NodeReport {
  readonly accounts: number;
}

interface Result {
  readonly date: string;
  readonly machine: Machine;
  readonly command: string;
  readonly rows: readonly Row[];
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
  const count = WARM_UP_BLOCKS + Number(flags.blocks);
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

function markdown({ date, machine: m, command, rows }: Result): string {
  const line = (name: string, pick: (row: Row) => number, digits = 0): string => {
    const values = rows.map(pick);
    const ratio = values[0] === 0 ? '' : (values.at(-1)! / values[0]!).toFixed(2);
    return `| ${name} | ${values.map((value) => value.toFixed(digits)).join(' | ')} | ${ratio} |`;
  };
  return `# State size, ${date}

\`${command}\` on ${describeMachine(m)}. A block has ${TRANSFERS.toLocaleString('en')} transfers. See [the method](../README.md#state).

| measurement | ${rows.map(({ accounts }) => `${accounts.toLocaleString('en')} accounts`).join(' | ')} | ratio |
| --- | ${rows.map(() => '---').join(' | ')} | --- |
${[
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
].join('\n')}
`;
}

const isWanted = (part: string): boolean => (flags.only ?? part) === part;
if (isWanted('messages')) {
  const command = 'npm run bench -- state --only messages';
  const result = { date: today(), machine: machine(), command, rows: measureMessages() };
  const about = `\`${command}\` on ${describeMachine(result.machine)}. See [the method](../README.md#state).`;
  writeResult(
    flags.out,
    'state-messages',
    result,
    `# Message costs, ${result.date}\n\n${about}\n\n${messageTable(result.rows)}`,
  );
}
if (isWanted('blocks')) {
  const rows: Row[] = [];
  for (const accounts of flags.accounts.split(',')) rows.push(await measure(Number(accounts)));
  const command = `npm run bench -- state --only blocks --accounts ${flags.accounts} --blocks ${flags.blocks}`;
  const result = { date: today(), machine: machine(), command, rows };
  writeResult(flags.out, 'state', result, markdown(result));
}
if (isWanted('full')) {
  const command = `npm run bench -- state --only full --bytes ${flags.bytes}`;
  const about = { date: today(), machine: machine(), command, state_bytes: Number(flags.bytes) };
  const result = { ...about, steps: await measureFullState(about.state_bytes) };
  writeResult(flags.out, 'state-full', result, fullMarkdown(result));
}
