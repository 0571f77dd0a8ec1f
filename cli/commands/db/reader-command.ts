import { Option } from 'commander';
import { withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import type { ReaderFlags } from './reader.ts';

const SETTINGS = ['statementTimeout', 'connections', 'passwordFile', 'newPassword'];

export function readerCommand(): Command {
  return withNode(new Command('reader'))
    .description('Create a read-only database role for SQL queries, and print its connection URL')
    .option('--role <name>', 'name of the role (default: SCHEMA_reader)')
    .option('--statement-timeout <seconds>', 'cancel longer queries (a new role: 30)', wholeNumber(1, 86_400))
    .option('--connections <n>', 'most connections at a time (a new role: 5)', wholeNumber(1, 1_000))
    .option('--password-file <file>', 'set the password from this file instead of a random one')
    .option('--new-password', 'replace the password of an existing reader with a random one', false)
    .addOption(
      new Option('--grant-only', 'give an existing role access, and leave its password and settings alone')
        .default(false)
        .conflicts(SETTINGS),
    )
    .addOption(
      new Option('--remove', 'revoke the access, and drop the role if this command created it')
        .default(false)
        .conflicts([...SETTINGS, 'grantOnly']),
    )
    .jsonOption()
    .notes(`
The role can use the stable views and functions, also those of later releases, but no tables. Its password is never printed: it is
saved in readers/ROLE.pgpass in the home, which the URL names. Running the command again changes only what its options name.
The embedded server uses no passwords, because only the node's system user can open its socket.
If database.read_url is set, the URL names its hosts.
`)
    .examples(
      'potoroo db reader --home ./node',
      'potoroo db reader --home ./node --role explorer --statement-timeout 5 --connections 20',
      'potoroo db reader --home ./node --role explorer --remove',
    )
    .action(async (flags: ReaderFlags) => (await import('./reader.ts')).runReader(flags));
}
