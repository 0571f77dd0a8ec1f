import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Chain } from '#actors/pocket/consensus/testing/chain.ts';
import { timeoutFor } from '#actors/pocket/consensus/testing/four-validators.ts';
import { CodedError } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { decodeBlock } from '../blocks/block.ts';
import { decodeQc } from '../consensus/consensus.ts';
import { decodeTimeoutCertificate } from '../consensus/timeout-certificate.ts';
import { decodeValidatorSet, encodeValidatorSet } from '../consensus/validators.ts';
import { decodeSnapshotManifest } from '../sync/snapshot.ts';
import { nullIfInvalid } from './invalid-data.ts';

test('a local failure is not mistaken for invalid data', () => {
  for (const fault of [new TypeError('a bug'), new CodedError('KERNEL_FAILED', 'no memory')]) {
    assert.throws(() => nullIfInvalid(() => assert.fail(fault)), fault);
  }
  assert.equal(
    nullIfInvalid(() => decodeQc(Uint8Array.of(1))),
    null,
  );
});

test("damaged data from a peer is always reported as invalid, and never as this node's failure", async () => {
  const chain = new Chain(2);
  const samples: [Uint8Array, (bytes: Uint8Array) => unknown][] = [
    [chain.at(2n)!.bytes, decodeBlock],
    [chain.at(2n)!.commitQc, decodeQc],
    [timeoutFor(1), decodeTimeoutCertificate],
    [encodeValidatorSet(chain.set), decodeValidatorSet],
    [chain.snapshot(2n).manifest, decodeSnapshotManifest],
  ];
  for (const [bytes, decode] of samples) {
    let refused = 0;
    const damage = fc.property(fc.nat(bytes.length - 1), fc.nat(255), fc.boolean(), (at, value, isCut) => {
      const damaged = isCut
        ? bytes.slice(0, at)
        : Uint8Array.from(bytes, (byte, index) => (index === at ? value : byte));
      if (nullIfInvalid(() => decode(damaged)) === null) refused++;
    });
    await fc.assert(damage, { numRuns: 300 });
    assert.ok(refused > 100, `${decode.name} refused ${refused}`);
  }
});
