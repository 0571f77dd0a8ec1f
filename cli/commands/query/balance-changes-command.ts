import { InvalidArgumentError, Option } from 'commander';
import * as z from 'zod';
import { readChangePages } from '../../../actors/pocket/api/client/balance-changes.ts';
import { CSV_HEADER, toCsvLine } from '../../../actors/pocket/api/client/balance-changes-csv.ts';
import { type BalanceEntry, CHANGE_REASONS } from '../../../actors/pocket/api/routes/balance-changes.ts';
import { MAX_PER_PAGE } from '../../../actors/pocket/api/routes/fields.ts';
import { type NodeClient, withClient } from '../../../sdk/node/node-client.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { type CommonFlags, parseHeightArgument, resolveNodeUrl, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { quoted } from '../../terminal/columns.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

const DEFAULT_LIMIT = 30;
/** Widths are fixed, because pages are printed as they arrive. */
const COLUMNS = { time: 24, height: 9, address: 40, amount: 17, reason: 16, counterparty: 40, hash: 64, memo: 0 };

interface Flags extends CommonFlags {
  height?: number;
  fromHeight?: number;
  toHeight?: number;
  fromTime?: number;
  toTime?: number;
  reason?: string;
  direction?: 'in' | 'out';
  sort?: 'asc' | 'desc';
  limit?: number;
  cursor?: string;
  all?: boolean;
  allowPruned?: boolean;
  csv?: boolean;
}

export function balanceChangesCommand(): Command {
  const limit = `list at most this many (default: ${DEFAULT_LIMIT}, or all with --csv)`;
  return withNode(new Command('balance-changes'))
    .description('List every change of a uPOKT balance, with its reason, counterparty, memo and transaction')
    .argument('[address]', `${ADDRESS_FORMS} (default: all accounts)`)
    .option('--height <height>', 'only this block; 0 means the latest', parseHeightArgument)
    .option('--from-height <height>', 'the first block', parseHeightArgument)
    .option('--to-height <height>', 'the last block', parseHeightArgument)
    .option('--from-time <time>', 'only blocks at or after this UTC date or ISO 8601 time', parseTime)
    .option('--to-time <time>', 'only blocks before this date or time, which must have passed', parseTime)
    .addOption(new Option('--reason <reason>', 'only this reason').choices(CHANGE_REASONS))
    .addOption(new Option('--direction <direction>', 'only credits, or only debits').choices(['in', 'out']))
    .addOption(new Option('--sort <order>', 'default: desc, or asc (oldest first) with --csv').choices(['asc', 'desc']))
    .option('--limit <n>', limit, wholeNumber(1, MAX_PER_PAGE))
    .option('--cursor <cursor>', 'continue after the change with this cursor')
    .addOption(new Option('--all', 'list all changes').conflicts('limit'))
    .option('--allow-pruned', "begin with an opening balance where a pruned node's history begins")
    .addOption(new Option('--csv', 'print CSV for a spreadsheet').conflicts(['json', 'field']))
    .jsonOption('print JSON, one line per change')
    .examples(
      'potoroo query balance-changes 0554f492a74730076d738a63bf7a4a8e581dbc15 --direction in',
      'potoroo query balance-changes 0554f492a74730076d738a63bf7a4a8e581dbc15 --from-time 2026-01-01 --to-time 2026-02-01 --csv > january.csv',
      'potoroo query balance-changes --height 12 --all --json',
    )
    .action(async (text: string | undefined, flags: Flags) => {
      const address = text === undefined ? undefined : await resolveAddress(text, flags);
      await withClient(resolveNodeUrl(flags), (client) => list(client, address, flags));
    });
}

async function list(client: NodeClient, address: string | undefined, flags: Flags): Promise<void> {
  let room = flags.limit ?? (flags.all || flags.csv ? Number.POSITIVE_INFINITY : DEFAULT_LIMIT);
  const titles = [flags.csv ? CSV_HEADER : formatRow(Object.keys(COLUMNS))];
  const pages = readChangePages(client, {
    address,
    height: flags.height,
    from_height: flags.fromHeight,
    to_height: flags.toHeight,
    from_time_ms: flags.fromTime,
    to_time_ms: flags.toTime,
    reason: flags.reason,
    direction: flags.direction,
    sort: flags.sort ?? (flags.csv ? 'asc' : 'desc'),
    cursor: flags.cursor,
    per_page: Math.min(room, MAX_PER_PAGE),
    allow_pruned: flags.allowPruned,
  });
  for await (const { changes, next_cursor } of pages) {
    const shown = changes.slice(0, room);
    if (flags.json) for (const change of shown) printJson(change);
    else print([...titles.splice(0), ...shown.map((change) => (flags.csv ? toCsvLine(change) : formatChange(change)))]);
    room -= shown.length;
    if (room === 0 && (next_cursor !== undefined || shown.length < changes.length))
      return note(`There may be more. Continue with --cursor ${shown.at(-1)!.cursor}, or use --all.`);
  }
}

function formatChange(change: BalanceEntry): string {
  const { timestamp_ms, height, address, amount, reason, counterparty, foreign_address, hash, memo } = change;
  const other = foreign_address === undefined ? counterparty || '-' : quoted(foreign_address);
  const time = new Date(timestamp_ms).toISOString();
  return formatRow([time, String(height), address, amount, reason, other, hash ?? '-', memo ? quoted(memo) : '-']);
}

function formatRow(cells: readonly string[]): string {
  return Object.values(COLUMNS)
    .map((width, index) => cells[index]!.padEnd(width))
    .join('  ');
}

/** `Date.parse` alone would accept 30 February, and read a time without a zone as local. */
function parseTime(text: string): number {
  const isValid = z.union([z.iso.date(), z.iso.datetime({ offset: true })]).safeParse(text).success;
  if (isValid && Date.parse(text) >= 0) return Date.parse(text);
  throw new InvalidArgumentError('Expected a date such as 2026-01-31, or a time such as 2026-01-31T12:00:00Z.');
}
