import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { ed25519 } from '@noble/curves/ed25519.js';
import { equalBytes } from '../bytes.ts';
import { bestBuild, vectorBuild } from '../kernel.ts';
import { L, numberOf, smallOrderCases, tamperedCases, torsionCases } from '../testing/ed25519-cases.ts';
import { Ed25519Kernel } from './kernel.ts';
import { verifyPlain } from './plain.ts';
import type { SignedMessage } from './verify-format.ts';

/** The textbook check with another library's points: the encoding of S·B - k·A equals the first half. */
function isPlainlyValid({ publicKey, message, signature }: SignedMessage): boolean {
  if (publicKey.length !== 32 || signature.length !== 64) return false;
  const [commitment, s] = [signature.subarray(0, 32), numberOf(signature.subarray(32))];
  if (s >= L) return false;
  const k = numberOf(createHash('sha512').update(commitment).update(publicKey).update(message).digest()) % L;
  try {
    const opposite = ed25519.Point.fromBytes(publicKey, true).negate();
    return equalBytes(ed25519.Point.BASE.multiplyUnsafe(s).add(opposite.multiplyUnsafe(k)).toBytes(), commitment);
  } catch {
    // The key is not a point.
    return false;
  }
}

test('a signature is valid only by the cofactorless equation', () => {
  const cases = [...torsionCases(), ...tamperedCases(), ...smallOrderCases()];
  const kernels = (['plain', vectorBuild(), bestBuild()] as const).map((build) => new Ed25519Kernel(build));
  for (const one of cases) {
    const isValid = isPlainlyValid(one);
    assert.equal(verifyPlain(one), isValid, one.name);
    // A key that the kernel has seen often takes another path.
    for (let use = 0; use < 4; use++)
      for (const kernel of kernels) assert.equal(kernel.verifyPlain(one), isValid, one.name);
  }
  const onlyWithCofactor = torsionCases().filter((one) => !verifyPlain(one));
  assert(onlyWithCofactor.length > 0);
});
