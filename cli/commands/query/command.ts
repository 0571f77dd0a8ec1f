import { Command } from 'commander';
import * as z from 'zod';
import { parseAnswer } from '../../../actors/pocket/api/client/node-error.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { NodeClient } from '../../client/node-client.ts';
import {
  parseHashArgument,
  parseHeightArgument,
  resolveNodeUrl,
  type TargetFlags,
  withHeight,
  withNode,
} from '../../client/resolve-node.ts';
import { print, printJsonText } from '../../terminal/terminal.ts';
import { formatGovernance, governanceSchema } from '../governance/state.ts';
import { balancesCommand } from './balances-command.ts';
import { historyCommands } from './history-commands.ts';
import { messageAmount } from './message-amount.ts';

interface Flags extends TargetFlags {
  height?: string;
  json: boolean;
}

/** A query subcommand: its route, and how its response is displayed. */
interface Query {
  readonly name: string;
  readonly description: string;
  readonly argument?: {
    name: string;
    description: string;
    optional?: boolean;
    read(text: string, flags: Flags): string | Promise<string>;
  };
  readonly atHeight?: boolean;
  readonly example: string;
  /** The POST body. If absent, the request is a GET. */
  readonly body?: (argument: string, height: number) => object;
  readonly path: string;
  /** The route to use instead with `--json`. */
  readonly jsonPath?: string;
  show(answer: unknown): [string, string][];
}

const address = {
  name: 'address',
  description: ADDRESS_FORMS,
  read: resolveAddress,
};
const account = z.object({ address: z.string(), coins: z.array(z.object({ amount: z.string(), denom: z.string() })) });

const QUERIES: readonly Query[] = [
  {
    name: 'height',
    description: 'Show the latest committed height',
    example: 'height',
    path: '/v1/query/height',
    show: (answer) => [['height', String(z.object({ height: z.int() }).parse(answer).height)]],
  },
  {
    name: 'block',
    description: 'Show a block (default: the latest)',
    argument: {
      name: 'height',
      description: 'height of the block',
      optional: true,
      read: (text) => String(parseHeightArgument(text)),
    },
    example: 'block 12',
    path: '/v1/query/block',
    body: (argument) => ({ height: parseHeightArgument(argument || undefined) }),
    show: showBlock,
  },
  {
    name: 'tx',
    description: 'Show a committed transaction',
    argument: { name: 'hash', description: '64 hex digits', read: parseHashArgument },
    example: 'tx 6f1d0c8a5a8f4c6f0d5e8f0b7d1c2a3948576a6b5c4d3e2f10a9b8c7d6e5f401',
    path: '/v1/query/tx',
    body: (hash) => ({ hash }),
    show: showTransaction,
  },
  {
    name: 'account',
    description: 'Show an account and its balance',
    argument: address,
    atHeight: true,
    example: 'account 0554f492a74730076d738a63bf7a4a8e581dbc15 --height 12',
    path: '/v1/query/account',
    body: (text, height) => ({ address: text, height }),
    show: (answer) => {
      const { address: own, coins } = account.parse(answer);
      return [['address', own], ...coins.map(({ amount, denom }): [string, string] => [denom, amount])];
    },
  },
  {
    name: 'balance',
    description: 'Show the balance of an account in uPOKT',
    argument: address,
    atHeight: true,
    example: 'balance 0554f492a74730076d738a63bf7a4a8e581dbc15',
    // A balance can exceed the precision of JSON.parse, so the text output uses the account route, which returns a string.
    path: '/v1/query/account',
    jsonPath: '/v1/query/balance',
    body: (text, height) => ({ address: text, height }),
    show: (answer) => [['balance', account.parse(answer).coins[0]?.amount ?? '0']],
  },
  {
    name: 'supply',
    description: 'Show the pool balances and the total of all accounts',
    atHeight: true,
    example: 'supply',
    path: '/v1/query/supply',
    body: (_argument, height) => ({ height }),
    show: showSupply,
  },
  {
    name: 'params',
    description: 'Show the protocol version, the pending upgrade, the features, and the parameters with their owners',
    atHeight: true,
    example: 'params',
    path: '/v1/query/governance',
    body: (_argument, height) => ({ height }),
    show: (answer) => formatGovernance(governanceSchema.parse(answer)),
  },
  {
    name: 'param',
    description: 'Show the value of a parameter, and the height of its last change',
    argument: { name: 'name', description: 'name of the parameter', read: (text) => text },
    atHeight: true,
    example: 'param message_send_fee --height 12',
    path: '/v1/query/param',
    body: (name, height) => ({ param_name: name, height }),
    show: (answer) => {
      const { parameter_value, height } = z.object({ parameter_value: z.string(), height: z.int() }).parse(answer);
      return [
        ['value', parameter_value],
        ['height', String(height)],
      ];
    },
  },
];

