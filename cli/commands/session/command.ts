import type { StakedActor } from '#api/routes/actors.ts';
import { getSession, type Session } from '#api/routes/relays/relays.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { type QueryFlags, queryNode } from '../../client/query-node.ts';
import { withHeight, withNode } from '../../client/resolve-node.ts';
import { parseServiceId } from '../../client/service-id.ts';
import { type Display, displayOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

export function sessionCommand(): Command {
  return new Command('session')
    .description('Show which servicers serve an application')
    .examples('potoroo session show bob 0021')
    .addCommand(showCommand());
}

function showCommand(): Command {
  return withHeight(withNode(new Command('show')))
    .description('Show the session of an application and a service, now or at a given height')
    .argument('<application>', `application address: ${ADDRESS_FORMS}`)
    .argument('<service>', 'service ID (four letters or digits)')
    .jsonOption('print one line of JSON')
    .examples('potoroo session show bob 0021 --node 1')
    .action(async (given: string, service: string, flags: QueryFlags) => {
      const request = { chain: parseServiceId(service), app_address: await resolveAddress(given, flags) };
      const session = await queryNode(flags, (client, height) =>
        client.call(getSession, { ...request, session_height: height }),
      );
      if (flags.json) printJson(sessionJson(session));
      else print(linesOf(session, await displayOf(flags)));
    });
}

function linesOf(session: Session, display: Display): string[] {
  const { session_id, session_height, num_session_blocks, application, servicers, fishermen, service } = session;
  const methods = service.methods.map(({ name, units }) => `, ${name} ${units}`).join('');
  const rows = servicers.map((one) => [
    display.address(one.address),
    one.service_url,
    display.address(one.output_addr),
  ]);
  return [
    `session   ${session_id}`,
    `heights   ${session_height} to ${display.height(session_height + num_session_blocks - 1)}`,
    `gateways  ${application.gateways?.map(display.address).join(', ') || 'none (the application signs its own relays)'}`,
    `fishermen ${fishermen.map(({ address }) => display.address(address)).join(', ') || 'none'}`,
    `price     ${service.compute_units} per call in compute units${methods}`,
    `counting  ${Number((100 * service.probability).toPrecision(4))} % of relays`,
    ...formatColumns([['servicer', 'service URL', 'output address'], ...rows]),
  ];
}

/** A selection of the API's fields. */
function sessionJson(session: Session): object {
  const { session_id, session_height, num_session_blocks, application, servicers, fishermen, service } = session;
  return {
    session_id,
    session_height,
    num_session_blocks,
    application: { ...actorJson(application), gateways: application.gateways ?? [] },
    servicers: servicers.map(actorJson),
    fishermen: fishermen.map(actorJson),
    service,
  };
}

function actorJson({ address, public_key, service_url, staked_amount, output_addr }: StakedActor): object {
  return { address, public_key, service_url, staked_amount, output_addr };
}
