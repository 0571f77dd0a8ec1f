/** The recipes of docs/hold/keys.md. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressToBech32, Client, isSigned, parseTransactionFile } from '#sdk/client.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { Reader } from './reader.ts';

const PAGE = 'docs/hold/keys.md';

/** Creates a key, and recovers it in another home. Files take the place of the terminal's prompts. */
export async function recoverKey(network: LocalNetwork): Promise<void> {
  const [first, second] = [new Reader(network, 'laptop', PAGE), new Reader(network, 'new-laptop', PAGE)];
  writeFileSync(join(first.directory, 'password'), 'a password for the test', { mode: 0o600 });
  await first.paste(first.code('Create a key').replace('--mnemonic', '--mnemonic-out words --password-file password'));
  const [address] = /\bpoto1\w+/.exec(await first.follow('Share your address'))!;
  const recovered = await second.paste(
    `${second.code('Recover a key').trim()} --mnemonic-file words --password-file password`,
  );
  assert.match(recovered, new RegExp(address));
}

/** Sends a transfer for which only `tx sign` gets the key, and broadcasts it twice. */
export async function signOffline(network: LocalNetwork): Promise<void> {
  const offline = new Reader(network, 'offline', PAGE);
  const to = 'a3'.repeat(20);
  const from = (await offline.paste('potoroo keys create --unencrypted --field address')).trim();
  const online = new Reader(network, 'online', PAGE, { FROM: addressToBech32(from), TO: addressToBech32(to) });
  await online.paste('potoroo account send alice "$FROM" 26pokt --wait');
  const [generate, sign, broadcast] = online.code('Sign offline').split('\n');
  await online.paste(generate!);
  assert.match(await offline.paste(`{ ${sign}; } 2>&1`), new RegExp(`^to +${to}\\namount +25000000$`, 'm'));
  assert.match(await online.paste(broadcast!), /^state +committed/m);

  const client = new Client(network.node(1).rpc_url);
  const signed = parseTransactionFile(JSON.parse(readFileSync(join(online.directory, 'signed.json'), 'utf8')));
  assert.ok(isSigned(signed));
  assert.equal((await client.waitForCommit(await client.broadcast(signed))).hash, signed.hash);
  assert.equal(await client.balance(to), 25_000_000n);
}
