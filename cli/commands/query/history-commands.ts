import { Command } from 'commander';
import * as z from 'zod';
import { CodedError } from '../../../runtime/errors.ts';
import { readCursorPage } from '../../../sdk/client/queries/paging.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { NodeClient } from '../../client/node-client.ts';
import { resolveNodeUrl, type TargetFlags, withNode } from '../../client/resolve-node.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { messageAmount } from './message-amount.ts';

/** The largest page size that a node allows. */
const MAX_LIMIT = 1_000;
const DEFAULT_LIMIT = 30;

interface Flags extends TargetFlags {
  limit?: number;
  cursor?: string;
  all: boolean;
  json: boolean;
}

/** A history of an account: its route, and its items as table rows. */
interface History {
  readonly name: string;
  readonly description: string;
  readonly path: string;
  /** Title and width. Widths are fixed, because pages are printed as they arrive. */
  readonly columns: readonly (readonly [string, number])[];
  readonly rows: z.ZodType<(string | number)[][]>;
}

const transaction = z
  .object({
    height: z.int(),
    timestamp_ms: z.int().optional(),
    result_code: z.int(),
    signer_addr: z.string(),
    recipient_addr: z.string(),
    message_type: z.string(),
    tx: z.object({ hash: z.string(), txMsg: z.object({ message: messageAmount }) }),
  })
  .transform(({ tx, ...row }) => [
    row.height,
    tx.hash,
    row.result_code,
    row.signer_addr || '-',
    row.recipient_addr || '-',
    tx.txMsg.message ?? '-',
    row.message_type,
    row.timestamp_ms === undefined ? '-' : new Date(row.timestamp_ms).toISOString(),
  ]);

const balance = z.object({ height: z.int(), amount: z.string() }).transform(({ height, amount }) => [height, amount]);

const HISTORIES: readonly History[] = [
  {
    name: 'txs',
    description: 'List the transactions that an account sent or received, newest first',
    path: '/v1/query/account_txs',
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
    rows: z.object({ txs: z.array(transaction) }).transform(({ txs }) => txs),
  },
  {
    name: 'balance-history',
    description: 'List the balances that an account has had in uPOKT, newest first',
    path: '/v1/query/balances',
    columns: [
      ['height', 9],
      ['balance', 0],
    ],
    rows: z.object({ balances: z.array(balance) }).transform(({ balances }) => balances),
  },
];

const pageSchema = z.looseObject({ next_cursor: z.string().optional(), pruned_below: z.int().optional() });

export function historyCommands(): Command[] {
  return HISTORIES.map((history) =>
    withNode(new Command(history.name))
      .description(history.description)
      .argument('<address>', ADDRESS_FORMS)
      .option(
        '--limit <n>',
        `items per page (default: ${DEFAULT_LIMIT}, or ${MAX_LIMIT} with --all)`,
        wholeNumber(1, MAX_LIMIT),
      )
      .option('--cursor <cursor>', 'continue after the page that returned this cursor')
      .option('--all', 'read all pages, to the beginning of the history', false)
      .option('--json', "print the node's JSON response, one line per page", false)
      .addHelpText(
        'after',
        `
Examples:
  $ potoroo query ${history.name} 0554f492a74730076d738a63bf7a4a8e581dbc15
  $ potoroo query ${history.name} 0554f492a74730076d738a63bf7a4a8e581dbc15 --all --json
`,
      )
      .action(async (address: string, flags: Flags) => list(history, await resolveAddress(address, flags), flags)),
  );
}

async function list({ path, columns, rows }: History, address: string, flags: Flags): Promise<void> {
  const client = new NodeClient(resolveNodeUrl(flags));
  const perPage = flags.limit ?? (flags.all ? MAX_LIMIT : DEFAULT_LIMIT);
  const formatRow = (row: readonly (string | number)[]): string =>
    row.map((cell, index) => String(cell).padEnd(columns[index]![1])).join('  ');
  let { cursor } = flags;
  try {
    do {
      const page = await readCursorPage(client, path, { address, per_page: perPage, cursor }, pageSchema);
      const table = rows.safeParse(page).data;
      if (table === undefined || (cursor !== undefined && page.next_cursor === cursor)) {
        throw new CodedError('NODE_ANSWER', `${client.url}${path} returned an unexpected response`);
      }
      const titles = cursor === flags.cursor ? [columns.map(([title]) => title)] : [];
      if (flags.json) printJson(page);
      else print([...titles, ...table].map(formatRow));
      cursor = page.next_cursor;
      if (cursor === undefined && page.pruned_below !== undefined) {
        note(
          `This node does not have the blocks below height ${page.pruned_below}. Use an archive node for earlier items.`,
        );
      }
    } while (flags.all && cursor !== undefined);
    if (cursor !== undefined && !flags.json) note(`There is more. Continue with --cursor ${cursor}, or use --all.`);
  } finally {
    client.close();
  }
}
