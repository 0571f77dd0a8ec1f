import { Command } from '../../command.ts';
import { approveCommand, executeCommand, revokeCommand } from './approval-commands.ts';
import { createCommand, proposeCommand } from './change-commands.ts';
import { listCommand, showCommand } from './show-commands.ts';

export function groupCommand(): Command {
  return new Command('group')
    .description('Create and use accounts that M of N members control')
    .notes('Every command that sends a message takes --group, and then proposes the message.')
    .examples(
      'potoroo group create alice 2 alice bob carol --delay 100 --wait',
      'potoroo account send alice dave 1.5pokt --group GROUP --wait',
      'potoroo group approve bob GROUP 1 --wait',
      'potoroo group execute bob GROUP 1 --wait',
    )
    .addCommand(createCommand())
    .addCommand(showCommand())
    .addCommand(listCommand())
    .addCommand(proposeCommand())
    .addCommand(approveCommand())
    .addCommand(revokeCommand())
    .addCommand(executeCommand());
}
