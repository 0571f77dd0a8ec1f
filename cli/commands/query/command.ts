import { parseAnswer } from '#api/client/node-error.ts';
import { getBlock } from '#api/routes/blocks.ts';
import { getGovernance, getParam } from '#api/routes/governance/governance.ts';
import { getHeight } from '#api/routes/height.ts';
import { getAccount, getSupply } from '#api/routes/holders/accounts.ts';
import type { RequestOf, ResponseOf, Route } from '#api/routes/route.ts';
import { type CommittedTx, getTx } from '#api/routes/transactions/transactions.ts';
import { formatTokens } from '#api/text/amounts.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { formatDenom } from '../../client/denom.ts';
import { type QueryFlags, withQueryClient } from '../../client/query-node.ts';
import { parseHashArgument, parseHeightArgument, withHeight, withNode } from '../../client/resolve-node.ts';
import { withDates } from '../../client/text/dates.ts';
import { readAddressFormat, withBech32, withPokt } from '../../client/text/display.ts';
import { readTransfersOf, summarizeTransfer } from '../../client/text/transfers.ts';
import { Command } from '../../command.ts';
import { quoted } from '../../terminal/columns.ts';
import { note, print, printJson, printJsonText } from '../../terminal/terminal.ts';
import { explainParam, formatGovernance } from '../governance/state.ts';
import { balanceChangesCommand } from './balance-changes-command.ts';
import { balancesCommand } from './balances-command.ts';
import { showBlock } from './block.ts';
import { epochCommand } from './epoch-command.ts';
import { historyCommands } from './history-commands.ts';
import { innerPayments, messageAmount } from './message-amount.ts';
import { transferCommand } from './transfer-command.ts';
import { voucherChangesCommand } from './voucher-changes-command.ts';

type Rows = [string, string][];

/** A query subcommand: its route, and how its response is displayed. */
interface Query<R extends Route> {
  readonly name: string;
  readonly description: string;
  readonly argument?: {
    name: string;
    description: string;
    optional?: boolean;
    read(text: string, flags: QueryFlags): string | Promise<string>;
  };
  readonly atHeight?: boolean;
  readonly hasNoAmounts?: boolean;
  readonly example: string;
  /** A function, so that only the query that runs builds its schemas. */
  readonly route: () => R;
  request(argument: string, height: number | undefined): RequestOf<R>;
  /** What `--json` prints. Default: the response. */
  json?(response: ResponseOf<R>): object;
  show(response: ResponseOf<R>, client: NodeClient): Rows | Promise<Rows>;
  /** A line for people below the value. It goes to standard error, because scripts read the value. */
  readonly aside?: (value: string) => string;
}

const address = { name: 'address', description: ADDRESS_FORMS, read: resolveAddress };

const queryCommands = (): Command[] => [
  commandOf({
    name: 'height',
    description: 'Show the latest committed height',
    hasNoAmounts: true,
    example: 'height',
    route: () => getHeight,
    request: () => undefined,
    show: ({ height }) => [['height', String(height)]],
  }),
  commandOf({
    name: 'block',
    description: 'Show a block, its round and its signers (default: the latest)',
    argument: {
      name: 'height',
      description: 'height of the block',
      optional: true,
      read: (text) => String(parseHeightArgument(text)),
    },
    hasNoAmounts: true,
    example: 'block 12',
    route: () => getBlock,
    request: (argument) => ({ height: parseHeightArgument(argument || undefined) }),
    show: showBlock,
  }),
  commandOf({
    name: 'tx',
    description: 'Show a committed transaction',
    argument: { name: 'hash', description: '64 hex digits', read: parseHashArgument },
    example: 'tx 6f1d0c8a5a8f4c6f0d5e8f0b7d1c2a3948576a6b5c4d3e2f10a9b8c7d6e5f401',
    route: () => getTx,
    request: (hash) => ({ hash }),
    show: showTransaction,
  }),
  commandOf({
    name: 'account',
    description: 'Show an account and its balance',
    argument: address,
    atHeight: true,
    example: 'account alice --height 12',
    route: () => getAccount,
    request: (text, height) => ({ address: text, height }),
    show: async ({ address, coins }, client) => [
      ['address', withBech32(address, await readAddressFormat(client))],
      ...coins.map(({ amount, denom }): [string, string] => [formatDenom(denom), withPokt(amount)]),
    ],
  }),
  commandOf({
    name: 'balance',
    description: 'Show the balance of an account or a pool in uPOKT',
    argument: address,
    atHeight: true,
    example: 'balance alice',
    route: () => getAccount,
    request: (text, height) => ({ address: text, height }),
    json: ({ coins }) => ({ balance: coins[0]?.amount ?? '0' }),
    show: ({ coins }) => [['balance', coins[0]?.amount ?? '0']],
    aside: (upokt) => `= ${formatTokens(upokt)}`,
  }),
  commandOf({
    name: 'supply',
    description: 'Show the pool balances and the total of all accounts',
    atHeight: true,
    example: 'supply',
    route: () => getSupply,
    request: (_argument, height) => ({ height }),
    show: showSupply,
  }),
  commandOf({
    name: 'params',
    description: 'Show the protocol version, the pending upgrade, the features, and the parameters with their owners',
    atHeight: true,
    example: 'params',
    route: () => getGovernance,
    request: (_argument, height) => ({ height }),
    show: (governance, client) =>
      Promise.all(
        formatGovernance(governance).map(
          async ([name, value]): Promise<[string, string]> => [name, await withDates(client, value)],
        ),
      ),
  }),
  commandOf({
    name: 'param',
    description: "Show a parameter's value, meaning and range, and the height of its last change",
    argument: { name: 'name', description: 'name of the parameter', read: (text) => text },
    atHeight: true,
    example: 'param message_send_fee --height 12',
    route: () => getParam,
    request: (name, height) => ({ param_name: name, height }),
    show: async ({ parameter_name, parameter_value, height }, client) => [
      ['value', parameter_value],
      ['height', String(height)],
      ...(await explainParam(client, parameter_name, parameter_value)),
    ],
  }),
];

