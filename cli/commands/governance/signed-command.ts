import { Command } from 'commander';
import { withSubmit } from '../../client/submit.ts';

/** A subcommand of `potoroo governance`. Its first argument is the owner's key. */
export function signedCommand(name: string, description: string, examples: readonly string[]): Command {
  const lines = examples.map((example) => `  $ potoroo governance ${name} ${example}\n`).join('');
  return withSubmit(new Command(name))
    .description(description)
    .argument('<key>', "the owner's key: name, address, or path of a key file")
    .addHelpText('after', `\nExample${examples.length > 1 ? 's' : ''}:\n${lines}`);
}
