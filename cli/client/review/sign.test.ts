// @own-process: it sets the default home.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { ROOT } from '#test/support/pages.ts';
import { openKey } from '../find-key.ts';
import { reviewOffline } from './sign.ts';

/** What makes a signature from a key, or hands the key to code that does. */
const MEANS_OF_SIGNING = [
  /\b(?:signTransaction|signReviewed|signForStorage|signKeyProof|proveKey|signerFrom\w+|createPrivateKey)\b/,
  /import \{[^}]*\bsignerOf\b[^}]*\} from '[^']*\/sender\.ts'/,
  /import \{[^}]*\bsign\b[^}]*\} from '(?:#wasm\/|node:crypto|@noble\/)/,
  /\b(?:key|payer)\.seed\b|\{[^{}]*\bseed\b[^{}]*\}(?:: LoadedKey| = (?:key\b|await open))/,
];

const MAY_SIGN: Readonly<Record<string, string>> = {
  'client/review/sign.ts': 'it has the review',
  'client/sender.ts': 'it defines signerOf',
  'commands/bench/funding.ts': 'it reviews all that leaves the payer as one payment',
  'commands/bench/run.ts': 'it funds from the throwaway key of a local network',
  'commands/ibc/key-command.ts': 'it derives an address of another chain',
  'commands/keys/transfer-commands.ts': 'it exports and derives keys',
  'relays/send.ts': 'it signs relays, which are no transactions',
};

test('no other file of the command has the means to sign', () => {
  const directory = join(ROOT, 'cli');
  const signing = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|(?:^|\/)testing\//.test(file))
    .filter((file) => MEANS_OF_SIGNING.some((means) => means.test(readFileSync(join(directory, file), 'utf8'))));
  assert.deepEqual(signing.sort(), Object.keys(MAY_SIGN), 'sign through cli/client/review/sign.ts');
});

test('a review signs its own message, and no other', async () => {
  const [alice, bob] = testKeys(1, 2);
  const keysDir = temporaryDirectory();
  process.env.POTOROO_HOME = temporaryDirectory();
  await createKey(keysDir, { name: 'alice', seed: alice.seed, unencrypted: true });
  const key = await openKey('alice', { keysDir });
  const pay = (amount: bigint) => messages.send({ from: alice.hex, to: bob.hex, amount });
  const envelope = { nonce: '1', networkId: 'test', validUntilHeight: 9n };
  const sign = await reviewOffline(pay(1n), { keysDir, json: true });
  assert.deepEqual((await sign({ ...envelope, message: pay(1n) }, key)).message.type, 'utility.MessageSend');
  await assert.rejects(sign({ ...envelope, message: pay(2n) }, key), /only what it has reviewed/);
});