export function queryCommand(): Command {
  const command = new Command('query')
    .description('Query the chain')
    .examples('potoroo query height --node http://127.0.0.1:50832');
  for (const one of [
    ...queryCommands(),
    epochCommand(),
    balancesCommand(),
    ...historyCommands(),
    balanceChangesCommand(),
    voucherChangesCommand(),
    transferCommand(),
  ])
    command.addCommand(one);
  return command;
}

function commandOf<R extends Route>(query: Query<R>): Command {
  const command = withNode(new Command(query.name)).description(query.description);
  const { argument } = query;
  if (argument) command.argument(argument.optional ? `[${argument.name}]` : `<${argument.name}>`, argument.description);
  if (query.atHeight) withHeight(command);
  return command
    .jsonOption("print the node's JSON response")
    .examples(`potoroo query ${query.example}`)
    .action(async (...given: unknown[]) => {
      const flags = given.at(-2) as QueryFlags;
      const text = argument ? ((given[0] as string | undefined) ?? '') : '';
      await run(query, text === '' ? '' : await argument!.read(text, flags), flags);
    });
}

function run<R extends Route>(query: Query<R>, argument: string, flags: QueryFlags): Promise<void> {
  const height = parseHeightArgument(flags.height);
  const ask = async (client: NodeClient): Promise<void> => {
    const request = query.request(argument, height);
    if (flags.json && !query.json) {
      const { method, path } = query.route();
      const text = await (method === 'GET' ? client.get(path) : client.post(path, request));
      parseAnswer(client.url, text);
      // Print the original text, because parsing would round large numbers.
      return printJsonText(text);
    }
    const response = (await client.call(query.route() as Route, request as never)) as ResponseOf<R>;
    if (flags.json) return printJson(query.json?.(response));
    const rows = await query.show(response, client);
    const width = Math.max(14, ...rows.map(([name]) => name.length));
    print(rows.map(([name, value]) => `${name.padEnd(width)}  ${value}`));
    if (query.aside) note(`${''.padEnd(width)}  ${query.aside(rows[0]![1])}`);
  };
  return withQueryClient(flags, ask, !flags.json && !query.hasNoAmounts);
}

async function showTransaction(tx: CommittedTx, client: NodeClient): Promise<Rows> {
  const formatAddress = await readAddressFormat(client);
  const { memo, max_fee } = tx.tx.txMsg;
  const rows: Rows = [
    ['hash', tx.tx.hash],
    ['height', String(tx.height)],
    ['index', String(tx.index)],
    ['result_code', String(tx.result_code)],
    ['type', tx.message_type],
    ['from', withBech32(tx.signer_addr, formatAddress)],
    ['to', withBech32(tx.recipient_addr, formatAddress)],
    ['amount', withPokt(messageAmount(tx.tx.txMsg.message) ?? '')],
    ['nonce', tx.tx.txMsg.nonce],
    ['time', new Date(tx.timestamp_ms).toISOString()],
    ['fee', withPokt(tx.tx.txMsg.fee.amount)],
  ];
  if (tx.cost !== undefined) {
    const { state_growth, service_fee, total } = tx.cost;
    rows.push(...Object.entries({ state_growth, service_fee }).filter(([, amount]) => amount !== '0'), [
      'cost',
      withPokt(total),
    ]);
  }
  if (max_fee !== undefined) rows.push(['max_fee', withPokt(max_fee.amount)]);
  for (const one of innerPayments(tx)) rows.push(['payment', `${messageAmount(one)} from ${one.from} to ${one.to}`]);
  if (memo !== undefined) rows.push(['memo', quoted(memo)]);
  for (const one of await readTransfersOf(client, tx)) rows.push(['transfer', summarizeTransfer(one)]);
  return rows;
}

function showSupply({ pools, total, accounts }: ResponseOf<typeof getSupply>): Rows {
  return [
    ...pools.map(({ name, amount }): [string, string] => [name, withPokt(amount)]),
    ['pools', withPokt(total.amount)],
    ['accounts', withPokt(accounts.amount)],
  ];
}
