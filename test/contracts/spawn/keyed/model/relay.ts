/** A module without keys, which calls the ledgers for others. */
import { type Command, type Handles, perform } from './commands.ts';

export function pass(command: Command, ...handles: Handles): Promise<void> {
  return perform(command, `relay of ${command.id}`, ...handles);
}
