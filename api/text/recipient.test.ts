import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressOf } from '#chain/encoding/address.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { groupAddress } from '#chain/state/groups/group.ts';
import { DEFAULT_OWNER } from '#chain/state/params.ts';
import { IBC_POOLS } from '#chain/state/pools.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import { seedOfMnemonic } from '#keys/mnemonic.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { readRecipient, withNetworkProblem } from './recipient.ts';

const EIP_55 = '5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed';
const PLAIN = EIP_55.toLowerCase();
const kindOf = (text: string) => readRecipient(text, 'acme').problem?.kind;

test("the chain's special addresses are recognized in both forms", () => {
  const seeds = [new Uint8Array(32), seedOfMnemonic(`${'abandon '.repeat(11)}about`)];
  const kinds = {
    pool: IBC_POOLS.map(({ address }) => toHex(address)),
    referendum: [toHex(REFERENDUM_ADDRESS)],
    keyless: ['0'.repeat(40), 'dead'.padStart(40, '0'), 'f'.repeat(40)],
    publishedKey: [DEFAULT_OWNER, ...seeds.map((seed) => toHex(addressOf(publicKeyOf(seed))))],
  };
  for (const [kind, addresses] of Object.entries(kinds))
    for (const one of addresses) assert.deepEqual([one, toBech32(one, 'acme')].map(kindOf), [kind, kind]);
});

test("other chains' addresses are pointed out or refused", () => {
  for (const text of [EIP_55, `0x${EIP_55}`, `0x${PLAIN}`]) assert.equal(kindOf(text), 'ethereum');
  for (const text of [PLAIN, PLAIN.toUpperCase(), toBech32(PLAIN, 'acme')]) assert.equal(kindOf(text), undefined);
  assert.throws(() => kindOf(toBech32(PLAIN, 'cosmos')), /another network/);
  assert.throws(() => kindOf('HAgk14JpMQLgt6rVgv7cBQFJWFto5Dqxi472uT3DKpqk'), /Solana/);
  assert.throws(() => kindOf('1A1zP1eP5QGefi2DMPTfTL5SLmv7DivfNa'), /Base58/);
  assert.throws(() => kindOf('ab'.repeat(32)), /not 64/);
});

test('the network says which groups and validators exist', () => {
  const policy = { members: [fromHex(PLAIN)], threshold: 1, delayBlocks: 0n, votingBlocks: 10n };
  const group = toHex(groupAddress(new Uint8Array(), policy, 0));
  const kinds = (exists: boolean) => {
    const known = { hasGroup: () => exists, isValidator: (address: string) => exists && address === PLAIN };
    return [group, PLAIN].map((text) => withNetworkProblem(readRecipient(text, 'acme'), known).problem?.kind);
  };
  assert.deepEqual(kinds(true), [undefined, 'validator']);
  assert.deepEqual(kinds(false), ['missingGroup', undefined]);
});
