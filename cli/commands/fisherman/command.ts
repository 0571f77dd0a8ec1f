import type { Command } from '../../command.ts';
import { relayRoleStartCommand } from '../../relays/start-command.ts';
import { FISHERMAN } from '../staking/actor-types.ts';
import { stakingCommand } from '../staking/command.ts';
import { earningsCommand } from './earnings-command.ts';
import { reportsCommand, sessionsCommand } from './show-commands.ts';

export function fishermanCommand(): Command {
  return stakingCommand(FISHERMAN)
    .addHelpText('after', 'Only an address in the parameter fisherman_allow_list can stake as a fisherman.\n')
    .addCommand(relayRoleStartCommand('fisherman'))
    .addCommand(earningsCommand())
    .addCommand(sessionsCommand())
    .addCommand(reportsCommand());
}
