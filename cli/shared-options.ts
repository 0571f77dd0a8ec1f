import type { Command } from 'commander';

/** Options that many commands have together. `--help` puts them under their heading, and the reference lists them once. */
export interface OptionSet {
  readonly name: string;
  readonly heading: string;
  readonly flags: readonly string[];
}

const TRANSACTION = 'Transaction options:';
const NODE = 'Node and key options:';

export const OPTION_SETS: readonly OptionSet[] = [
  { name: 'height', heading: 'Options:', flags: ['--height'] },
  { name: 'referendum', heading: 'Referendum options:', flags: ['--referendum', '--max-deposit', '--force'] },
  { name: 'sending', heading: TRANSACTION, flags: ['--wait', '--dry-run', '--allow-failure'] },
  {
    name: 'signing',
    heading: TRANSACTION,
    flags: ['--memo', '--max-fee', '--password-file', '--valid-for', '--network-id', '--generate-only'],
  },
  { name: 'review', heading: 'Options:', flags: ['--allow'] },
  { name: 'group', heading: TRANSACTION, flags: ['--group'] },
  { name: 'node', heading: NODE, flags: ['--home', '--node', '--dir'] },
  { name: 'home', heading: NODE, flags: ['--home'] },
  { name: 'prefix', heading: NODE, flags: ['--address-prefix'] },
  { name: 'keys', heading: NODE, flags: ['--keys-dir'] },
  { name: 'output', heading: 'Output options:', flags: ['--json', '--field'] },
];

/** The sets of which a command has every option. An option belongs to the first of them. */
export function optionSetsOf({ options }: Command): OptionSet[] {
  const sets = OPTION_SETS.filter(({ flags }) => flags.every((flag) => options.some(({ long }) => long === flag)));
  return sets.filter((set) => sets.find(({ flags }) => flags.includes(set.flags[0]!)) === set);
}
