import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { LocalNetwork } from '../../support/networks/local-network.ts';
import { codeBlocks, pasteIntoShell } from '../../support/pages.ts';

/** Turns IBC on in a running network with the commands of the manual, and waits for the first checkpoint. */
export async function activateAsDocumented(directory: string): Promise<void> {
  const commands = codeBlocks(join('docs', 'ibc', 'transfer.md'), 'sh').get('Turn IBC on in a running network')!;
  mkdirSync(directory);
  const network = new LocalNetwork(join(directory, 'localnet'), '--validators', '1', '--no-relays');
  try {
    await network.allRunning();
    await pasteIntoShell(directory, commands);
    await network.until(
      'a checkpoint',
      async () => 'signed_header' in (await network.query<object>(1, '/v1/ibc/checkpoint', {})),
    );
  } finally {
    await network.end();
  }
}
