import { Command } from '../../command.ts';
import { followCommand } from './follow-command.ts';
import { initCommand } from './init-command.ts';
import { localnetCommand } from './localnet-command.ts';
import { proxyCommand } from './proxy-command.ts';
import { startCommand } from './start-command.ts';
import { validateCommand } from './validate-command.ts';

export function byronCommand(): Command {
  return new Command('byron')
    .description('Run, follow and validate Byron-era Cardano networks')
    .examples('potoroo byron localnet')
    .addCommand(localnetCommand())
    .addCommand(initCommand())
    .addCommand(startCommand())
    .addCommand(proxyCommand())
    .addCommand(validateCommand())
    .addCommand(followCommand());
}
