import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCosmosPeer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { pasteIntoShell, shellBlocks } from '#test/support/pages.ts';
import type { Network } from '../network.ts';

/** Follows docs/ibc/relayer.md with a Cosmos chain of its own, up to the recovery. @param program the chain to start */
export async function testRelayerManual(network: Network, program: string): Promise<void> {
  const directory = join(network.layout.directory, 'relayer-manual');
  mkdirSync(directory);
  writeFileSync(join(directory, 'secret'), 'a password\n', { mode: 0o600 });
  const paste = (block: string): Promise<string> => pasteIntoShell(directory, block);
  const [createKeys, link, relay] = shellBlocks(join('docs', 'ibc', 'relayer.md')) as [string, string, string];

  const keys = await paste(createKeys);
  const addresses = (chain: string): string[] => keys.match(new RegExp(`(?<=^${chain} address +)\\w+`, 'gm')) ?? [];
  await network.submit(
    'account',
    'send',
    network.layout.ownerKey,
    addresses('Potoroo')[0]!,
    `10000000${network.tokenPath}`,
  );
  const peer = await startCosmosPeer(program, 'hub-1', [addresses('Cosmos')[1]!]);
  try {
    await paste(link.replace('http://127.0.0.1:50832', network.url).replace('http://127.0.0.1:26657', peer.url));
    // Potoroo refuses it, so it leaves no voucher behind.
    await peer.transfer({ channel: 'channel-0', receiver: 'nobody', denom: 'uatom', amount: 1n });
    const output = await paste(relay);
    assert.match(output, /^1 received, 1 acknowledged, 0 timed out$/m);
    assert.match(output, /^hub +channel-0 +pocket +07-tendermint-0 +active +48\.0 h +0$/m);
  } finally {
    await peer.stop();
  }
}
