import { Option } from 'commander';
import { nodeAddressPrefix, resolveOptionalAddress } from '../../client/address.ts';
import { keyWithoutBech32, openKey, withKeysDirectory } from '../../client/find-key.ts';
import { type CommonFlags, resolveNode, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { collect } from '../../terminal/arguments.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

interface SendFlags extends CommonFlags {
  application?: string;
  servicer?: string;
  method: string;
  path: string;
  data?: string;
  allowPrivate?: string[];
}

export function relayCommand(): Command {
  return new Command('relay')
    .description('Send relays to a servicer without a gateway')
    .examples('potoroo relay send alice 0001 --path /v1/query/height')
    .addCommand(sendCommand());
}

function sendCommand(): Command {
  return withKeysDirectory(withNode(new Command('send')))
    .description('Send one relay to a servicer of the current session, verify the response and print it')
    .argument('<key>', 'key of the application, or of a gateway that it has delegated to')
    .argument('<service>', 'service ID (four letters or digits)')
    .option('--application <address>', 'application that pays, if the key belongs to a gateway')
    .option('--servicer <address>', 'servicer to use (default: the first in the session)')
    .addOption(new Option('--method <method>', 'HTTP method').default('', 'POST with --data, else GET'))
    .option('--path <path>', 'request path', '/')
    .option('--data <body>', 'request body, sent as application/json')
    .option(
      '--allow-private <address>',
      'on a public network, allow a servicer at this non-public IP address, address:port or CIDR range (repeatable)',
      collect,
    )
    .option('--password-file <file>', "read the key's password from the first line of this file")
    .jsonOption('print the servicer, session, status, duration and body as JSON')
    .examples(
      'potoroo relay send alice 0001 --path /v1/query/height',
      `potoroo relay send alice 0021 --data '{"jsonrpc":"2.0","id":1,"method":"eth_chainId"}'`,
    )
    .action(async (wanted: string, service: string, flags: SendFlags) => {
      const application = await resolveOptionalAddress(flags.application, flags);
      const servicer = await resolveOptionalAddress(flags.servicer, flags);
      const key = await openKey(await keyWithoutBech32(wanted, flags, nodeAddressPrefix), flags);
      // Imported lazily, because the HTTP client is slow to load and other commands do not need it.
      const { relayOnce } = await import('../../relays/send.ts');
      const { url, remembered } = resolveNode(flags);
      const { body, ...about } = await relayOnce(key, service, {
        ...flags,
        application,
        servicer,
        url,
        networkId: remembered?.network_id,
      });
      if (flags.json) return printJson({ ...about, body });
      note(`status ${about.status} from ${about.servicer} in ${about.took_ms} ms`);
      print(body.split(/\r?\n/));
    });
}
