import { Command } from 'commander';
import { followCommand } from './follow-command.ts';
import { localnetCommand } from './localnet-command.ts';
import { startCommand } from './start-command.ts';
import { validateCommand } from './validate-command.ts';

export function byronCommand(): Command {
  return new Command('byron')
    .description('Run, follow and validate Byron-era Cardano networks')
    .addHelpText('after', '\nExample:\n  $ potoroo byron localnet\n')
    .addCommand(localnetCommand())
    .addCommand(startCommand())
    .addCommand(validateCommand())
    .addCommand(followCommand());
}