export function queryCommand(): Command {
  const command = new Command('query')
    .description('Query the chain')
    .addHelpText('after', '\nExample:\n  $ potoroo query height --node http://127.0.0.1:50832\n');
  for (const query of QUERIES) command.addCommand(commandOf(query));
  command.addCommand(balancesCommand());
  for (const history of historyCommands()) command.addCommand(history);
  return command;
}

function commandOf(query: Query): Command {
  const command = withNode(new Command(query.name)).description(query.description);
  const { argument } = query;
  if (argument) command.argument(argument.optional ? `[${argument.name}]` : `<${argument.name}>`, argument.description);
  if (query.atHeight) withHeight(command);
  return command
    .option('--json', "print the node's JSON response", false)
    .addHelpText('after', `\nExample:\n  $ potoroo query ${query.example}\n`)
    .action(async (...given: unknown[]) => {
      const flags = given.at(-2) as Flags;
      const text = argument ? ((given[0] as string | undefined) ?? '') : '';
      await run(query, text === '' ? '' : await argument!.read(text, flags), flags);
    });
}

async function run(query: Query, argument: string, flags: Flags): Promise<void> {
  const body = query.body?.(argument, parseHeightArgument(flags.height));
  const path = flags.json ? (query.jsonPath ?? query.path) : query.path;
  const client = new NodeClient(resolveNodeUrl(flags));
  try {
    const text = body === undefined ? await client.get(path) : await client.post(path, body);
    const answer = parseAnswer(client.url, text);
    // Print the original text, because parsing would round large numbers.
    if (flags.json) return printJsonText(text);
    const rows = shown(query, answer, client.url);
    const width = Math.max(14, ...rows.map(([name]) => name.length));
    print(rows.map(([name, value]) => `${name.padEnd(width)}  ${value}`));
  } finally {
    client.close();
  }
}

function shown(query: Query, answer: unknown, url: string): [string, string][] {
  try {
    return query.show(answer);
  } catch (cause) {
    throw new CodedError('NODE_ANSWER', `${url} returned an unexpected response`, {}, { cause });
  }
}

function showBlock(answer: unknown): [string, string][] {
  const { block } = z
    .object({ block: z.object({ block_header: z.record(z.string(), z.unknown()), transactions: z.array(z.string()) }) })
    .parse(answer);
  const header = block.block_header;
  const names = ['height', 'network_id', 'timestamp', 'block_hash', 'state_hash', 'parent_hash', 'proposer_addr'];
  return [
    ...names.map((name): [string, string] => [name, String(header[name] ?? '')]),
    ...(header.beacon === undefined ? [] : [['beacon', String(header.beacon)] satisfies [string, string]]),
    ['transactions', String(block.transactions.length)],
  ];
}

function showTransaction(answer: unknown): [string, string][] {
  const tx = z
    .object({
      height: z.int(),
      index: z.int(),
      timestamp_ms: z.int().optional(),
      result_code: z.int(),
      signer_addr: z.string(),
      recipient_addr: z.string(),
      message_type: z.string(),
      tx: z.object({
        hash: z.string(),
        txMsg: z.object({
          message: messageAmount,
          nonce: z.string(),
          memo: z.string().optional(),
          max_fee: z.object({ amount: z.string() }).optional(),
        }),
      }),
    })
    .parse(answer);
  const { memo, max_fee } = tx.tx.txMsg;
  const rows: [string, string][] = [
    ['hash', tx.tx.hash],
    ['height', String(tx.height)],
    ['index', String(tx.index)],
    ['result_code', String(tx.result_code)],
    ['type', tx.message_type],
    ['from', tx.signer_addr],
    ['to', tx.recipient_addr],
    ['amount', tx.tx.txMsg.message ?? ''],
    ['nonce', tx.tx.txMsg.nonce],
  ];
  if (tx.timestamp_ms !== undefined) rows.push(['time', new Date(tx.timestamp_ms).toISOString()]);
  if (max_fee !== undefined) rows.push(['max_fee', max_fee.amount]);
  // In quotes, so that its padding cannot imitate a row.
  if (memo !== undefined) rows.push(['memo', JSON.stringify(memo)]);
  return rows;
}

function showSupply(answer: unknown): [string, string][] {
  const coin = z.object({ amount: z.string() });
  const { pools, total, accounts } = z
    .object({ pools: z.array(z.object({ name: z.string(), amount: z.string() })), total: coin, accounts: coin })
    .parse(answer);
  return [
    ...pools.map(({ name, amount }): [string, string] => [name, amount]),
    ['pools', total.amount],
    ['accounts', accounts.amount],
  ];
}
