import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { addressOf } from '#chain/encoding/address.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { derive, deriveChildSeed } from './derive-key.ts';
import { encodeKeyFile } from './key-format.ts';
import { createMnemonic, seedOfMnemonic } from './mnemonic.ts';
import { portableKey, readPortableKey } from './portable-key.ts';

const seed = Uint8Array.from({ length: 32 }, (_, i) => i);
const PASSWORD = 'pass wörd';
const PUBLIC_KEY = '03a107bff3ce10be1d70dd18e74bc09967e4d6309ba50d5f1ddc8664125531b8';
const RAW = toHex(seed) + PUBLIC_KEY;

/**
 * The key and password above, in the formats of two generations of earlier Pocket clients. A Go program wrote them with
 * golang.org/x/crypto (scrypt, nacl/secretbox) and crypto/aes. Neither this code nor those clients did.
 */
const SECOND_GENERATION =
  '{"kdf":"scrypt","salt":"63479ad69a090b258277ec8fba6f9941","hint":"a hint","ciphertext":"eDd7UldXtJRCf4kBT5fXmSjzk40U61HiU+cjp9ZScE6bLYFvTxg77MDCzfg744DAC52NzlNNFoaeBg/tjuf7xUxDOSrUJEFNA2+B4Hd3LBvBshScdIhI66kQSZoTJ7+a0E9wn5P9rp9pmPdQ9aRCrCoPNxiXAjIQzLPqZWDAfWAubTGlVRjdxeqOi9dZtMjI3y+zu6H0j10R4uuv5HPlItsb7tGmmzwX"}';
const FIRST_GENERATION =
  '{"kdf":"scrypt","salt":"63479AD69A090B258277EC8FBA6F9941","secparam":"12","hint":"","ciphertext":"eIXxcl8hm0gr4DZgU0aTyTGjIBZqYN9UuOv9p5sSvHuXyFTD5DLpEDPTju1u/MmEzcUqzjrD71+h24au/pkmLHv1nbqZBcrdPqF98PIitpoYy9Cl9NfesB5IAni5GgMewPQ1pk27/Ej3Nq5HH9e+h2F7RdoNDZaAOomGSesW9539Vy/tf9aEySTK53NShqOF"}';

test('keys of earlier clients are read', async () => {
  for (const text of [SECOND_GENERATION, FIRST_GENERATION]) {
    assert.deepEqual(await readPortableKey(text, 'a', ['another', PASSWORD]), seed);
    await assert.rejects(readPortableKey(text, 'a', ['another']), { code: 'KEY_PASSWORD_WRONG' });
    await assert.rejects(readPortableKey(text, 'a', []), { code: 'KEY_PASSWORD_MISSING' });
    // The last byte of the salt.
    await assert.rejects(readPortableKey(text.replace('41"', '42"'), 'a', [PASSWORD]), { code: 'KEY_PASSWORD_WRONG' });
  }
  for (const text of [RAW, `  0x${RAW.toUpperCase()}\r\n`])
    assert.deepEqual(await readPortableKey(text, 'a', []), seed);
});

test('a key is exported in the format that is imported', async () => {
  assert.equal(portableKey(seed, 'raw'), `${RAW}\n`);
  const text = portableKey(seed, 'json', PASSWORD);
  assert.deepEqual(Object.keys(JSON.parse(text)), Object.keys(JSON.parse(SECOND_GENERATION)));
  assert.deepEqual(await readPortableKey(text, 'a', [PASSWORD]), seed);
  assert.notEqual(portableKey(seed, 'json', PASSWORD), text);
  assert.throws(() => portableKey(seed, 'json', ''), { code: 'KEY_PASSWORD_MISSING' });
  assert.deepEqual(await readPortableKey(await encodeKeyFile(seed, { unencrypted: true }), 'a', []), seed);
});

