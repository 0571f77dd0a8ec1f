import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeValidatorSet, validatorSet } from '../consensus/validators.ts';
import { toHex } from '../encoding/hex.ts';
import { decodeSnapshotManifest, encodeSnapshotManifest } from '../sync/snapshot.ts';
import { TEST_NETWORK, testHeaderQc, testHeaders, testValidators } from '../testing/fixtures.ts';
import { beaconOf, proveBeacon } from './beacon.ts';
import { blockHash, decodeHeader, encodeHeader, type Header } from './block.ts';
import { trustHeader, verifyDecided, verifyHeader } from './light-client.ts';

const all = testValidators(5);
const [outsider, proposer, other] = [all[0]!, all[1]!, all[2]!];
const validators = all.slice(1);
const set = validatorSet(validators);
const plain = testHeaders(5, () => validators);

/** The version-2 child of a header. `input` replaces parts of what the proof is over. */
function childOf(parent: Header, input: Partial<Parameters<typeof proveBeacon>[1]> = {}, prover = proposer): Header {
  const header = plain[Number(parent.height)]!;
  const { previous = beaconOf(parent) } = input;
  const proof = proveBeacon(prover.seed, { networkId: TEST_NETWORK, height: header.height, previous, ...input });
  return {
    ...header,
    parentHash: blockHash(parent),
    proposerAddress: proposer.address,
    version: 2,
    beacon: { proof, previous },
  };
}

const qcOf = (header: Header) => testHeaderQc(header, validators);

const follow = (trusted: Header, header: Header) => verifyHeader(trustHeader(trusted), header, qcOf(header), set);

const [first, lastPlain] = plain as [Header, Header];
const third = childOf(lastPlain);
const fourth = childOf(third);

test('a version-2 header round-trips, and its beacon fields must match its version', () => {
  assert.deepEqual(decodeHeader(encodeHeader(third)), third);
  const { proof, previous } = third.beacon!;
  const malformed: Header[] = [
    { ...third, version: 1 },
    { ...lastPlain, version: 2 },
    { ...third, height: 0n },
    { ...third, beacon: { proof: proof.subarray(1), previous } },
    { ...third, beacon: { proof, previous: new Uint8Array() } },
  ];
  for (const header of malformed) assert.throws(() => encodeHeader(header), { code: 'HEADER_MALFORMED' });
  assert.throws(() => encodeHeader({ ...third, version: 3 }), { code: 'BLOCK_VERSION_UNSUPPORTED' });
});

test('the beacon starts from the last block hash, and the contents of a block do not change it', () => {
  assert.deepEqual(beaconOf(lastPlain), blockHash(lastPlain));
  const retried = { ...third, timestamp_ms: third.timestamp_ms + 1n, bodyRoot: new Uint8Array(32).fill(7) };
  assert.deepEqual(beaconOf(retried), beaconOf(third));
  assert.deepEqual(beaconOf(childOf(retried)), beaconOf(fourth));
  assert.notDeepEqual(beaconOf(fourth), beaconOf(third));
  // Chains depend on the exact input of the proof.
  assert.equal(toHex(beaconOf(fourth)), '565648c8e518a6e33e1dc53b313ced2f548661df32da8bae0cda435cd8badb52');
});

test('the light client crosses from version 1 to version 2, block by block or by skipping', () => {
  for (const [trusted, header] of [
    [lastPlain, third],
    [third, fourth],
    [first, fourth],
  ] as const) {
    assert.equal(follow(trusted, header).header, header);
  }
});

test('a certified header with a wrong proof is refused by the light client and in a snapshot manifest', () => {
  const wrong = {
    "another validator's proof": childOf(third, {}, other),
    'a proposer outside the set': { ...childOf(third, {}, outsider), proposerAddress: outsider.address },
    'another height': childOf(third, { height: 5n }),
    'another network': childOf(third, { networkId: 'elsewhere' }),
    'not a proof': { ...fourth, beacon: { ...fourth.beacon!, proof: new Uint8Array(80).fill(255) } },
  };
  const chunks = [{ tree: 'account' as const, hash: new Uint8Array(32), bytes: 9, rows: 1 }];
  const manifestOf = (header: Header) =>
    decodeSnapshotManifest(
      encodeSnapshotManifest({
        header: encodeHeader(header),
        commitQc: qcOf(header),
        voters: encodeValidatorSet(set),
        chunks,
      }),
    );
  assert.deepEqual(manifestOf(fourth).header, fourth);
  const trustedSet = { networkId: TEST_NETWORK, validatorsHash: first.valSetHash };
  for (const [name, header] of Object.entries(wrong)) {
    assert.throws(() => follow(first, header), { code: 'LIGHT_HEADER_INVALID', message: /beacon proof/ }, name);
    assert.throws(() => verifyDecided(trustedSet, header, qcOf(header), set), { code: 'LIGHT_HEADER_INVALID' }, name);
    assert.throws(() => manifestOf(header), { code: 'SNAPSHOT_MALFORMED', message: /beacon proof/ }, name);
  }
});

test('the light client refuses a proof over another previous beacon, and a return to version 1', () => {
  const previous = blockHash(first);
  for (const parent of [lastPlain, third]) {
    assert.throws(() => follow(parent, childOf(parent, { previous })), { message: /previous beacon/ });
  }
  assert.throws(() => follow(third, plain[4]!), { code: 'LIGHT_HEADER_INVALID', message: /version/ });
});
