import { Command } from '../../command.ts';
import { addChainCommand } from './add-chain-command.ts';
import { checkCommand } from './check-command.ts';
import { createClientCommand, updateClientCommand } from './client-commands.ts';
import { evidenceCommand } from './evidence-command.ts';
import { keyCommand } from './key-command.ts';
import { limitsCommand } from './limits-command.ts';
import { linkCommand } from './link-command.ts';
import { relayCommand } from './relay-command.ts';
import { statusCommand } from './status-command.ts';
import { recoverCommand, transferCommand } from './transaction-commands.ts';

export function ibcCommand(): Command {
  return new Command('ibc')
    .description('Transfer tokens to other chains, open channels and run a relayer')
    .examples(
      'potoroo ibc transfer alice channel-0 cosmos1… 1.5pokt --wait',
      'potoroo ibc link pocket hub        open a channel between two chains of ibc.json',
      'potoroo ibc relay                  deliver its packets',
    )
    .addCommand(transferCommand())
    .addCommand(statusCommand())
    .addCommand(limitsCommand())
    .addCommand(keyCommand())
    .addCommand(addChainCommand())
    .addCommand(checkCommand())
    .addCommand(linkCommand())
    .addCommand(relayCommand())
    .addCommand(createClientCommand())
    .addCommand(updateClientCommand())
    .addCommand(evidenceCommand())
    .addCommand(recoverCommand());
}
