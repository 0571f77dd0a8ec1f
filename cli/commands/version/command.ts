import { versionWithCommit } from '#runtime/io/process/version.ts';
import { Command } from '../../command.ts';
import { print } from '../../terminal/terminal.ts';

export function versionCommand(): Command {
  return new Command('version')
    .description('Print the version of this program, as --version does')
    .examples('potoroo version')
    .action(() => print(versionWithCommit()));
}
