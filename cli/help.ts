import { type Command, Help, type HelpConfiguration, type Option } from 'commander';
import { OPTION_SETS, optionSetsOf } from './shared-options.ts';

/** Puts the shared options of every command under their headings. */
export function groupOptions(command: Command): void {
  for (const { flags, heading } of optionSetsOf(command))
    for (const option of command.options.filter(({ long = '' }) => flags.includes(long))) option.helpGroup(heading);
  command.commands.forEach(groupOptions);
}

export const HELP: HelpConfiguration = {
  /** A switch is off unless it is given. */
  optionDescription: (option) => new Help().optionDescription(option).replace(' (default: false)', ''),
  /** A command's own options come first, whichever were added first. */
  groupItems<T extends Command | Option>(all: T[], visible: T[], headingOf: (item: T) => string): Map<string, T[]> {
    const rank = (wanted: string): number => OPTION_SETS.findIndex(({ heading }) => heading === wanted);
    return new Map([...new Help().groupItems(all, visible, headingOf)].sort(([a], [b]) => rank(a) - rank(b)));
  },
};
