import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeBlocks, pasteIntoShell, ROOT, readPage, shellBlocks } from '#test/support/pages.ts';

const CLIENT = 'docs/develop/client.md';
/** The second page finds the deposit that the first one makes. */
const PAGES = [CLIENT, 'docs/develop/exchange.md'];

/** Runs the programs and commands of the guides, and compares their output. @param directory has a running `localnet` */
export async function followClientGuides(directory: string): Promise<void> {
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(ROOT, join(directory, 'node_modules/potoroo'));
  for (const [, file, source] of readPage(CLIENT).matchAll(/^```js\n\/\/ (\S+)\n(.*?)^```$/gms)) {
    writeFileSync(join(directory, file!), source!);
  }
  const [connect, ...commands] = PAGES.flatMap(shellBlocks);
  const output = await pasteIntoShell(directory, `{ ${connect} } > /dev/null\n${commands.join('')}`, {
    FORCE_COLOR: '0',
  });
  const shown = PAGES.flatMap((page) => [...codeBlocks(page, 'text').values()]).join('');
  assert.equal(withoutVariableParts(output), withoutVariableParts(shown));
}

/** Masks hashes, addresses, heights, costs and times, but not the amount that the guide pays. */
function withoutVariableParts(output: string): string {
  return output
    .replace(/[\da-f]{40,}|[\da-f]+…|\d+/g, (value) => (value === '1500000' ? value : '#'))
    .replace(/\s/g, '');
}
