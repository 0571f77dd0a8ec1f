import { Command } from 'commander';
import { NS_PER_MS } from '../../../actors/pocket/chain/ibc/tendermint/time.ts';
import { createClient, periodsFor } from '../../../actors/pocket/ibc-relayer/linker.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { parseDuration } from '../peer/duration.ts';
import { linkChains, withChains } from './link.ts';
import { type ConfigFlags, withConfig } from './options.ts';

interface Flags extends ConfigFlags {
  /** In nanoseconds. */
  trustingPeriod?: bigint;
  new: boolean;
}

function withTrustingPeriod(command: Command): Command {
  return withConfig(command).option(
    '--trusting-period <duration>',
    'how long a client stays usable without an update, such as 10m or 7d (default: half of the unstaking time, which must give a day or more)',
    (text) => BigInt(parseDuration(text)) * NS_PER_MS,
  );
}

export function linkCommand(): Command {
  return withTrustingPeriod(new Command('link'))
    .description('Open clients, a connection and a transfer channel between two chains, and save their IDs in ibc.json')
    .argument('<a>', 'name of the chain that begins the handshakes')
    .argument('<b>', 'name of the other chain')
    .option('--new', 'open another link, even if these chains have one', false)
    .addHelpText(
      'after',
      `
If the command is interrupted, run it again: it continues where it stopped. Each new client trusts the header that the
other chain's URL serves, so use nodes that you trust.

Examples:
  $ potoroo ibc link pocket hub
  $ potoroo ibc link a b --trusting-period 10m --config ./test/ibc.json
`,
    )
    .action(async (a: string, b: string, flags: Flags) => {
      const options = { trustingPeriodNs: flags.trustingPeriod, isNew: flags.new, report: note };
      const link = await linkChains(flags.config, a, b, options);
      if (flags.json) return printJson(link);
      const rows = [link.a, link.b].map((end) => [end.chain, end.client!, end.connection!, end.channel!]);
      print(formatColumns([['chain', 'client', 'connection', 'channel'], ...rows], [0, 1, 2, 3]));
    });
}

export function createClientCommand(): Command {
  return withTrustingPeriod(new Command('create-client'))
    .description('Create a client without a connection, as the substitute for an expired or frozen one')
    .argument('<host>', 'name of the chain that gets the client')
    .argument('<chain>', 'name of the chain that the client follows')
    .addHelpText('after', '\nExample:\n  $ potoroo ibc create-client pocket hub\n')
    .action(async (hostName: string, sourceName: string, flags: Flags) => {
      const client = await withChains(flags.config, async (chains) => {
        const [host, source] = [chains.get(hostName), chains.get(sourceName)];
        return createClient(host, source, await periodsFor(source, flags.trustingPeriod));
      });
      if (flags.json) printJson({ client });
      else print(client);
    });
}
