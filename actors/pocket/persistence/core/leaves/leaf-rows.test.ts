import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeDelegator } from '#chain/state/delegation/delegator.ts';
import { recordBytes } from '#chain/state/state-size.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { finishSteps } from '#runtime/util/steps.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import { delegatorValue, holder } from '../../testing/holders.ts';
import { DelegatorMap } from '../delegation/delegator-map.ts';
import { hashAllLeaves, hashChangedLeaves } from './hash-leaves.ts';
import { listLeafRows, matchLeafRows, packLeafRows } from './leaf-rows.ts';

const leafOf = ([index, version]: [number, number]) => ({
  key: holder(index),
  value: new Uint8Array(30 + (version >> 1)).fill(version),
});

function tableOf(versions: ReadonlyMap<number, number>): DelegatorMap {
  const table = new DelegatorMap();
  table.load(packLeafRows([...versions].map(leafOf)));
  return table;
}

/** Version 0 deletes. */
function write(table: DelegatorMap, changes: [number, number][]): void {
  for (const change of changes) {
    const { key, value } = leafOf(change);
    if (change[1] === 0) table.delete(toHex(key));
    else table.setEncoded(toHex(key), value);
  }
}

test('a cache leads to the trie of any other table, whatever blocks wrote before or while it was listed', async () => {
  const changes = fc.array(fc.tuple(fc.nat(7), fc.nat(3)));
  const property = fc.property(changes, changes, changes, changes, (loaded, before, during, stored) => {
    const table = tableOf(new Map(loaded));
    write(table, before);
    const cached = finishSteps(hashAllLeaves(table));
    assert.deepEqual([cached.size, [...table.keys()].length], [table.size, table.size]);
    table.changed.clear();
    write(table, during);

    const other = tableOf(new Map(stored));
    other.changed.fill(other.size);
    const removed = Array.from(listLeafRows(table), (rows) => matchLeafRows(other, rows)).flat();
    const trie = finishSteps(hashChangedLeaves(cached, other, removed));
    assert.deepEqual(trie.root, SparseMerkleTrie.empty().advance(stored.map(leafOf)).root);
  });
  await fc.assert(property);
});

test('an encoded delegator counts as much as the decoded one', () => {
  for (let version = 0; version < 16; version++) {
    const leaf = delegatorValue(1, version);
    const table = new DelegatorMap();
    table.load(packLeafRows([leaf, delegatorValue(2, version), delegatorValue(3, version)]));
    table.delete(toHex(holder(2)));
    assert.equal(finishSteps(table.measuring()), 2 * recordBytes('delegator', decodeDelegator(leaf.value)));
  }
});
