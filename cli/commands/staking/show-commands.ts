import { readAllPages } from '../../../actors/pocket/api/client/paging.ts';
import { ACTOR_ROUTES, actorsOn, type StakedActor } from '../../../actors/pocket/api/routes/actors.ts';
import { ADDRESS_FORMS, EXAMPLE_ADDRESS, resolveAddress } from '../../client/address.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import { Command } from '../../command.ts';
import { formatColumns, quoted } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { type ActorType, VALIDATOR } from './actor-types.ts';
import { formatCommission } from './commission.ts';
import { readHomeValidatorKey } from './home.ts';

export function listCommand(kind: ActorType): Command {
  const { name } = kind;
  return withQuery(new Command('list'))
    .description(`List the ${name === 'fisherman' ? 'fishermen' : `${name}s`} and their status`)
    .examples(`potoroo ${name} list --dir ./localnet`)
    .action(async (flags: QueryFlags) => {
      const actors = await queryNode(flags, (client, height) =>
        readAllPages(client, ACTOR_ROUTES[name].list, { height, sort: 'asc' }, (page) => actorsOn(name, page)),
      );
      if (flags.json) printJson(actors.map(actorJson));
      else print(formatActors(kind, actors));
    });
}

/** Names come last, because their width on a terminal is unknown. */
function formatActors(kind: ActorType, actors: readonly StakedActor[]): string[] {
  const hasProfiles = actors.some(({ commission }) => commission !== undefined);
  const profileOf = ({ delegated_tokens = '0', commission, name = '' }: StakedActor): string[] =>
    commission === undefined
      ? [delegated_tokens, '-', '-']
      : [delegated_tokens, formatCommission(commission), quoted(name)];
  const titles = [...headings(kind), ...(hasProfiles ? ['delegated uPOKT', 'commission', 'name'] : [])];
  const rows = actors.map((one) => [...rowOf(kind, one), ...(hasProfiles ? profileOf(one) : [])]);
  return formatColumns([titles, ...rows], [0, 1, 4, 7]);
}

function headings({ hasChains, urlHelp }: ActorType): string[] {
  return [
    'address',
    'status',
    'staked uPOKT',
    hasChains ? 'chains' : 'missed',
    urlHelp === null ? 'gateways' : 'service URL',
  ];
}

function rowOf({ hasChains, urlHelp }: ActorType, one: StakedActor): string[] {
  const does = hasChains ? one.chains.join(',') : String(one.missed_blocks);
  const where = urlHelp === null ? (one.gateways ?? []).join(',') : one.service_url;
  return [one.address, statusOf(one), one.staked_amount, does, where];
}

/** The command already names the type. */
function actorJson(actor: StakedActor): Omit<StakedActor, 'actor_type'> & { status: string } {
  const { actor_type: _, ...fields } = actor;
  return { ...fields, status: statusOf(actor) };
}

/** A one-line status. Its wording is also part of the JSON output. */
function statusOf({ paused_height, unstaking_height }: StakedActor): string {
  if (unstaking_height >= 0) return `leaving at ${unstaking_height}`;
  return paused_height >= 0 ? `paused at ${paused_height}` : 'active';
}

export function statusCommand({ name }: ActorType): Command {
  const isOfHome = name === VALIDATOR.name;
  const example = `potoroo ${name} status ${EXAMPLE_ADDRESS}`;
  return withQuery(new Command('status'))
    .description(`Show ${name === 'application' ? 'an' : 'a'} ${name}`)
    .argument(
      isOfHome ? '[address]' : '<address>',
      `${ADDRESS_FORMS}${isOfHome ? ' (default: the validator of the home)' : ''}`,
    )
    .examples(...(isOfHome ? [`potoroo ${name} status`] : []), example)
    .action(async (given: string | undefined, flags: QueryFlags) => {
      const address =
        given === undefined ? (await readHomeValidatorKey(flags.home)).address : await resolveAddress(given, flags);
      const one = await queryNode(flags, (client, height) => client.call(ACTOR_ROUTES[name].get, { address, height }));
      const shown = actorJson(one);
      if (flags.json) printJson(shown);
      else print(statusLines(shown));
    });
}

function statusLines(actor: ReturnType<typeof actorJson>): string[] {
  const { leads_from, slashed_until, ...fields } = actor;
  const rows = Object.entries(fields).map(([label, value]): [string, string] => [label, formatValue(label, value)]);
  // Other actors, and the validators of a node before 0.7.0, have no such field.
  if (actor.voting_power !== undefined) {
    const none = 'no block, because it has no voting power';
    rows.push(['leads', leads_from === undefined ? none : `from height ${leads_from}`]);
  }
  if (slashed_until !== undefined)
    rows.push(['slashed', `its stake cannot be raised before height ${slashed_until + 1}`]);
  const width = Math.max(...rows.map(([label]) => label.length));
  return rows.map(([label, value]) => `${label.padEnd(width)}  ${value}`);
}

function formatValue(label: string, value: StakedActor[keyof StakedActor]): string {
  if (label === 'name') return quoted(String(value));
  if (label.endsWith('commission')) return formatCommission(Number(value));
  if (!Array.isArray(value)) return String(value);
  return value.map((one) => (typeof one === 'string' ? one : `${one.address}=${one.basis_points}`)).join(',');
}
