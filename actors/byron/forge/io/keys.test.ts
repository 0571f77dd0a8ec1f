import assert from 'node:assert/strict';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { blob, list, record } from '#actors/byron/chain/cbor-writer.ts';
import { delegateOf, genesisText, MAGIC } from '#actors/byron/chain/testing/fixtures.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { toHex } from '#wasm/bytes.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { cardanoCliKey } from '../testing/cardano-cli-key.ts';
import { type LeaderCredentials, readLeaderCredentials } from './keys.ts';

const delegate = delegateOf(0);
const binary = cardanoCliKey(delegate);

function read(key: Uint8Array | string, mode = 0o600): LeaderCredentials {
  const [keyFile, certificateFile] = ['key', 'certificate'].map((name) => join(temporaryDirectory(), name));
  writeFileSync(keyFile!, key);
  chmodSync(keyFile!, mode);
  writeFileSync(certificateFile!, JSON.stringify(Object.values(JSON.parse(genesisText()).heavyDelegation)[0]));
  return readLeaderCredentials(keyFile!, certificateFile!, MAGIC);
}

test('keys of cardano-cli and cardano-sl give the same signatures as OpenSSL', () => {
  const envelope = JSON.stringify({ type: 'GenesisDelegateExtendedSigningKey_ed25519_bip32', cborHex: toHex(binary) });
  const legacy = record(blob(new Uint8Array(32)), record(binary), list(), record());
  for (const key of [binary, envelope, legacy]) {
    const message = Buffer.from(`a file of ${key.length} bytes`);
    assert.equal(toHex(read(key).sign(message)), toHex(sign(delegate.seed, message)));
  }
});

test('a key that other users can read is refused', () => {
  assert.throws(() => read(binary, 0o644), { code: 'FORGE_KEY', message: /chmod 600/ });
});

test('an unusable key is refused with the cause, and the message never quotes it', () => {
  const secret = toHex(delegate.seed);
  const refused: readonly (readonly [Uint8Array | string, RegExp])[] = [
    [binary.with(10, binary[10]! ^ 1), /corrupt or encrypted/],
    [binary.subarray(0, 100), /no complete signing key/],
    [binary.subarray(2), /not a signing key of cardano-cli/],
    [cardanoCliKey(delegateOf(1)), /names another key/],
    [JSON.stringify({ type: 'KesSigningKey_ed25519_kes_2^6', cborHex: `5820${secret}` }), /not a Byron signing key/],
    [`{"seed": x${secret}}`, /line 1/],
  ];
  for (const [key, cause] of refused)
    assert.throws(
      () => read(key),
      ({ code, message }: NodeJS.ErrnoException) =>
        code === 'FORGE_KEY' && cause.test(message) && !message.includes(secret.slice(0, 8)),
      String(cause),
    );
});
