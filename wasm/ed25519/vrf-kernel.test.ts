import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js';
import { concatBytes } from '@noble/curves/utils.js';
import { sha512 } from '../hash/hash.ts';
import { bestBuild, vectorBuild } from '../kernel.ts';
import { bytes, L, littleEndian, numberOf } from '../testing/ed25519-cases.ts';
import * as plain from '../testing/plain-ecvrf.ts';
import { publicKeyOf } from './ed25519.ts';
import { Ed25519Kernel } from './kernel.ts';

const { Point } = ed25519;
const P = Point.Fp.ORDER;
const KERNELS = [...new Set(['plain', vectorBuild(), bestBuild()] as const)].map((build) => ({
  build,
  vrf: new Ed25519Kernel(build).vrf,
}));

let counter = 0;
/** Up to 64 seeded random bytes. */
function random(length: number): Uint8Array {
  return sha512(new TextEncoder().encode(`${process.env.SEED ?? 1} ${counter++}`)).slice(0, length);
}

const SEED = random(32);
const KEY = publicKeyOf(SEED);
const SECRET = ed25519.utils.getExtendedPublicKey(SEED).scalar;
const ALPHA = random(40);
const PROOF = plain.vrfProve(SEED, ALPHA);
const TORSION = ED25519_TORSION_SUBGROUP.map((hex) => Point.fromHex(hex));

/** Compares every build with the reference. Returns true if the proof is valid. */
function verifyEverywhere(key: Uint8Array, proof: Uint8Array): boolean {
  const verified = plain.vrfVerify(key, ALPHA, proof);
  const extracted = plain.vrfOutput(proof);
  for (const { build, vrf } of KERNELS) {
    const where = `${build}: ${Buffer.concat([key, proof]).toString('hex')}`;
    assert.deepEqual(vrf.verify(key, ALPHA, proof), verified, where);
    assert.deepEqual(vrf.output(proof), extracted, where);
  }
  return verified !== null;
}

test('every build gives the proof and the output of the reference, for inputs of any length', () => {
  // Around the block boundaries of SHA-512, and longer than the kernel's buffer.
  for (const length of [0, 1, 35, 36, 37, 51, 52, 53, 95, 96, 97, 163, 164, 165, 224, 1_000, 2 ** 20, 2 ** 20 + 1]) {
    const seed = random(32);
    const key = publicKeyOf(seed);
    const alpha = Buffer.alloc(length, random(61));
    const proof = plain.vrfProve(seed, alpha);
    for (const { build, vrf } of KERNELS) {
      assert.deepEqual(vrf.prove(seed, key, alpha), proof, `${build}, ${length} bytes`);
      assert.deepEqual(vrf.verify(key, alpha, proof), plain.vrfOutput(proof), `${build}, ${length} bytes`);
    }
  }
});

test('small-order components of the key and of gamma give the verdicts of the reference', () => {
  const verdicts = TORSION.flatMap((inKey) =>
    TORSION.map((inGamma) => {
      const key = { bytes: Point.fromBytes(KEY).add(inKey).toBytes(), secret: SECRET };
      return verifyEverywhere(key.bytes, plain.craftedProof(key, ALPHA, numberOf(random(31)), inGamma));
    }),
  );
  assert.ok(verdicts.filter(Boolean).length > 1 && verdicts.includes(false), 'both verdicts occur');
});

test('small-order and non-canonical encodings give the verdicts of the reference, as key and as gamma', () => {
  const ys = [0n, 1n, ...Array.from({ length: 20 }, (_, i) => P - 1n + BigInt(i))];
  const encodings = [
    ...ys.flatMap((y) => [y, y + 2n ** 255n]).map(littleEndian),
    ...ED25519_TORSION_SUBGROUP.map(bytes),
  ];
  for (const encoding of encodings) {
    assert.equal(
      verifyEverywhere(encoding, plain.craftedProof({ bytes: encoding, secret: 0n }, ALPHA, 1n, Point.ZERO)),
      false,
    );
    assert.equal(verifyEverywhere(KEY, concatBytes(encoding, PROOF.subarray(32))), false);
  }
});

test('extreme scalars and random points give the verdicts of the reference', () => {
  const s = numberOf(PROOF.subarray(48));
  for (const c of [PROOF.subarray(32, 48), new Uint8Array(16), new Uint8Array(16).fill(255)]) {
    for (const other of [0n, 1n, 2n ** 127n, L - 1n, L, s + L, 2n ** 256n - 1n]) {
      assert.equal(verifyEverywhere(KEY, concatBytes(PROOF.subarray(0, 32), c, littleEndian(other))), false);
    }
  }
  // With a nonce of zero, both commitments are the identity.
  for (const nonce of [0n, 1n, L - 1n]) {
    assert.ok(verifyEverywhere(KEY, plain.craftedProof({ bytes: KEY, secret: SECRET }, ALPHA, nonce, Point.ZERO)));
  }
  for (let i = 0; i < 30; i++) {
    assert.equal(verifyEverywhere(random(32), concatBytes(random(48), PROOF.subarray(48))), false);
  }
});
