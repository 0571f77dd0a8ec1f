import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Header } from '#chain/blocks/block.ts';
import { shownHeader } from '#chain/ibc/testing/checkpoints.ts';
import { TEST_NETWORK, testHeaders, testValidators } from '#chain/testing/fixtures.ts';
import { applyValidatorChange, genesisVoters, knownFrom, type Voters, votersOf } from './voters.ts';
import { formatVoters, parseVoters } from './voters-format.ts';

const all = testValidators(21);
/** The set changes at every second height. */
const decidersOf = (height: bigint) => {
  const shift = Number((height - 1n) / 2n);
  return all.slice(shift, shift + 4);
};

const headers = testHeaders(32, decidersOf);
const headerAt = (height: number): Header => headers[height - 1]!;

function shown(header: Header, signers = decidersOf(header.height).slice(1), next = decidersOf(header.height + 1n)) {
  return shownHeader(header, signers, next);
}

const genesis = genesisVoters(decidersOf(1n));
const follow = (voters: Voters, ...heights: number[]): Voters =>
  heights.reduce((known, height) => applyValidatorChange(known, TEST_NETWORK, shown(headerAt(height))), voters);
const addresses = (validators: readonly { address: Uint8Array }[]) => validators.map(({ address }) => address);

test('the validator set of each height is derived from the headers that changed it', () => {
  const voters = follow(genesis, 2, 4, 6);
  assert.equal(knownFrom(voters), 7n);
  for (const height of [1n, 2n, 3n, 5n, 6n, 7n, 8n]) {
    assert.deepEqual(addresses(votersOf(voters, height).list), addresses(decidersOf(height)));
  }
});

test('repeats and headers that change nothing are harmless; old sets are forgotten', () => {
  const voters = follow(genesis, 2, 4);
  assert.equal(follow(voters, 1, 2, 3, 4, 5), voters);
  const later = follow(voters, ...Array.from({ length: 14 }, (_, index) => 6 + 2 * index));
  assert.throws(() => votersOf(later, 2n), { code: 'SIGNER_VOTERS_FORGOTTEN' });
  assert.deepEqual(addresses(votersOf(later, 3n).list), addresses(decidersOf(3n)));
});

test('a set change is rejected if it skips ahead, is not committed, or comes with the wrong validators', () => {
  const refuse = (header: Parameters<typeof applyValidatorChange>[2], code: string) =>
    assert.throws(() => applyValidatorChange(genesis, TEST_NETWORK, header), { code });
  refuse(shown(headerAt(4)), 'LIGHT_SET_CHANGED');
  refuse(shown(headerAt(2), all.slice(4, 8)), 'QC_UNKNOWN_SIGNER');
  refuse(shown(headerAt(2), decidersOf(2n).slice(2)), 'QC_TOO_FEW_SIGNERS');
  refuse(shown(headerAt(2), undefined, all.slice(5, 9)), 'SIGNER_VOTERS_FOREIGN');
  refuse({ ...shown(headerAt(2)), commitQc: shown(headerAt(1)).commitQc }, 'LIGHT_QC_FOREIGN');
  refuse(shown({ ...headerAt(2), networkId: 'other' }), 'LIGHT_HEADER_INVALID');
  refuse({ ...shown(headerAt(2)), header: Uint8Array.of(1, 2) }, 'HEADER_MALFORMED');
  assert.throws(() => applyValidatorChange(genesis, 'other', shown(headerAt(2))), { code: 'LIGHT_HEADER_INVALID' });
});

test('proven sets are read back as stored; anything else must be proven again', () => {
  const voters = follow(genesis, 2, 4);
  const text = formatVoters(voters, TEST_NETWORK);
  const read = parseVoters(text, TEST_NETWORK);
  assert.ok(read !== null);
  assert.equal(knownFrom(read), 5n);
  assert.deepEqual(addresses(votersOf(follow(read, 6), 8n).list), addresses(decidersOf(8n)));
  const document = JSON.parse(text);
  const damaged = [
    '',
    '{}',
    JSON.stringify({ ...document, version: 2 }),
    JSON.stringify({ ...document, sets: document.sets.slice(0, -1) }),
    JSON.stringify({ ...document, changed_by: 'ff' }),
  ];
  for (const one of damaged) assert.equal(parseVoters(one, TEST_NETWORK), null);
  assert.equal(parseVoters(text, 'other'), null);
});
