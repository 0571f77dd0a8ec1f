import { basename, dirname } from 'node:path';
import { CodedError } from '#runtime/errors.ts';
import { type ServerLocation, STATE_DIRECTORY } from '#runtime/io/postgres/embedded/location.ts';
import { findOrphanedLocations, removeLocation } from '#runtime/io/postgres/embedded/orphans.ts';
import { isSocketListening } from '#runtime/io/postgres/embedded/server-process.ts';
import { Command } from '../../command.ts';
import { confirm, print, printJson, usageError } from '../../terminal/terminal.ts';

interface Flags {
  delete?: string[];
  yes: boolean;
  json: boolean;
}

export function orphansCommand(): Command {
  return new Command('orphans')
    .description('List or delete embedded databases whose homes cannot be found')
    .option('--delete <id...>', 'delete these databases')
    .option('--yes', 'skip the confirmation', false)
    .jsonOption()
    .notes(`
A node that root runs may keep its database in ${STATE_DIRECTORY}/homes, where it stays when the home is deleted or moved.
A moved home leaves this list at its next start. Run the command as root.
`)
    .examples('potoroo db orphans', 'potoroo db orphans --delete 3f9a0c1d22be')
    .action(async ({ delete: ids, yes, json }: Flags) => {
      const orphans = findOrphanedLocations(STATE_DIRECTORY);
      const shown = ids === undefined ? orphans : await deleteOrphans(orphans, ids, yes);
      const deleted = ids !== undefined;
      if (json)
        printJson({ orphans: shown.map((one) => ({ id: idOf(one), home: one.home, data: one.data, deleted })) });
      else if (shown.length === 0) print('no orphaned databases');
      else print(shown.map((one) => `${idOf(one)}  ${deleted ? 'deleted; ' : ''}its home was ${one.home}`));
    });
}

function idOf({ data }: ServerLocation): string {
  return basename(dirname(data));
}

/** @throws USAGE, EMBEDDED_BUSY */
async function deleteOrphans(orphans: ServerLocation[], ids: string[], yes: boolean): Promise<ServerLocation[]> {
  const unknown = ids.find((id) => !orphans.some((one) => idOf(one) === id));
  if (unknown !== undefined) throw usageError(`${unknown} is not an ID that \`potoroo db orphans\` lists`);
  const chosen = orphans.filter((one) => ids.includes(idOf(one)));
  const question = `Delete the chain of ${chosen.map(({ home }) => home).join(', ')}? A home that was only moved or unmounted still needs it.`;
  if (!yes && !(await confirm(question))) throw usageError('nothing was deleted');
  // A home may have started while the question was open.
  const remaining = findOrphanedLocations(STATE_DIRECTORY).map(idOf);
  for (const one of chosen) {
    if (remaining.includes(idOf(one)) && !(await isSocketListening(one.socket))) continue;
    throw new CodedError('EMBEDDED_BUSY', `${one.data} is in use, so nothing was deleted. Stop its server first.`);
  }
  for (const one of chosen) removeLocation(one);
  return chosen;
}
