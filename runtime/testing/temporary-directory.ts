import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeWithDatabases } from '../io/postgres/embedded/testing/remove-databases.ts';

const created: string[] = [];
process.once('exit', () => {
  for (const directory of created) removeWithDatabases(directory);
});

/** A new private directory, which is deleted when the process exits. */
export function temporaryDirectory(): string {
  created.push(mkdtempSync(join(tmpdir(), 'potoroo-test-')));
  return created.at(-1)!;
}
