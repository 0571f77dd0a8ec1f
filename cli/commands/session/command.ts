import { Command } from 'commander';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { serviceSettingsJson } from '../../../actors/pocket/chain/state/record-json.ts';
import type { Session } from '../../../actors/pocket/node-api/session-api.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import {
  parseHeightArgument,
  resolveNodeUrl,
  type TargetFlags,
  withHeight,
  withNode,
} from '../../client/resolve-node.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

const EXAMPLE = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';

export function sessionCommand(): Command {
  return new Command('session')
    .description('Show which servicers serve an application')
    .addHelpText('after', `\nExample:\n  $ potoroo session show ${EXAMPLE} 0021\n`)
    .addCommand(showCommand());
}

function showCommand(): Command {
  return withHeight(withNode(new Command('show')))
    .description('Show the session of an application and a service, now or at a given height')
    .argument('<application>', `application address: ${ADDRESS_FORMS}`)
    .argument('<service>', 'service ID (four letters or digits)')
    .option('--json', 'print one line of JSON', false)
    .addHelpText('after', `\nExample:\n  $ potoroo session show ${EXAMPLE} 0021 --node 1\n`)
    .action(async (given: string, service: string, flags: TargetFlags & { height?: string; json: boolean }) => {
      const height = BigInt(parseHeightArgument(flags.height));
      // Imported lazily, because the HTTP client is slow to load and other commands do not need it.
      const { querySession } = await import('../../relays/fetch-session.ts');
      const session = await querySession(resolveNodeUrl(flags), await resolveAddress(given, flags), service, height);
      if (flags.json) printJson(plainSession(session));
      else for (const line of linesOf(session)) print(line);
    });
}

function linesOf(session: Session): string[] {
  const { session_id, session_height, num_session_blocks, application, servicers, fishermen, prices, target } = session;
  const { compute_units, methods, probability } = serviceSettingsJson({ ...prices, target });
  const last = session_height + num_session_blocks - 1n;
  const rows = servicers.map((one) => [toHex(one.address), one.service_url, toHex(one.output_addr)]);
  return [
    `session   ${toHex(session_id)}`,
    `heights   ${session_height} to ${last}`,
    `gateways  ${application.gateways.map(toHex).join(', ') || 'none (the application signs its own relays)'}`,
    `fishermen ${fishermen.map(({ address }) => toHex(address)).join(', ') || 'none'}`,
    `price     ${compute_units} per call in compute units${methods.map(({ name, units }) => `, ${name} ${units}`).join('')}`,
    `counting  ${Number((100 * probability).toPrecision(4))} % of relays`,
    ...formatColumns([['servicer', 'service URL', 'output address'], ...rows], [0, 1, 2]),
  ];
}

/** Uses the field names of the node's API. */
function plainSession(session: Session): object {
  const { session_id, session_height, num_session_blocks, application, servicers, fishermen, prices, target } = session;
  const actor = ({ address, public_key, service_url, staked_amount, output_addr }: Session['servicers'][number]) => ({
    ...{ address: toHex(address), public_key: toHex(public_key), service_url, staked_amount: String(staked_amount) },
    output_addr: toHex(output_addr),
  });
  const gateways = application.gateways.map(toHex);
  return {
    ...{ session_id: toHex(session_id), session_height, num_session_blocks },
    ...{ application: { ...actor(application), gateways }, servicers: servicers.map(actor) },
    ...{ fishermen: fishermen.map(actor), service: serviceSettingsJson({ ...prices, target }) },
  };
}
