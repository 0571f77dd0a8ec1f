import { Command } from 'commander';
import * as z from 'zod';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { NodeClient } from '../../client/node-client.ts';
import {
  parseAddressArgument,
  parseHeightArgument,
  resolveNodeUrl,
  type TargetFlags,
  withHeight,
  withNode,
} from '../../client/resolve-node.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { type ActorType, VALIDATOR } from './actor-types.ts';
import { readHomeValidatorKey } from './home.ts';

/** The largest page size that a node allows. */
const PAGE = 1_000;
const EXAMPLE_ADDRESS = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';

interface AskFlags extends TargetFlags {
  height?: string;
  json: boolean;
}

export const actorSchema = z.object({
  address: z.string(),
  public_key: z.string(),
  chains: z.array(z.string()),
  service_url: z.string(),
  staked_amount: z.string(),
  paused_height: z.int(),
  unstaking_height: z.int(),
  output_addr: z.string(),
  missed_blocks: z.int(),
  punished_height: z.int(),
  gateways: z.array(z.string()).optional(),
});
type Shown = z.infer<typeof actorSchema>;
/** The field that holds the list is named after the actor type. */
const pageSchema = (many: string) =>
  z
    .looseObject({ total_pages: z.int() })
    .transform((page) => ({ ...page, actors: z.array(actorSchema).parse(page[many]) }));

function asking(command: Command): Command {
  return withHeight(withNode(command)).option('--json', 'print JSON', false);
}

export function listCommand(kind: ActorType): Command {
  const { name, route } = kind;
  return asking(new Command('list'))
    .description(`List the ${name}s and their status`)
    .addHelpText('after', `\nExample:\n  $ potoroo ${name} list --dir ./localnet\n`)
    .action(async (flags: AskFlags) => {
      const actors = await ask(flags, (client, height) => allActors(client, route.many, height));
      if (flags.json) printJson(actors.map((one) => ({ ...one, status: statusOf(one) })));
      else
        for (const line of formatColumns([headings(kind), ...actors.map((one) => rowOf(kind, one))], [0, 1, 4]))
          print(line);
    });
}

function headings({ hasChains, reached }: ActorType): string[] {
  return [
    'address',
    'status',
    'staked uPOKT',
    hasChains ? 'chains' : 'missed',
    reached === null ? 'gateways' : 'service URL',
  ];
}

function rowOf({ hasChains, reached }: ActorType, one: Shown): string[] {
  const does = hasChains ? one.chains.join(',') : String(one.missed_blocks);
  const where = reached === null ? (one.gateways ?? []).join(',') : one.service_url;
  return [one.address, statusOf(one), one.staked_amount, does, where];
}

/** A one-line status. Its wording is also part of the JSON output. */
function statusOf({ paused_height, unstaking_height }: Shown): string {
  if (unstaking_height >= 0) return `leaving at ${unstaking_height}`;
  return paused_height >= 0 ? `paused at ${paused_height}` : 'active';
}

export function statusCommand({ name, route }: ActorType): Command {
  const isOfHome = name === VALIDATOR.name;
  const example = `potoroo ${name} status ${EXAMPLE_ADDRESS}`;
  return asking(new Command('status'))
    .description(`Show ${name === 'application' ? 'an' : 'a'} ${name}`)
    .argument(
      isOfHome ? '[address]' : '<address>',
      `40 hex digits${isOfHome ? ' (default: the validator of the home)' : ''}`,
    )
    .addHelpText(
      'after',
      isOfHome ? `\nExamples:\n  $ potoroo ${name} status\n  $ ${example}\n` : `\nExample:\n  $ ${example}\n`,
    )
    .action(async (given: string | undefined, flags: AskFlags) => {
      const address =
        given === undefined ? (await readHomeValidatorKey(flags.home)).address : toHex(parseAddressArgument(given));
      const one = await ask(flags, (client, height) =>
        client.requestJson(`/v1/query/${route.one}`, { address, height }, actorSchema),
      );
      const shown = { ...one, status: statusOf(one) };
      if (flags.json) printJson(shown);
      else for (const [label, value] of Object.entries(shown)) print(`${label.padEnd(16)}  ${value}`);
    });
}

/** @throws USAGE, and the node's errors */
async function ask<T>(flags: AskFlags, question: (client: NodeClient, height: number) => Promise<T>): Promise<T> {
  const height = parseHeightArgument(flags.height);
  const client = new NodeClient(resolveNodeUrl(flags));
  try {
    return await question(client, height);
  } finally {
    client.close();
  }
}

async function allActors(client: NodeClient, many: string, height: number): Promise<Shown[]> {
  const all: Shown[] = [];
  for (let page = 1; ; page++) {
    const body = { height, page, per_page: PAGE, sort: 'asc' };
    const answer = await client.requestJson(`/v1/query/${many}`, body, pageSchema(many));
    all.push(...answer.actors);
    if (page >= answer.total_pages) return all;
  }
}
