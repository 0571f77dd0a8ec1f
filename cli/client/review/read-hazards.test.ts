// @own-process: it sets the default home.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type TestKey, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { localnetLayout } from '#local-network/files.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { reviewOffline } from './sign.ts';

test("a local network's accounts are own output addresses only for each other", async () => {
  const [alice, bob, carol, cold] = testKeys(1, 2, 3, 4);
  const [dir, home] = [temporaryDirectory(), temporaryDirectory()];
  process.env.POTOROO_HOME = home;
  for (const [name, { seed }] of Object.entries({ alice, bob, carol, cold })) {
    const directory = name.startsWith('c') ? homeLayout(home).keys : localnetLayout(dir).accounts;
    await createKey(directory, { name, seed, unencrypted: true });
  }
  const stake = ({ hex: signer, publicKey }: TestKey, { hex: output }: TestKey) =>
    reviewOffline(
      messages.stake({ actorType: 'application', amount: 1n, chains: ['0001'], publicKey, signer, output }),
      { dir, json: true },
    );
  await stake(carol, cold);
  await stake(alice, bob);
  await assert.rejects(stake(carol, bob), { code: 'OUTPUT_NOT_OWN' });
});
