import { Command } from 'commander';
import { relayRoleStartCommand } from '../../relays/start-command.ts';

export function gatewayCommand(): Command {
  return new Command('gateway')
    .description('Run a gateway that relays HTTP requests to servicers')
    .addHelpText('after', '\nExample:\n  $ potoroo gateway start\n')
    .addCommand(relayRoleStartCommand('gateway'));
}
