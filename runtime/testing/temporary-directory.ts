import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const created: string[] = [];
process.once('exit', () => {
  for (const directory of created) rmSync(directory, { recursive: true, force: true });
});

/** A new private directory, which is deleted when the process exits. */
export function temporaryDirectory(): string {
  created.push(mkdtempSync(join(tmpdir(), 'potoroo-test-')));
  return created.at(-1)!;
}
