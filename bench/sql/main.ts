/** Measures what `database.sql_rows` costs a node, and how long the obvious queries take on a long chain. */

import { describeMachine, today, writeResult } from '../support/measure.ts';
import { choices, parseOptions } from '../support/options.ts';
import { table, whole } from '../support/table.ts';
import { type LongChain, measureLongChain, SCANS, TIMEOUT_MS } from './long-chain.ts';
import { measureWriteCosts, type WriteCost } from './write-cost.ts';

const PARTS = ['write', 'queries'];

const flags = parseOptions({
  only: PARTS.join(),
  accounts: 100_000,
  /** The length of the warm-up of `write`, and of its measurement. */
  seconds: 30,
  /** The long chain ends at this many transactions, or after so many minutes. */
  transfers: 10_000_000,
  minutes: 10,
  /** A sentence for the result, such as what else ran on the machine. */
  note: '',
});

function formatWriteCosts(costs: readonly WriteCost[]): string {
  const rows = costs.map(({ transfers_per_s, off, on }) => [
    whole(transfers_per_s),
    `${whole((100 * (on.cpu_us - off.cpu_us)) / off.cpu_us)} %`,
    ...(['cpu_us', 'database_us', 'memory_mb'] as const).map((key) => `${whole(off[key])} / ${whole(on[key])}`),
  ]);
  return `
## Cost of writing

Four validators, two of them with \`database.sql_rows\`. Each cell is a node with the option off / on. The last row is the highest rate.

${table(['transfers/s', 'more CPU time', 'CPU per transfer, µs', 'of which PostgreSQL, µs', 'memory, MB'], rows)}`;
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

${table(['query', 'rows', 'buffers', 'ms', 'ms with the option off'], rows)}`;
}

const parts = choices('only', flags.only, PARTS);
const write = parts.includes('write') ? await measureWriteCosts(flags.accounts, flags.seconds) : null;
if (write) process.stderr.write(formatWriteCosts(write));
const plan = { accounts: flags.accounts, transactions: flags.transfers, limitMs: 60_000 * flags.minutes };
const chain = parts.includes('queries') ? await measureLongChain(plan) : null;
const text = `# SQL

\`npm run bench -- sql --seconds ${flags.seconds} --transfers ${flags.transfers} --minutes ${flags.minutes}\` with ${whole(plan.accounts)} accounts, on ${describeMachine()}; ${today()}.${flags.note && ` ${flags.note}`}
${write ? formatWriteCosts(write) : ''}${chain ? formatLongChain(chain) : ''}`;
if (write && chain) writeResult(flags.out, 'sql', { note: flags.note, write, chain }, text);
else process.stdout.write(text);
