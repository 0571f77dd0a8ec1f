import { tokenName } from '#api/text/amounts.ts';
import type { ServiceJson } from '#chain/state/record-json.ts';
import { CodedError } from '#runtime/errors.ts';
import { type QueryFlags, queryAtOneHeight, withQuery } from '../../client/query-node.ts';
import { parseServiceId } from '../../client/service-id.ts';
import { addressFormatOf, withBech32 } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { findService, ID_HELP, listServed, readServices } from './read-services.ts';

const HEADINGS = ['id', 'name', 'owner', 'units', 'methods', 'probability'];

export function listCommand(): Command {
  return withQuery(new Command('list'))
    .description('List the services that have an owner or are served')
    .examples('potoroo service list')
    .action(async (flags: QueryFlags) => {
      const services = await queryAtOneHeight(flags, readServices);
      if (flags.json) return printJson(services);
      const formatAddress = await addressFormatOf(flags);
      print(
        formatColumns(
          [HEADINGS, ...services.map((one) => rowOf({ ...one, owner: formatAddress(one.owner) }))],
          [0, 1, 2],
        ),
      );
    });
}

export function showCommand(): Command {
  return withQuery(new Command('show'))
    .description('Show the owner, prices and difficulty of a service')
    .argument('<id>', ID_HELP)
    .notes(`
The prices and the difficulty are those of the next session. \`probability\` is the share of relays that count.
`)
    .examples('potoroo service show 0021', 'potoroo service show 0021 --field probability')
    .action(async (given: string, flags: QueryFlags) => {
      const id = parseServiceId(given);
      const service = await queryAtOneHeight(
        flags,
        async (client, height) =>
          (await findService(client, id, height)) ?? (await listServed(client, height)).find((one) => one.id === id),
      );
      if (service === undefined) {
        throw new CodedError('SERVICE_UNKNOWN', `nobody has added or serves ${id}. See \`potoroo service list\``, {
          id,
        });
      }
      if (flags.json) printJson(service);
      else
        print(formatColumns(detailsOf({ ...service, owner: withBech32(service.owner, await addressFormatOf(flags)) })));
    });
}

function rowOf({ id, name, owner, compute_units, methods, probability }: ServiceJson) {
  return [id, name || '-', owner || '-', compute_units, methods.length, formatProbability(probability)];
}

function detailsOf(service: ServiceJson): string[][] {
  const { id, name, owner, compute_units, methods, probability, average_relays, paid } = service;
  return [
    ['id', id],
    ['name', name || 'none'],
    ['owner', owner || 'none'],
    ['compute units', `${compute_units} per call`],
    ...methods.map((method) => [`  ${method.name}`, `${method.units} per call`]),
    ['probability', formatProbability(probability)],
    ['average relays', `${average_relays} per session`],
    ['paid', `${paid} u${tokenName()} in this session`],
  ];
}

function formatProbability(probability: number): string {
  return String(Number(probability.toPrecision(4)));
}
