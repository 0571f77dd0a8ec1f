/** Measures what `database.sql_rows` costs a node, and how long the obvious queries take on a long chain. */

import { parseArgs } from 'node:util';
import { type LongChain, measureLongChain, SCANS, TIMEOUT_MS } from './sql/long-chain.ts';
import { measureWriteCosts, type WriteCost } from './sql/write-cost.ts';
import { describeMachine, machine, RESULTS, today, writeResult } from './support/measure.ts';
import { choices, wholeNumber } from './support/options.ts';

const PARTS = ['write', 'queries'];

const { values: flags } = parseArgs({
  options: {
    only: { type: 'string', default: PARTS.join() },
    accounts: { type: 'string', default: '100000' },
    /** The length of the warm-up of `write`, and of its measurement. */
    seconds: { type: 'string', default: '30' },
    /** The long chain ends at this many transactions, or after so many minutes. */
    transfers: { type: 'string', default: '10000000' },
    minutes: { type: 'string', default: '10' },
    /** A sentence for the result, such as what else ran on the machine. */
    note: { type: 'string', default: '' },
    out: { type: 'string', default: RESULTS },
  },
});
const count = (name: 'accounts' | 'seconds' | 'transfers' | 'minutes') => wholeNumber(name, flags[name]);
const whole = (value: number) => Math.round(value).toLocaleString('en');
const table = (...rows: string[][]) =>
  [rows[0]!, rows[0]!.map(() => '---'), ...rows.slice(1)].map((cells) => `| ${cells.join(' | ')} |\n`).join('');

function formatWriteCosts(costs: readonly WriteCost[]): string {
  const rows = costs.map(({ transfers_per_s, off, on }) => [
    whole(transfers_per_s),
    `${whole((100 * (on.cpu_us - off.cpu_us)) / off.cpu_us)} %`,
    ...(['cpu_us', 'database_us', 'memory_mb'] as const).map((key) => `${whole(off[key])} / ${whole(on[key])}`),
  ]);
  return `
## Cost of writing

Four validators, two of them with \`database.sql_rows\`. Each cell is a node with the option off / on. The last row is the highest rate.

${table(['transfers/s', 'more CPU time', 'CPU per transfer, µs', 'of which PostgreSQL, µs', 'memory, MB'], ...rows)}`;
}

function formatLongChain({ transactions, write_s, database_us, disk_bytes, queries }: LongChain): string {
  const ms = (cost: { ms: number } | null) => (cost === null ? `> ${whole(TIMEOUT_MS)}` : cost.ms.toFixed(1));
  const rows = queries.map(({ name, on, off }) => [
    SCANS.has(name) ? `${name} (no lookup)` : name,
    ...(on === null ? ['', ''] : [whole(on.rows), whole(on.buffers)]),
    ms(on),
    ms(off),
  ]);
  return `
## A chain of ${whole(transactions)} transactions

Writing it took ${whole(write_s)} s with the option on. Per transaction, the rows take ${whole(disk_bytes.rows)} bytes of disk and everything else
${whole(disk_bytes.other)}. PostgreSQL needed ${whole(database_us.first)} µs of CPU time per transaction in the first tenth of the chain, ${whole(database_us.last)} µs in the last tenth, and
${whole(database_us.off)} µs after the option was turned off.

${table(['question', 'rows', 'buffers', 'ms', 'ms with the option off'], ...rows)}`;
}

const parts = choices('only', flags.only, PARTS);
const began = machine();
const write = parts.includes('write') ? await measureWriteCosts(count('accounts'), count('seconds')) : null;
if (write) process.stderr.write(formatWriteCosts(write));
const plan = { accounts: count('accounts'), transactions: count('transfers'), limitMs: 60_000 * count('minutes') };
const chain = parts.includes('queries') ? await measureLongChain(plan) : null;
const text = `# SQL

\`npm run bench -- sql --seconds ${flags.seconds} --transfers ${flags.transfers} --minutes ${flags.minutes}\` with ${whole(plan.accounts)} accounts, on ${describeMachine(began)}; ${today()}.${flags.note && ` ${flags.note}`}
${write ? formatWriteCosts(write) : ''}${chain ? formatLongChain(chain) : ''}`;
if (write && chain)
  writeResult(flags.out, 'sql', { date: today(), machine: began, note: flags.note, write, chain }, text);
else process.stdout.write(text);
