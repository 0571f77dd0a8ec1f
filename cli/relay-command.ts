import { Command, Option } from 'commander';
import { nodeUrl, openKey, type PlaceFlags, withKeysDirectory, withNode } from './places.ts';
import { note, print, printJson } from './terminal.ts';

interface SendFlags extends PlaceFlags {
  application?: string;
  servicer?: string;
  method: string;
  path: string;
  data?: string;
  allowPrivate?: string[];
  json: boolean;
}

export function relayCommand(): Command {
  return new Command('relay')
    .description('Ask a servicer without a gateway')
    .addHelpText('after', '\nExample:\n  $ potoroo relay send alice 0001 --path /v1/query/height\n')
    .addCommand(sendCommand());
}

function sendCommand(): Command {
  return withKeysDirectory(withNode(new Command('send')))
    .description('Send one relay to one servicer of the session, check the answer, and print it')
    .argument('<key>', 'key of the application, or of a gateway that it has named')
    .argument('<service>', 'id of the service, four letters or digits')
    .option('--application <address>', 'who pays, where the key is that of a gateway')
    .option('--servicer <address>', 'one of the session (default: the first)')
    .addOption(new Option('--method <method>', 'HTTP method').default('', 'POST with --data, else GET'))
    .option('--path <path>', 'what to ask the service for', '/')
    .option('--data <body>', 'body of the request, sent as JSON')
    .option(
      '--allow-private <address>',
      'on a public network, allow a servicer at this non-public IP address, address:port or CIDR range (repeatable)',
      (entry: string, previous: string[] = []) => [...previous, entry],
    )
    .option('--password-file <file>', 'file whose first line is the password of the key')
    .option('--json', 'answer in JSON: servicer, session, status, time and body', false)
    .addHelpText(
      'after',
      `
Examples:
  $ potoroo relay send alice 0001 --path /v1/query/height
  $ potoroo relay send alice 0021 --data '{"jsonrpc":"2.0","id":1,"method":"eth_chainId"}'
`,
    )
    .action(async (wanted: string, service: string, flags: SendFlags) => {
      const key = await openKey(wanted, flags);
      // What speaks HTTP for relays takes a while to load: the other commands do without it.
      const { sendRelay } = await import('./relays/send.ts');
      const { body, ...about } = await sendRelay(key, service, { ...flags, url: nodeUrl(flags) });
      if (flags.json) return printJson({ ...about, body });
      note(`status ${about.status} from ${about.servicer} in ${about.took_ms} ms`);
      print(body.split(/\r?\n/));
    });
}