test('an invalid key is rejected without echoing any of its content', async () => {
  const cases: [string, RegExp][] = [
    ['', /neither JSON nor a 64-byte private key/],
    // A public key is also 32 bytes long. Used as a seed, it would give a key that nobody knows.
    [PUBLIC_KEY, /64-byte private key/],
    [`${RAW}00`, /64-byte private key/],
    [RAW.replace('03a1', '03a2'), /second half/],
    [`{"key": ${RAW}}`, /line 1, column 10/],
    [SECOND_GENERATION.replace('scrypt', 'bcrypt'), /field kdf/],
    [SECOND_GENERATION.replace('eDd7', '(Dd7'), /field ciphertext/],
    ['{"address": "00"}', /field version/],
  ];
  for (const [text, message] of cases) {
    await assert.rejects(readPortableKey(text, 'a', [PASSWORD]), (error: { code: string; message: string }) => {
      assert.equal(error.code, 'KEY_FILE_INVALID');
      assert.match(error.message, message);
      assert.ok(!error.message.includes(RAW.slice(0, 16)) && !error.message.includes('a107'));
      return true;
    });
  }
});

test('child keys match SLIP-0010', () => {
  // Test vector 1 for ed25519 of the specification.
  const master = Uint8Array.from({ length: 16 }, (_, i) => i);
  assert.equal(toHex(derive(master, [])), '2b4be7f19ee27bbf30c667b642d5f4aa69fd169872f8fc3059c08ebae2eb19e7');
  assert.equal(
    toHex(derive(master, [0, 1, 2, 2, 1_000_000_000])),
    '8f94d394a8e8fd6b1bc2f3f49f5c47e385281d5c17e65324b0f62483e37e8793',
  );
  // From the same program in Go as the files above.
  const children: [number, string][] = [
    [0, '61a6ec89df0ee76f34be5ac3c837456c4781a2911fa7cf1d3084ecb83248987a'],
    [1, 'bc70d210a69bec65469a6c89ce81a246c9b0f31cd7768dd70c4efb1e56483468'],
    [2_147_483_647, 'b4a2a4b99f829f05f1f5a2aac9a8db5d6350bde92ced192b422481883c8d76eb'],
  ];
  for (const [index, publicKey] of children) assert.equal(toHex(publicKeyOf(deriveChildSeed(seed, index))), publicKey);
});

const MNEMONIC = `${'abandon '.repeat(11)}about`;

test('a mnemonic gives the seed of the BIP-39 vector, and the addresses in the manual', () => {
  const bip39Seed = fromHex(
    'c55257c360c07c72029aebc1b53c05ed0362ada38ead3e3e9efa3708e53495531f09a6987599d18264c1e1c92f2cf141630c7a3c4ab7c81b2f001698e7463b04',
  );
  assert.deepEqual(seedOfMnemonic(MNEMONIC, { passphrase: 'TREZOR', index: 7 }), derive(bip39Seed, [44, 635, 7]));
  // These were computed with Python's hashlib and OpenSSL.
  const page = readFileSync(new URL('../docs/reference/transactions.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| (?:None|`(\w+)`) +\| (\d+) +\| `([0-9a-f]{40})`/gm)];
  assert.equal(rows.length, 3);
  for (const [, passphrase, index, address] of rows) {
    const derived = seedOfMnemonic(`\ufeff${MNEMONIC.toUpperCase().replaceAll(' ', '\r\n ')}`, {
      passphrase,
      index: Number(index),
    });
    assert.equal(toHex(addressOf(publicKeyOf(derived))), address);
  }
  assert.equal(createMnemonic().split(' ').length, 24);
});

test('a wrong mnemonic is rejected without quoting it', () => {
  for (const [last, message] of [
    ['', /has 11$/],
    ['abuot', /^word 12 is not in the English BIP-39 word list: check its spelling$/],
    ['zoo', /^the checksum is wrong: check the words and their order$/],
  ] as const) {
    assert.throws(() => seedOfMnemonic(MNEMONIC.replace('about', last)), { code: 'MNEMONIC_INVALID', message });
  }
});
