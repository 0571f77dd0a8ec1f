import assert from 'node:assert/strict';
import { createHash, createPublicKey, verify } from 'node:crypto';
import { test } from 'node:test';
import { RESULT_CODES } from '#actors/pocket/utility/core/ledger/result-codes.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { encodeMessage } from '#chain/transactions/message-codecs.ts';
import { signedBytes } from '#chain/transactions/transaction.ts';
import { seedOfMnemonic } from '#keys/mnemonic.ts';
import { addressToBech32, messages, signerFromKey, signTransaction } from '#sdk/client.ts';
import { codeBlocks, readPage } from '#test/support/pages.ts';

const PAGE = 'docs/reference/transactions.md';
const MNEMONIC = `${'abandon '.repeat(11)}about`;
const vector = JSON.parse(codeBlocks(PAGE, 'json').get('A signed vector')!);

test('the client signs the vector of the manual', async () => {
  const signer = signerFromKey(vector.seed);
  const message = messages.send({
    from: vector.address,
    to: addressToBech32(vector.to_address),
    amount: BigInt(vector.amount),
  });
  const { nonce, memo, network_id: networkId } = vector;
  const limits = { validUntilHeight: BigInt(vector.valid_until_height), maxFee: BigInt(vector.max_fee) };
  const signed = await signTransaction({ message, nonce, memo, networkId, ...limits }, signer);
  assert.deepEqual(vector, {
    ...vector,
    seed: toHex(seedOfMnemonic(MNEMONIC)),
    public_key: toHex(signed.publicKey),
    bech32: addressToBech32(signer.address, 'poto'),
    message_bytes: toHex(encodeMessage(message)),
    sign_bytes: toHex(signedBytes(signed)),
    signature: toHex(signed.signature),
    raw_hex_bytes: toHex(signed.bytes),
    hash: signed.hash,
  });
});

test("the vector follows the page's rules, by OpenSSL", () => {
  const digest = (name: string, hex: string): string => createHash(name).update(hex, 'hex').digest('hex');
  assert.equal(digest('sha256', vector.public_key).slice(0, 40), vector.address);
  assert.equal(digest('sha3-256', vector.raw_hex_bytes), vector.hash);
  const x = Buffer.from(vector.public_key, 'hex').toString('base64url');
  const key = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } });
  assert.ok(verify(null, fromHex(vector.sign_bytes), key, fromHex(vector.signature)));
});

test("the page's result codes are right", () => {
  const page = readPage(PAGE);
  const codes = [...page.matchAll(/^\| (\d+) \| `(\w+)`/gm)];
  assert.ok(codes.length > 10);
  for (const [, number, name] of codes) assert.equal(RESULT_CODES[name!], Number(number), name);
});
