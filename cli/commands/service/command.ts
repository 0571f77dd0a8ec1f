import { Command } from '../../command.ts';
import { addCommand, editCommand } from './change-commands.ts';
import { listCommand, showCommand } from './show-commands.ts';

export function serviceCommand(): Command {
  return new Command('service')
    .description('Add services, set their prices, and show their difficulty')
    .examples(
      'potoroo service add alice 0021 Ethereum --compute-units 2 --method eth_getLogs=20 --wait',
      'potoroo service show 0021 --json',
    )
    .addCommand(addCommand())
    .addCommand(editCommand())
    .addCommand(listCommand())
    .addCommand(showCommand());
}
