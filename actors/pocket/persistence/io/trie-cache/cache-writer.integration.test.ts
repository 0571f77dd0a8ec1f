// @own-process: it replaces functions of Node's modules.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { type TestContext, test } from 'node:test';
import { packBalances } from '#chain/state/balance-list.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { until } from '#test/support/command.ts';
import { TrieKernel } from '#wasm/trie/trie.ts';
import { BalanceEntries } from '../../core/balance-entries.ts';
import { BalanceTable } from '../../core/balance-table.ts';
import { DelegatorMap } from '../../core/delegation/delegator-map.ts';
import { StateTries } from '../../core/tries.ts';
import { silent } from '../../testing/harness.ts';
import { holder } from '../../testing/holders.ts';
import { cachePath, TRAILER_BYTES } from './cache-file.ts';
import { CacheWriter, URGENT_LEAVES } from './cache-writer.ts';
import { MIN_CACHED_LEAVES, readCachedTrie, resumeFromCache } from './read-cache.ts';

const HOUR_MS = 3_600_000;

/** A chain of balances in memory, with a writer that has started. */
async function startChain(t: TestContext) {
  const options = { directory: temporaryDirectory(), log: silent, clock: new VirtualClock() };
  const memory = new TrieKernel();
  const tables = { account: new BalanceTable(), delegator: new DelegatorMap() };
  const stored = new BalanceTable();
  const tip = { tries: StateTries.empty(memory), header: { height: 1n } };
  const blocks: Uint8Array[] = [];
  const commit = (length: number, amount: bigint, first = 0): void => {
    const list = packBalances(Array.from({ length }, (_, index) => ({ address: holder(first + index), amount })));
    for (const table of [tables.account, stored]) table.apply(list, 1n);
    blocks.push(list);
    tip.header = { height: BigInt(blocks.length) };
    tip.tries = tip.tries.advance({ account: new BalanceEntries(list) });
  };
  commit(MIN_CACHED_LEAVES, 1n);
  const writer = new CacheWriter(options);
  t.after(() => writer.stop());
  await writer.follow({ tables, tip }, []);
  return {
    commit,
    directory: options.directory,
    path: cachePath(options.directory, 'account'),
    /** Lets one check run. */
    async checkAfter(delayMs: number): Promise<void> {
      await options.clock.advance(delayMs);
      await until('the next check is scheduled', () => options.clock.next() !== undefined);
    },
    /** How many leaves a start would hash, or null if it would not use the file. */
    async hashedAtStart(): Promise<number | null> {
      const header = { ...tip.header, stateTreeHashes: tip.tries.treeHashes };
      const wanted = { tree: 'account', header, memory } as const;
      const trie = await readCachedTrie(options, { ...wanted, table: stored });
      trie?.release();
      const resumed = await resumeFromCache(options, wanted, {
        createTable: async () => new BalanceTable(),
        async loadLater(table, after) {
          for (const list of blocks.slice(Number(after))) table.apply(list, 1n);
        },
      });
      resumed?.trie.release();
      assert.equal(resumed?.table.changed.size, trie ? stored.changed.size : undefined, 'both ways hash the same');
      assert.equal(resumed?.table.total, trie ? stored.total : undefined);
      assert.equal(tip.tries.othersBytes, 0, 'no node is left behind');
      return trie && stored.changed.size;
    },
  };
}

test('a file is replaced after enough changes and a pause, while blocks go on', async (t) => {
  const chain = await startChain(t);
  assert.equal(await chain.hashedAtStart(), 0);
  for (let amount = 2n; amount < 12n; amount++) chain.commit(100, amount);
  await chain.checkAfter(HOUR_MS);
  assert.equal(await chain.hashedAtStart(), 100);

  chain.commit(1_000, 20n);
  const valueBytes = t.mock.method(BalanceTable.prototype, 'valueBytes', () => {
    valueBytes.mock.restore();
    chain.commit(20, 21n, MIN_CACHED_LEAVES - 10);
    return 16;
  });
  await chain.checkAfter(5_000);
  assert.equal(await chain.hashedAtStart(), 20);

  chain.commit(5_000, 22n);
  await chain.checkAfter(5_000);
  assert.equal(await chain.hashedAtStart(), 5_020);
  await chain.checkAfter(HOUR_MS);
  assert.equal(await chain.hashedAtStart(), 0);
});

test('a file is replaced soon only if a start would have much to hash', async (t) => {
  const chain = await startChain(t);
  chain.commit(5_000, 2n);
  await chain.checkAfter(60_000);
  assert.equal(await chain.hashedAtStart(), 5_000);
  chain.commit(URGENT_LEAVES, 3n);
  await chain.checkAfter(5_000);
  assert.equal(await chain.hashedAtStart(), 0);
});

test('a damaged, cut, mixed or foreign file is not used', async (t) => {
  const [chain, other] = [await startChain(t), await startChain(t)];
  other.commit(5_000, 2n, MIN_CACHED_LEAVES);
  await other.checkAfter(HOUR_MS);
  const [good, foreign] = [fs.readFileSync(chain.path), fs.readFileSync(other.path)];
  const files: Uint8Array[] = [foreign, Buffer.alloc(good.length)];
  const imageEnd = good.length - TRAILER_BYTES;
  for (const at of [0, 4, 7, 40, 400_010, 900_000, imageEnd - 20, imageEnd - 1]) {
    files.push(good.with(at, good[at]! ^ 1), good.subarray(0, at));
  }
  files.push(
    Buffer.concat([good.subarray(0, 8 + good.readUInt32BE(4)), foreign.subarray(8 + foreign.readUInt32BE(4))]),
  );
  for (const [index, bytes] of files.entries()) {
    fs.writeFileSync(chain.path, bytes);
    assert.equal(await chain.hashedAtStart(), null, `file ${index}`);
  }
});

test('the cache leaves a nearly full disk, and returns after that or a failed write', async (t) => {
  const chain = await startChain(t);
  fs.writeFileSync(`${chain.path}.tmp`, 'left by a killed node');
  const statfs = t.mock.method(fs.promises, 'statfs', async () => ({ bsize: 2 ** 20, blocks: 10_000, bavail: 400 }));
  syncBuiltinESMExports();
  await chain.checkAfter(HOUR_MS).finally(() => {
    statfs.mock.restore();
    syncBuiltinESMExports();
  });
  assert.deepEqual(fs.readdirSync(chain.directory), []);

  fs.mkdirSync(chain.path);
  await chain.checkAfter(HOUR_MS);
  assert.deepEqual(fs.readdirSync(chain.directory), ['account.trie']);
  assert.equal(await chain.hashedAtStart(), null);
  fs.rmdirSync(chain.path);
  await chain.checkAfter(HOUR_MS);
  assert.equal(await chain.hashedAtStart(), 0);
});
