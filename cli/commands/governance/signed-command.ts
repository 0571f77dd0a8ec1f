import { withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';

/** A subcommand of `potoroo governance`. Its first argument is the owner's key. */
export function signedCommand(name: string, description: string, examples: readonly string[]): Command {
  return withSubmit(new Command(name))
    .description(description)
    .argument('<key>', "the owner's key: name, address, or path of a key file")
    .examples(...examples.map((example) => `potoroo governance ${name} ${example}`));
}
