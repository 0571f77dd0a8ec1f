import { Option } from 'commander';
import { readChangePages } from '#api/client/balance-changes.ts';
import { CSV_HEADER, toCsvLine } from '#api/client/balance-changes-csv.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { type BalanceEntry, CHANGE_REASONS } from '#api/routes/holders/balance-changes.ts';
import { formatTokens } from '#api/text/amounts.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { withQueryClient } from '../../client/query-node.ts';
import { type CommonFlags, parseHeightArgument, withNode } from '../../client/resolve-node.ts';
import { readAddressFormat } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatFixedRow, quoted } from '../../terminal/columns.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { checkTime, type PeriodFlags, resolvePeriod } from './period.ts';

const DEFAULT_LIMIT = 30;
/** Widths are fixed, because pages are printed as they arrive. */
const COLUMNS = {
  time: 24,
  height: 9,
  address: 40,
  amount: 17,
  reason: 16,
  counterparty: 40,
  hash: 64,
  burned: 17,
  detail: 16,
  memo: 0,
};
const NARROW_WIDTHS = [19, -8, -20, 16];

interface Layout {
  readonly title: string;
  format(change: BalanceEntry): string | string[];
}

interface Flags extends CommonFlags, PeriodFlags {
  height?: number;
  wide?: boolean;
  reason?: string;
  direction?: 'in' | 'out';
  sort?: 'asc' | 'desc';
  limit?: number;
  cursor?: string;
  all?: boolean;
  allowPruned?: boolean;
  withOpeningBalances?: boolean;
  csv?: boolean;
  excel?: boolean;
}

export function balanceChangesCommand(): Command {
  const limit = `list at most this many (default: ${DEFAULT_LIMIT}, or all with --csv)`;
  return withNode(new Command('balance-changes'))
    .description('List every change of a uPOKT balance, with its reason, counterparty, memo and transaction')
    .argument('[address]', `${ADDRESS_FORMS} (default: all accounts)`)
    .option('--height <height>', 'only this block', parseHeightArgument)
    .option('--from-height <height>', 'the first block; 0 is the genesis', wholeNumber(0, Number.MAX_SAFE_INTEGER))
    .option('--to-height <height>', 'the last block', parseHeightArgument)
    .option('--from-time <time>', 'only blocks at or after this UTC date or ISO 8601 time', checkTime)
    .option(
      '--to-time <time>',
      'only blocks before this date or time, which must have passed; the date of --from-time selects that day',
      checkTime,
    )
    .addOption(new Option('--reason <reason>', 'only this reason').choices(CHANGE_REASONS))
    .addOption(new Option('--direction <direction>', 'only credits, or only debits').choices(['in', 'out']))
    .addOption(new Option('--sort <order>', 'default: desc, or asc (oldest first) with --csv').choices(['asc', 'desc']))
    .option('--limit <n>', limit, wholeNumber(1, MAX_PER_PAGE))
    .option('--cursor <cursor>', 'continue after the change with this cursor')
    .addOption(new Option('--all', 'list all changes').conflicts('limit'))
    .option('--allow-pruned', "begin with an opening balance where a pruned node's history begins")
    .option('--with-opening-balances', 'add the opening balances to the list of all accounts, so that it adds up')
    .option('--wide', 'print every column, with the transaction, in hex and uPOKT')
    .addOption(new Option('--csv', 'print CSV for a spreadsheet').conflicts(['json', 'field']))
    .addOption(
      new Option('--excel', 'like --csv, with the byte order mark by which Excel recognizes UTF-8')
        .implies({ csv: true })
        .conflicts(['json', 'field']),
    )
    .jsonOption('print JSON, one line per change')
    .examples(
      'potoroo query balance-changes alice --direction in',
      'potoroo query balance-changes operator --reason transfer',
      'potoroo query balance-changes alice --from-time 2026-01-01 --to-time 2026-02-01 --csv > january.csv',
      'potoroo query balance-changes --height 12 --all --json',
      'potoroo query balance-changes --with-opening-balances --csv > all.csv',
    )
    .action(async (text: string | undefined, flags: Flags) => {
      const address = text === undefined ? undefined : await resolveAddress(text, flags);
      if (flags.excel) process.stdout.write('\ufeff');
      await withQueryClient(flags, (client) => list(client, address, flags));
    });
}

async function list(client: NodeClient, address: string | undefined, flags: Flags): Promise<void> {
  let room = flags.limit ?? (flags.all || flags.csv ? Number.POSITIVE_INFINITY : DEFAULT_LIMIT);
  const { title, format } = await chooseLayout(client, address, flags);
  const titles = [title];
  const pages = readChangePages(client, {
    address,
    height: flags.height,
    from_height: flags.fromHeight,
    to_height: flags.toHeight,
    ...(await resolvePeriod(client, flags)),
    reason: flags.reason,
    direction: flags.direction,
    sort: flags.sort ?? (flags.csv ? 'asc' : 'desc'),
    // As the CSV export may have written it.
    cursor: flags.cursor?.replace(/^'/, ''),
    per_page: Math.min(room, MAX_PER_PAGE),
    allow_pruned: flags.allowPruned,
    with_opening_balances: flags.withOpeningBalances,
  });
  for await (const { changes, next_cursor } of pages) {
    const shown = changes.slice(0, room);
    if (flags.json) for (const change of shown) printJson(change);
    else print([...titles.splice(0), ...shown.flatMap(format)]);
    room -= shown.length;
    if (room > 0 || (next_cursor === undefined && shown.length === changes.length)) continue;
    if (flags.reason === undefined && shown.every(({ reason }) => reason === 'block_reward'))
      note('To list payments without rewards, add --reason transfer.');
    return note(`There may be more. Continue with --cursor ${shown.at(-1)!.cursor}, or use --all.`);
  }
}

async function chooseLayout(client: NodeClient, address: string | undefined, flags: Flags): Promise<Layout> {
  if (flags.csv) return { title: CSV_HEADER, format: (change) => toCsvLine(change) };
  if (flags.wide || flags.json) return { title: formatRow(Object.keys(COLUMNS)), format: formatChange };
  const formatAddress = await readAddressFormat(client);
  const party = address === undefined ? 'address' : 'counterparty';
  return {
    title: formatFixedRow(['time (UTC)', 'height', 'amount', 'reason', party], NARROW_WIDTHS),
    format(change) {
      const { timestamp_ms, height, amount, reason, foreign_address, memo, burned, detail } = change;
      const time = new Date(timestamp_ms).toISOString().slice(0, 19).replace('T', ' ');
      const who = address && foreign_address ? quoted(foreign_address) : formatAddress(change[party] || '-');
      const row = formatFixedRow([time, height, formatTokens(amount), reason, who], NARROW_WIDTHS);
      const loss = `  burned ${formatTokens(burned)}${detail && ` for ${detail}`}`;
      return [row, ...(burned === '0' ? [] : [loss]), ...(memo ? [`  memo ${quoted(memo)}`] : [])];
    },
  };
}

function formatChange(change: BalanceEntry): string {
  const { timestamp_ms, height, address, amount, reason, counterparty, foreign_address, hash, memo } = change;
  const other = foreign_address === undefined ? counterparty || '-' : quoted(foreign_address);
  const time = new Date(timestamp_ms).toISOString();
  const notes = [change.burned, change.detail || '-', memo ? quoted(memo) : '-'];
  return formatRow([time, String(height), address, amount, reason, other, hash ?? '-', ...notes]);
}

function formatRow(cells: readonly string[]): string {
  return formatFixedRow(cells, Object.values(COLUMNS));
}
