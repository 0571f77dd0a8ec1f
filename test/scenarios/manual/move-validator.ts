/** "Moving a validator" of docs/operate/signer.md. */

import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { listBlocks } from '#api/routes/blocks.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { pasteIntoShell, readPage } from '#test/support/pages.ts';
import { RunningCommand } from '#test/support/running-command.ts';
import type { Reader } from './reader.ts';

/** A synced full node takes over the reader's validator, and keeps running during `next`. */
export async function moveValidator(
  network: LocalNetwork,
  { home: oldHome, directory: oldMachine }: Reader,
  oldNode: RunningCommand,
  next: (home: string) => Promise<void>,
): Promise<void> {
  const home = join(oldMachine, 'new-machine', 'NEW');
  const paste = (commands: string): Promise<string> =>
    pasteIntoShell(dirname(home), commands.replace(/potoroo (signer import|keys delete)/, '$& --yes'));
  const section = /^## Moving a validator$.*?^## /ms.exec(readPage('docs/operate/signer.md'))![0];
  const [installKey, exportRecord, importRecord, cleanUp] = section.match(/(?<=^```sh\n).*?(?=^```$)/gms)!;
  mkdirSync(dirname(home));
  symlinkSync(oldHome, join(dirname(home), 'OLD'));
  const ownAddress = await paste(`(umask 077; echo another-password > secret)
potoroo init --home NEW --join ${network.node(1).rpc_url} --password-file secret --field validator`);
  let node = new RunningCommand('start', '--home', home);
  try {
    await node.waitForOutput(/block committed/);
    assert.match(await paste('potoroo signer status --home NEW'), /last signed +nothing/);
    await node.end();
    await paste(`cp OLD/keys/validator.json .; cp ../secret old-secret\n${installKey}`);
    assert.match(await paste('! potoroo start --home NEW 2>&1'), /SIGNER_RECORD_FOREIGN.*potoroo signer import/);

    await oldNode.end();
    await paste(exportRecord!);
    const address = /^validator +(\w+)/m.exec(await paste(importRecord!))![1]!;
    const movedAt = await network.height(1);
    node = new RunningCommand('start', '--home', home);
    await network.until('a block with the vote of the new node', async () => {
      node.assertRunning();
      const { blocks } = await network.client(1).call(listBlocks, { per_page: 5 });
      return blocks.some(({ height, signers }) => height > movedAt + 1 && signers.includes(address));
    });
    await paste(cleanUp!);
    // The full node's own key still opens with its password.
    await paste(`potoroo keys export ${ownAddress.trim()} --home NEW --password-file secret --out own.json`);
    await next(home);
  } finally {
    await node.end();
  }
}
