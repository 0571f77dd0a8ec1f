import type { Command } from '../../command.ts';
import { relayRoleStartCommand } from '../../relays/start-command.ts';
import { GATEWAY } from '../staking/actor-types.ts';
import { stakingCommand } from '../staking/command.ts';
import { localCommand } from './local.ts';
import { usageCommand } from './usage.ts';

export function gatewayCommand(): Command {
  return stakingCommand(GATEWAY)
    .addHelpText(
      'after',
      'A gateway needs no stake to run: `potoroo gateway start`. A stake lists it and its URL on chain.\n',
    )
    .addCommand(localCommand())
    .addCommand(relayRoleStartCommand('gateway'))
    .addCommand(usageCommand());
}
