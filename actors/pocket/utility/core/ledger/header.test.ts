import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Header } from '#chain/blocks/block.ts';
import { encodeBody, splitBody } from '#chain/blocks/body.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { testGenesis, testHeader, testValidators } from '#chain/testing/fixtures.ts';
import { checkBlock, checkSuccession } from './header.ts';
import { ledgerRules, MAX_BLOCK_TRANSACTIONS } from './rules.ts';

const [validator] = testValidators(1);
const rules = ledgerRules(parseGenesis(testGenesis([validator!])));
const header = { ...testHeader(), proposerAddress: validator!.address };
const invalid = (message: RegExp) => ({ code: 'BLOCK_INVALID', message });

test('a block is above genesis, and within the limits on bytes and transactions', () => {
  const check = ({ height = 2n, bytes = rules.maxBlockBytes, count = MAX_BLOCK_TRANSACTIONS }) => {
    const transactions = splitBody(encodeBody(Array(count).fill(Uint8Array.of(1))));
    checkBlock({ header: { ...header, height }, headerBytes: new Uint8Array(), transactions }, bytes, rules);
  };
  check({});
  assert.throws(() => check({ height: 0n }), invalid(/genesis/));
  assert.throws(() => check({ bytes: rules.maxBlockBytes + 1 }), invalid(/bytes/));
  assert.throws(() => check({ count: MAX_BLOCK_TRANSACTIONS + 1 }), invalid(/transactions/));
});

test('a header has a beacon exactly from protocol version 2, and late votes only from version 4', () => {
  const validators = new Map([[toHex(validator!.address), validator!]]);
  const parent = { height: 1n, timestamp_ms: 0n, stateHash: header.prevStateHash, validators };
  const check = (version: number, fields: Partial<Header>) =>
    checkSuccession({ ...header, ...fields }, parent, { ...rules, version });
  const beacon = { proof: new Uint8Array(80), previous: header.parentHash };
  const lateVotes = Uint8Array.of(1);
  check(4, { beacon, lateVotes });
  assert.throws(() => check(1, { beacon }), invalid(/cannot have a beacon/));
  assert.throws(() => check(2, {}), invalid(/must have a beacon/));
  assert.throws(() => check(3, { beacon, lateVotes }), invalid(/late votes/));
});
