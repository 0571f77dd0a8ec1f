import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { AMOUNT_BYTES, type BalanceList, packBalances, unpackBalances } from '#chain/state/balance-list.ts';
import { seededRandom } from '#runtime/random.ts';
import { BalanceTable } from '../balance-table.ts';
import { totalsAfter } from './account-totals.ts';
import { BalanceRanking } from './balance-ranking.ts';

type Balances = Map<number, bigint>;

function pack(balances: Iterable<[number, bigint]>): BalanceList {
  return packBalances([...balances].map(([id, amount]) => ({ address: new Uint8Array(20).fill(id, 19), amount })));
}

/** Amounts often tie, and differ in any word. Every 40 blocks, they begin to fall to 0. */
function randomBlocks(count: number): Balances[] {
  const random = seededRandom(70n);
  const below = (limit: number): number => Math.floor(random.fraction() * limit);
  return Array.from({ length: count }, (_, height) => {
    const amount = (): bigint => (height % 40 < 20 ? BigInt(below(4)) << BigInt(31 * below(4)) : 0n);
    return new Map(Array.from({ length: below(20) }, () => [below(60), amount()]));
  });
}

test('the ranking is the true one, while balances rise, fall and tie', () => {
  const [table, all] = [new BalanceTable(), new Map<number, bigint>()];
  const ranking = new BalanceRanking(table, 6);
  for (const [height, block] of randomBlocks(400).entries()) {
    table.apply(pack(block), 0n);
    ranking.onApplied(pack(block));
    for (const [id, amount] of block) all.set(id, amount);
    const sorted = [...all].filter(([, amount]) => amount > 0n).sort((a, b) => Number(b[1] - a[1]) || a[0] - b[0]);
    if (height % 3 === 0) assert.equal(toHex(ranking.top(4)), toHex(pack(sorted.slice(0, 4))));
  }
});

test('the totals of a branch are those that its blocks then leave, whatever was read before', () => {
  const [table, blocks] = [new BalanceTable(), randomBlocks(200).map(pack)];
  for (let turn = 0; blocks.length > 0; turn++) {
    const branch = blocks.splice(0, 1 + (turn % 4));
    // The accounts of the first block, or those of a rival.
    const read = unpackBalances((turn % 3 === 0 ? blocks[0] : undefined) ?? branch[0]!).map(({ address }) => address);
    table.read(Buffer.concat(read), new Uint8Array(read.length * AMOUNT_BYTES), new Uint8Array(read.length));
    for (const [index, total] of totalsAfter(table, branch).entries()) {
      const before = table.total;
      table.apply(branch[index]!, 0n);
      assert.equal(total, table.total === before ? null : table.total);
    }
  }
});
