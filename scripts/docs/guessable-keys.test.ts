import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { guessableSeeds, peerIdOfSeed } from '#actors/pocket/signer/core/guessable-peer.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { ROOT, readPage } from '#test/support/pages.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

/** Peer IDs, hex addresses and public keys, and Bech32 addresses without their prefix and checksum. */
const NAMES = /12D3KooW\w{44}|\b[0-9a-f]{40}\b|\b[0-9a-f]{64}\b|(?<=\b[a-z]+1)[a-z0-9]{32}(?=[a-z0-9]{6}\b)/g;
const TEXT = /\.(?:md|mjs|py|go|rs|sql|ya?ml|tpl|txt|service)$/;
/** Their test vectors print the private keys too. */
const VECTORS = ['docs/protocol/signed-text.md', 'docs/reference/transactions.md'];

test('no page, help text, example or deployment file names a key that anyone can guess', () => {
  const guessable = new Set(
    guessableSeeds().flatMap((seed) => {
      const publicKey = publicKeyOf(seed);
      const address = toHex(addressOf(publicKey));
      return [peerIdOfSeed(seed), toHex(publicKey), address, toBech32(address, 'poto').slice(5, -6)];
    }),
  );
  const files = ['docs', 'deploy', 'examples', 'operator/manifests'].flatMap((directory) =>
    listDirectory(join(ROOT, directory), { recursive: true }).map((name) => join(directory, name)),
  );
  const namesIn = (file: string) => (readPage(file).match(NAMES) ?? []).filter((name) => guessable.has(name));
  for (const file of VECTORS) assert.notDeepEqual(namesIn(file), []);
  const others = ['README.md', ...files].filter((file) => TEXT.test(file) && !VECTORS.includes(file));
  assert.deepEqual(
    others.flatMap((file) => namesIn(file).map((name) => `${file}: ${name}`)),
    [],
  );
});
