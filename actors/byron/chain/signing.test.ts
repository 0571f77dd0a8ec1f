import assert from 'node:assert/strict';
import { test } from 'node:test';
import { L, littleEndian, numberOf, signWithTorsion, Y8 } from '#wasm/testing/ed25519-cases.ts';
import { decodeBlock, type MainBlock } from './block.ts';
import { join } from './cbor-writer.ts';
import { checkBlocks } from './checked-block.ts';
import { readGenesis } from './genesis.ts';
import { signedByDelegate } from './signing.ts';
import { delegateOf, genesisText, MAGIC, mainBlock } from './testing/fixtures.ts';

const block = decodeBlock(mainBlock({ previous: new Uint8Array(32), slot: 0n, number: 1n }).bytes) as MainBlock;

/** Whether this signature is accepted in an old block, and in a new one at the tip. */
function standing(signature: Uint8Array): boolean[] {
  const changed = { ...block, signature };
  return [false, true].map((isNew) => checkBlocks([changed], MAGIC, isNew)[0]?.unsigned.size === 0);
}

test('a signature with a small-order component is valid only in a historical block', () => {
  const { message } = signedByDelegate(block, MAGIC);
  const signWith = (part: bigint): Uint8Array =>
    signWithTorsion(message, littleEndian(1n), littleEndian(part), delegateOf(0).seed).signature;
  assert.deepEqual(standing(signWith(1n)), [true, true]);
  assert.deepEqual(standing(signWith(Y8)), [true, false]);
});

test('a signature scalar of fewer than 254 bits is reduced modulo the group order', () => {
  const [commitment, number] = [block.signature.subarray(0, 32), numberOf(block.signature.subarray(32))];
  const withMore = (times: bigint): Uint8Array => join(commitment, littleEndian(number + times * L));
  assert.deepEqual(standing(withMore(0n)), [true, true]);
  assert.deepEqual(standing(withMore(1n)), [true, true]);
  assert.deepEqual(standing(withMore(2n)), [false, false]);
});

test('a genesis with a truncated certificate is rejected with a coded error', () => {
  const genesis = JSON.parse(genesisText());
  const [first] = Object.values<{ cert: string }>(genesis.heavyDelegation);
  first!.cert = first!.cert.slice(0, -2);
  assert.throws(() => readGenesis(JSON.stringify(genesis)), { code: 'BYRON_GENESIS' });
});
