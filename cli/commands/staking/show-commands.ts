import { Command } from 'commander';
import * as z from 'zod';
import { actorOptionsSchema } from '../../../actors/pocket/chain/state/record-schema.ts';
import { readAllPages } from '../../../sdk/client/queries/paging.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { type ActorType, VALIDATOR } from './actor-types.ts';
import { readHomeValidatorKey } from './home.ts';

const EXAMPLE_ADDRESS = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';

const actorSchema = z.object({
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
  ...actorOptionsSchema.shape,
});
type Shown = z.infer<typeof actorSchema>;

export function listCommand(kind: ActorType): Command {
  const { name, route } = kind;
  return withQuery(new Command('list'))
    .description(`List the ${name === 'fisherman' ? route.many : `${name}s`} and their status`)
    .addHelpText('after', `\nExample:\n  $ potoroo ${name} list --dir ./localnet\n`)
    .action(async (flags: QueryFlags) => {
      const actors = await queryNode(flags, (client, height) =>
        readAllPages(client, {
          path: `/v1/query/${route.many}`,
          body: { height, sort: 'asc' },
          field: route.many,
          item: actorSchema,
        }),
      );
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
  return withQuery(new Command('status'))
    .description(`Show ${name === 'application' ? 'an' : 'a'} ${name}`)
    .argument(
      isOfHome ? '[address]' : '<address>',
      `${ADDRESS_FORMS}${isOfHome ? ' (default: the validator of the home)' : ''}`,
    )
    .addHelpText(
      'after',
      isOfHome ? `\nExamples:\n  $ potoroo ${name} status\n  $ ${example}\n` : `\nExample:\n  $ ${example}\n`,
    )
    .action(async (given: string | undefined, flags: QueryFlags) => {
      const address =
        given === undefined ? (await readHomeValidatorKey(flags.home)).address : await resolveAddress(given, flags);
      const one = await queryNode(flags, (client, height) =>
        client.requestJson(`/v1/query/${route.one}`, { address, height }, actorSchema),
      );
      const shown = { ...one, status: statusOf(one) };
      if (flags.json) printJson(shown);
      else for (const [label, value] of Object.entries(shown)) print(`${label.padEnd(16)}  ${formatValue(value)}`);
    });
}

function formatValue(value: Shown[keyof Shown]): string {
  if (!Array.isArray(value)) return String(value);
  return value.map((one) => (typeof one === 'string' ? one : `${one.address}=${one.basis_points}`)).join(',');
}
