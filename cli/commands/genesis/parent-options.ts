import type { OptionValues } from 'commander';
import type { Command } from '../../command.ts';
import { usageError } from '../../terminal/terminal.ts';

/**
 * The options of a subcommand of `genesis`, which consumes those that it also has.
 * @throws USAGE for one that the subcommand would ignore
 */
export function ownOptions<Flags extends OptionValues>(command: Command): Flags {
  const parent = command.parent!;
  const given = parent.options.filter((option) => parent.getOptionValueSource(option.attributeName()) === 'cli');
  const foreign = given.find(({ long }) => command.options.every((own) => own.long !== long));
  if (foreign) throw usageError(`genesis ${command.name()} has no option ${foreign.long}. Set it in the network file`);
  return command.optsWithGlobals<Flags>();
}
