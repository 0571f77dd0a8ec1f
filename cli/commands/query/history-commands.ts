import { readCursorPage } from '#api/client/paging.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { listBalances } from '#api/routes/holders/accounts.ts';
import { type CommittedTx, listAccountTxs } from '#api/routes/transactions/transactions.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { CodedError } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { withQueryClient } from '../../client/query-node.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { type FormatAddress, readAddressFormat } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatFixedRow } from '../../terminal/columns.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { innerPayments, messageAmount } from './message-amount.ts';

const DEFAULT_LIMIT = 30;

interface Flags extends CommonFlags {
  limit?: number;
  cursor?: string;
  all: boolean;
  allowPruned?: boolean;
  wide?: boolean;
}

type Row = readonly (string | number)[];
type PageRequest = { address: string; per_page: number; cursor: string | undefined };

/** A history of an account. */
interface History {
  readonly name: string;
  readonly description: string;
  /** Title and width. Widths are fixed, because pages are printed as they arrive. */
  readonly columns: readonly (readonly [string, number])[];
  /** The lines of a row, or of the titles, without --wide. */
  narrow(row: Row, formatAddress: FormatAddress): string[];
  /** Returns the node's response, and its items as table rows. */
  read(
    client: NodeClient,
    request: PageRequest,
  ): Promise<{ page: { next_cursor?: string; pruned_below?: number }; rows: Row[] }>;
}

/** A transaction that has made payments from or to the address gets a row for each. */
function transactionRows(row: CommittedTx, address: string): Row[] {
  const { tx } = row;
  const payments = innerPayments(row).filter(({ from, to }) => from === address || to === address);
  const whole = { ...tx.txMsg.message, from: row.signer_addr, to: row.recipient_addr };
  return (payments.length > 0 ? payments : [whole]).map((part) => [
    row.height,
    tx.hash,
    row.result_code,
    part.from || '-',
    part.to || '-',
    messageAmount(part) ?? '-',
    row.message_type,
    new Date(row.timestamp_ms).toISOString(),
  ]);
}

/** A title, a dash and a voucher's amount are unchanged. */
function inPokt(cell: string): string {
  return /^\d+$/.test(cell) ? formatTokens(cell) : cell;
}

const HISTORIES: readonly History[] = [
  {
    name: 'txs',
    description: 'List the transactions that an account sent or received, newest first',
    columns: [
      ['height', 9],
      ['hash', 64],
      ['code', 4],
      ['from', 40],
      ['to', 40],
      ['amount', 16],
      ['type', 30],
      ['time', 0],
    ],
    narrow(row, formatAddress) {
      const [height = '', hash = '', code = '', from = '', to = '', amount = '', type = '', time = ''] =
        row.map(String);
      return [
        formatFixedRow([height, hash, code, type.replace('utility.Message', ''), inPokt(amount)], [8, 64, 4, 16]),
        formatFixedRow(['', time.replace(/\.\d+/, ''), formatAddress(from), formatAddress(to)], [8, 20, 43]),
      ];
    },
    async read(client, request) {
      const page = await readCursorPage(client, listAccountTxs, request);
      return { page, rows: page.txs.flatMap((tx) => transactionRows(tx, request.address)) };
    },
  },
  {
    name: 'balance-history',
    description: 'List the balances that an account has had, newest first',
    columns: [
      ['height', 9],
      ['balance', 0],
    ],
    narrow: ([height, balance]) => [formatFixedRow([height!, inPokt(String(balance))], [9])],
    async read(client, request) {
      const page = await readCursorPage(client, listBalances, request);
      return { page, rows: page.balances.map(({ height, amount }) => [height, amount]) };
    },
  },
];

export function historyCommands(): Command[] {
  return HISTORIES.map((history) =>
    withNode(new Command(history.name))
      .description(history.description)
      .argument('<address>', ADDRESS_FORMS)
      .option(
        '--limit <n>',
        `items per page (default: ${DEFAULT_LIMIT}, or ${MAX_PER_PAGE} with --all)`,
        wholeNumber(1, MAX_PER_PAGE),
      )
      .option('--cursor <cursor>', 'continue after the page that returned this cursor')
      .option('--all', 'read all pages, to the beginning of the history', false)
      .option('--allow-pruned', "with --all, end without an error where a pruned node's history begins")
      .option('--wide', 'print one line for each item, in hex and uPOKT')
      .jsonOption("print the node's JSON response, one line per page")
      .examples(`potoroo query ${history.name} alice`, `potoroo query ${history.name} alice --all --json`)
      .action(async (address: string, flags: Flags) => {
        const hex = await resolveAddress(address, flags);
        await withQueryClient(flags, (client) => list(client, history, hex, flags));
      }),
  );
}

async function list(client: NodeClient, history: History, address: string, flags: Flags): Promise<void> {
  const { columns, read } = history;
  const perPage = flags.limit ?? (flags.all ? MAX_PER_PAGE : DEFAULT_LIMIT);
  const formatRow = await chooseLayout(client, history, flags);
  let { cursor } = flags;
  do {
    const { page, rows } = await read(client, { address, per_page: perPage, cursor });
    if (cursor !== undefined && page.next_cursor === cursor)
      throw new CodedError('NODE_ANSWER', `${client.url} returned the same page again`);
    const titles = cursor === flags.cursor ? [columns.map(([title]) => title)] : [];
    if (flags.json) printJson(page);
    else print([...titles, ...rows].flatMap(formatRow));
    cursor = page.next_cursor;
    if (cursor === undefined && page.pruned_below !== undefined) {
      const problem = `This node does not have the blocks below height ${page.pruned_below}. Use an archive node for earlier items`;
      if (flags.all && !flags.allowPruned) throw new CodedError('HEIGHT_PRUNED', `${problem}, or pass --allow-pruned.`);
      note(`${problem}.`);
    }
  } while (flags.all && cursor !== undefined);
  if (cursor !== undefined && !flags.json) note(`There is more. Continue with --cursor ${cursor}, or use --all.`);
}

async function chooseLayout(
  client: NodeClient,
  { columns, narrow }: History,
  flags: Flags,
): Promise<(row: Row) => string[]> {
  const widths = columns.map(([, width]) => width);
  if (flags.wide || flags.json) return (row) => [formatFixedRow(row, widths)];
  const formatAddress = await readAddressFormat(client);
  return (row) => narrow(row, formatAddress);
}
