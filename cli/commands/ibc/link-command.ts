import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { linkChains } from './link.ts';
import { type ConfigFlags, type PeriodFlags, withConfig, withPeriods } from './options.ts';

interface Flags extends ConfigFlags, PeriodFlags {
  new: boolean;
  check: boolean;
}

export function linkCommand(): Command {
  return withPeriods(
    withConfig(new Command('link')),
    'unbonding period of a chain that has no staking module to tell it',
  )
    .description('Open clients, a connection and a transfer channel between two chains, and save their IDs in ibc.json')
    .argument('<a>', 'name of the chain that begins the handshakes')
    .argument('<b>', 'name of the other chain')
    .option('--new', 'open another link, even if these chains have a channel; its vouchers are different tokens', false)
    .option('--no-check', 'skip the checks of `potoroo ibc check`')
    .notes(`
It first checks both chains and accounts. If it is interrupted, run it again: it continues where it stopped. Each new
client trusts the header that the other chain's URL serves, so use nodes that you trust.
`)
    .examples('potoroo ibc link pocket hub', 'potoroo ibc link a b --trusting-period 10m --config ./test/ibc.json')
    .action(async (a: string, b: string, flags: Flags) => {
      const options = {
        trustingPeriodNs: flags.trustingPeriod,
        unbondingPeriodNs: flags.unbondingPeriod,
        clockDriftNs: flags.maxClockDrift,
        isNew: flags.new,
        isChecked: flags.check,
        report: note,
      };
      const link = await linkChains(flags.config, a, b, options);
      if (flags.json) return printJson(link);
      const rows = [link.a, link.b].map((end) => [end.chain, end.client!, end.connection!, end.channel!]);
      print(formatColumns([['chain', 'client', 'connection', 'channel'], ...rows]));
    });
}
