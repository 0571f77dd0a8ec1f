import assert from 'node:assert/strict';
import { it } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { stateHashOf } from '#chain/state/state-root.ts';
import { OPTIONAL_TREES } from '#chain/state/state-values.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { StateTries, TREE_NAMES } from './tries.ts';

const entry = { key: Buffer.from('foo'), value: Buffer.from('bar') };

it('matches the state hashes of the earlier implementation (spec 4.3)', () => {
  const empty = StateTries.empty();
  assert.equal(toHex(empty.stateHash), '302f2956c084cc3e0e760cf1b8c2da5de79c45fa542f68a660a5fc494b486972');
  const former = TREE_NAMES.filter((name) => !OPTIONAL_TREES.has(name));
  const all = empty.update(Object.fromEntries(former.map((name) => [name, [entry]])));
  assert.equal(toHex(all.stateHash), '7d5712ea1507915c40e295845fa58773baa405b24b87e9d99761125d826ff915');
});

it('remains usable after the previous state is released, whatever they shared', () => {
  const one = StateTries.empty().update({ account: [entry], pool: [entry] });
  const two = one.update({ pool: [{ key: entry.key, value: null }] });
  one.release();
  assert.throws(() => one.stateHash, { code: 'TRIE_RELEASED' });
  assert.deepEqual(two.digest('account', entry.key), sha256(entry.value));
  const three = two.advance({ account: [{ key: entry.key, value: null }] });
  assert.equal(toHex(three.stateHash), toHex(StateTries.empty().stateHash));
});

it('does not modify the state that it was derived from', () => {
  const empty = StateTries.empty();
  const one = empty.update({ account: [entry] });
  assert.equal(toHex(one.update({ account: [{ key: entry.key, value: null }] }).stateHash), toHex(empty.stateHash));
  assert.deepEqual(one.digest('account', entry.key), sha256(entry.value));
  assert.equal(empty.digest('account', entry.key), null);
  assert.deepEqual([one.size('account'), empty.size('account')], [1, 0]);
});

it('lists the tries that were added later only while they are non-empty', () => {
  const names = (state: StateTries) => state.treeHashes.map(({ name }) => name);
  const empty = StateTries.empty();
  const one = empty.update({ claim: [entry] });
  assert.deepEqual(names(one), [...names(empty), 'claim'].sort());
  assert.equal(toHex(one.stateHash), toHex(stateHashOf(one.treeHashes)));
  const none = one.update({ claim: [{ key: entry.key, value: null }] });
  assert.deepEqual(names(none), names(empty));
  assert.equal(toHex(none.stateHash), toHex(empty.stateHash));
});
