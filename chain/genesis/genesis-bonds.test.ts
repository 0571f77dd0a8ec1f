import assert from 'node:assert/strict';
import { test } from 'node:test';
import { genesisText, stakedEntry, type TestKey, testKey, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { MAX_AMOUNT } from '../encoding/amounts.ts';
import { toHex } from '../encoding/hex.ts';
import { sumAmounts } from '../state/account.ts';
import { POOL_VALIDATOR_STAKE } from '../state/pools.ts';
import { REFERENDUM_ADDRESS } from '../state/referenda/referendum.ts';
import { genesisJson, genesisValidators } from './genesis.ts';
import { GenesisBonds } from './genesis-bonds.ts';
import { parseGenesis, parseGenesisWithoutAccounts } from './parse-genesis.ts';

const [A, B, ALICE, BOB] = testKeys(1, 2, 3, 4);
const REFERENDUM = toHex(REFERENDUM_ADDRESS);
const profile = { name: 'A', commission: 500 };
const named = (key: TestKey, fields = {}): object => ({
  ...stakedEntry(key, 100n),
  profile,
  delegated_tokens: '30',
  ...fields,
});
const share = (from: { hex: string }, to: TestKey, shares = 1n): object => ({
  delegator: from.hex,
  validator: to.hex,
  shares: String(shares),
});
const DELEGATIONS = [share(ALICE, A), share(BOB, A, 2n), share(ALICE, B), share(BOB, B)];

function textOf(fields = {}): string {
  return genesisText([], [], {
    protocol_version: 5,
    vote_weight: 'stake',
    validators: [named(A), named(B)],
    delegations: DELEGATIONS,
    ...fields,
  });
}

test('delegated tokens count in the first set and in the pool, and their order does not change the file', () => {
  const genesis = parseGenesis(textOf());
  assert.deepEqual(
    genesisValidators(parseGenesisWithoutAccounts(textOf())).list.map(({ power }) => power),
    [130n, 130n],
  );
  assert.equal(sumAmounts(genesis.pools), 260n);
  assert.deepEqual(parseGenesis(genesisJson(genesis)), genesis);
  assert.deepEqual(parseGenesis(textOf({ delegations: DELEGATIONS.toReversed() })), genesis);
});

test('the records do not depend on where a state file is cut', () => {
  const genesis = parseGenesis(textOf());
  for (let cut = 0; cut <= DELEGATIONS.length; cut++) {
    const builder = new GenesisBonds(genesis);
    const early = [genesis.delegations.slice(0, cut), genesis.delegations.slice(cut)].flatMap((part) =>
      builder.add(part),
    );
    const { delegators, bonds } = builder.finish();
    assert.deepEqual(
      [...early, ...delegators].map(({ positions }) => positions.length),
      [2, 2],
    );
    assert.deepEqual(
      bonds.map(({ tokens, shares, positions }) => `${tokens} ${shares} ${positions}`),
      ['30 3 2', '30 2 2'],
    );
  }
});

test('a file with a state that the ledger could not reach is refused', () => {
  const many = Array.from({ length: 17 }, (_, index) => testKey(index));
  const earlier = { protocol_version: 4, validators: [stakedEntry(A, 1n)] };
  const pool = toHex(POOL_VALIDATOR_STAKE);
  for (const [fields, message] of [
    [{ protocol_version: 4 }, /profile.*protocol_version to 5/],
    [earlier, /delegations.*protocol_version to 5/],
    [{ ...earlier, delegations: [], params: { acl_owner: REFERENDUM } }, /name another owner/],
    [{ groups: [{ address: REFERENDUM, members: [A.hex], threshold: 1, delay_blocks: 0 }] }, /referendum address/],
    [{ validators: [named(A, { profile: undefined })] }, /only a validator with a profile/],
    [{ validators: [named(A, { profile: { ...profile, name: 'a\nb' } })] }, /control characters/],
    [{ validators: [named(A)] }, /must be in "validators"/],
    [{ servicers: [named(A)] }, /only a validator has it/],
    [{ delegations: [share(ALICE, A)] }, /nobody owns/],
    [{ delegations: [...DELEGATIONS, share(ALICE, A)] }, /only once/],
    [{ delegations: [share(ALICE, A, 0n)] }, /more than 0/],
    [{ delegations: [share({ hex: pool }, A)] }, /not a pool/],
    [{ delegations: [...DELEGATIONS, share(B, A, MAX_AMOUNT)] }, /add up to at most/],
    [{ validators: many.map((key) => named(key)), delegations: many.map((key) => share(BOB, key)) }, /at most 16/],
    [{ pools: [{ address: pool, amount: '259' }] }, /at least 260/],
  ] as const) {
    assert.throws(() => parseGenesis(textOf(fields)), { code: 'GENESIS_INVALID', message });
  }
});
