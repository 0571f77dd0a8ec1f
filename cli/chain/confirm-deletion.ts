import type { HomeLayout } from '#config/home-layout.ts';
import { confirm, usageError } from '../terminal/terminal.ts';

/** Names the blocks that a command is about to delete, and asks. @throws USAGE unless the user agrees */
export async function confirmDeletion(
  { home }: HomeLayout,
  { from, to }: { from: bigint; to: bigint },
  consequence: string,
): Promise<void> {
  const blocks = from === to ? `block ${to}` : `blocks ${from} to ${to}`;
  if (!(await confirm(`Delete ${blocks} of ${home}? ${consequence}`))) throw usageError('nothing was deleted');
}
