import { readAllPages } from '#api/client/paging.ts';
import { ACTOR_ROUTES, actorsOn, type StakedActor } from '#api/routes/actors.ts';
import { listValidatorPerformance } from '#api/routes/holders/explorer.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import type { FormatHeight } from '../../client/text/dates.ts';
import { type Display, displayOf, withBech32, withPokt } from '../../client/text/display.ts';
import { formatUptime } from '../../client/text/uptime.ts';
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
      else print(formatActors(kind, actors, await displayOf(flags)));
    });
}

/** Names come last, because their width on a terminal is unknown. */
function formatActors(kind: ActorType, actors: readonly StakedActor[], display: Display): string[] {
  const hasProfiles = actors.some(({ commission }) => commission !== undefined);
  const profileOf = ({ delegated_tokens = '0', commission, name = '' }: StakedActor): string[] =>
    commission === undefined
      ? [formatTokens(delegated_tokens), '-', '-']
      : [formatTokens(delegated_tokens), formatCommission(commission), quoted(name)];
  const titles = [...headings(kind), ...(hasProfiles ? ['delegated', 'commission', 'name'] : [])];
  const rows = actors.map((one) => [...rowOf(kind, one, display), ...(hasProfiles ? profileOf(one) : [])]);
  return formatColumns([titles, ...rows], [0, 1, 4, 7]);
}

function headings({ hasChains, urlHelp }: ActorType): string[] {
  return [
    'address',
    'status',
    'staked',
    hasChains ? 'chains' : 'missed',
    urlHelp === null ? 'gateways' : 'service URL',
  ];
}

function rowOf({ hasChains, urlHelp }: ActorType, one: StakedActor, display: Display): string[] {
  const does = hasChains ? one.chains.join(',') : String(one.missed_blocks);
  const where = urlHelp === null ? (one.gateways ?? []).map(display.address).join(',') : one.service_url;
  return [display.address(one.address), statusOf(one, display.height), formatTokens(one.staked_amount), does, where];
}

/** The command already names the type. */
function actorJson(actor: StakedActor): Omit<StakedActor, 'actor_type'> & { status: string } {
  const { actor_type: _, ...fields } = actor;
  return { ...fields, status: statusOf(actor) };
}

/** A one-line status. Its wording is also part of the JSON output. */
function statusOf({ paused_height, unstaking_height }: StakedActor, formatHeight: FormatHeight = String): string {
  if (unstaking_height >= 0) return `leaving at ${formatHeight(unstaking_height)}`;
  return paused_height >= 0 ? `paused at ${paused_height}` : 'active';
}

export function statusCommand({ name }: ActorType): Command {
  const isOfHome = name === VALIDATOR.name;
  const example = `potoroo ${name} status bob`;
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
      const [shown, uptime] = await queryNode(flags, async (client, height) => {
        const one = await client.call(ACTOR_ROUTES[name].get, { address, height });
        const hasUptime = name === VALIDATOR.name && height === undefined;
        return [actorJson(one), hasUptime ? await unlessUnavailable(readUptime(client, one.address)) : null] as const;
      });
      if (flags.json) printJson({ ...shown, ...uptime });
      else print(statusLines(shown, uptime, await displayOf(flags)));
    });
}

interface Uptime {
  readonly uptime: number;
  readonly uptime_period_ms: number;
}

/** The uptime that the explorer shows to delegators. */
async function readUptime(client: NodeClient, address: string): Promise<Uptime | null> {
  const { validators, duration_ms } = await client.call(listValidatorPerformance);
  const uptime = validators.find((one) => one.address === address)?.uptime ?? null;
  return uptime === null ? null : { uptime, uptime_period_ms: duration_ms };
}

function statusLines(actor: ReturnType<typeof actorJson>, uptime: Uptime | null, display: Display): string[] {
  const { leads_from, slashed_until, ...fields } = actor;
  const rows = Object.entries(fields).map(([label, value]): [string, string] => [
    label,
    formatValue(label, value, display),
  ]);
  // Other actors have no such field.
  if (actor.voting_power !== undefined) {
    const none = 'no block, because it has no voting power';
    rows.push(['leads', leads_from === undefined ? none : `from height ${display.height(leads_from)}`]);
  }
  if (uptime)
    rows.push(['uptime', `${formatUptime(uptime.uptime)} in the last ${formatDuration(uptime.uptime_period_ms)}`]);
  if (slashed_until !== undefined)
    rows.push(['slashed', `its stake cannot be raised before height ${display.height(slashed_until + 1)}`]);
  const width = Math.max(...rows.map(([label]) => label.length));
  return rows.map(([label, value]) => `${label.padEnd(width)}  ${value}`);
}

function formatValue(label: string, value: StakedActor[keyof StakedActor], display: Display): string {
  if (label === 'address' || label === 'output_addr') return withBech32(String(value), display.address);
  if (/_(?:amount|tokens|stake)$/.test(label)) return withPokt(String(value));
  if (label.endsWith('_height') && typeof value === 'number') return display.height(value);
  if (label === 'name') return quoted(String(value));
  if (label.endsWith('commission')) return formatCommission(Number(value));
  if (!Array.isArray(value)) return String(value);
  return value
    .map((one) => (typeof one === 'string' ? one : `${one.address}=${formatCommission(one.basis_points)}`))
    .join(',');
}
