import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hex } from '../oracle/block-tree.ts';
import { BACKENDS, ScriptedWorld } from './scripted-world.ts';

const RANGES = 40;

for (const archives of [1, BACKENDS - 1]) {
  test(
    `old ranges find and use all archives, if they are ${archives} of ${BACKENDS} backends`,
    ScriptedWorld.run({}, async (scripted) => {
      scripted.script = ({ backend, method, params }) => {
        if (method === 'eth_blockNumber') return { result: hex(10_000) };
        if (backend < BACKENDS - archives) return { error: { code: -32_001, message: 'Receipt not available' } };
        return { result: [{ blockNumber: (params[0] as { fromBlock: string }).fromBlock, backend }] };
      };
      const used = new Set<number>();
      for (let i = 1; i <= RANGES; i++) {
        const { result } = await scripted.send('indexer', 'eth_getLogs', [
          { fromBlock: hex(100 * i), toBlock: hex(100 * i + 99) },
        ]);
        used.add(result[0].backend);
      }
      assert.equal(used.size, archives);
      assert.ok(scripted.arrivals.length < 2 * RANGES, `${scripted.arrivals.length} paid calls`);
    }),
  );
}

const HEAD = 10_000;
const PRUNED_BELOW = 9_000;
const hashOf = (number: number): string => `0x${number.toString(16).padStart(64, '0')}`;
const itemOf = (number: number) => ({ blockNumber: hex(number), transactionHash: hashOf(number) });

/** Only these blocks have a transaction. All backends but the last have pruned, and give no error for that. */
function quietChain(blocks: readonly number[]): ScriptedWorld['script'] {
  return ({ backend, method, params: [first] }) => {
    if (method === 'eth_blockNumber') return { result: hex(HEAD) };
    if (method === 'eth_getBlockByNumber') return { result: { transactions: [] } };
    const kept = blocks.filter((number) => number >= PRUNED_BELOW || backend === BACKENDS - 1);
    if (typeof first === 'string') return { result: kept.includes(Number(first)) ? itemOf(Number(first)) : null };
    const { fromBlock, toBlock } = first as Record<string, string>;
    return { result: kept.filter((number) => number >= Number(fromBlock) && number <= Number(toBlock)).map(itemOf) };
  };
}

for (const method of ['eth_getLogs', 'trace_filter']) {
  test(
    `${method} keeps the beginning of a range that straddles the pruning point`,
    ScriptedWorld.run({ cache: true }, async (scripted) => {
      const blocks = Array.from({ length: 400 }, (_, i) => PRUNED_BELOW - 50 + i);
      scripted.script = quietChain(blocks);
      for (let i = 0; i < 10; i++) {
        const filter = { fromBlock: hex(PRUNED_BELOW - 100 + i), toBlock: hex(PRUNED_BELOW + 500) };
        assert.deepEqual(await scripted.ask('indexer', method, [filter]), blocks.map(itemOf));
      }
    }),
  );
}

test(
  'a range that may lack its beginning is not cached once the searches are spent',
  ScriptedWorld.run({ cache: true, cache_tip_ms: 5_000 }, async (scripted) => {
    const blocks = [PRUNED_BELOW - 50, PRUNED_BELOW + 50];
    scripted.script = quietChain(blocks);
    const ask = (first: number, last: number) =>
      scripted.ask('indexer', 'eth_getLogs', [{ fromBlock: hex(first), toBlock: hex(last) }]);
    for (let i = 1; i <= 3; i++) assert.deepEqual(await ask(100 * i, 100 * i + 9), []);
    const straddle = () => ask(PRUNED_BELOW - 100, PRUNED_BELOW + 100);
    // One of these reaches the archive, unless the cache answers them.
    for (let i = 0; i < 10 * BACKENDS; i++) await straddle();
    assert.deepEqual(await straddle(), blocks.map(itemOf));
  }),
);

for (const [method, block, misses] of [
  ['eth_getTransactionByHash', 6_050, 0],
  ['debug_traceTransaction', 6_050, 0],
  ['eth_getTransactionReceipt', 4_500, 6],
] as const) {
  test(
    `${method} finds an old transaction of a quiet chain after ${misses} unknown hashes`,
    ScriptedWorld.run({}, async (scripted) => {
      scripted.script = quietChain([block]);
      for (let i = 1; i <= misses; i++) assert.equal(await scripted.ask('wallet', method, [hashOf(HEAD + i)]), null);
      for (let i = 0; i < 10; i++)
        assert.deepEqual(await scripted.ask('wallet', method, [hashOf(block)]), itemOf(block));
    }),
  );
}

test(
  'a blank account needs the same evidence as a zero',
  ScriptedWorld.run({}, async (scripted) => {
    scripted.script = ({ backend, method }) => ({
      result: method === 'eth_blockNumber' ? hex(HEAD) : { balance: hex(backend % 2), nonce: '0x0', code: '0x' },
    });
    for (let i = 0; i < 10; i++) {
      const { result } = await scripted.send('wallet', 'eth_getAccountInfo', ['0xaa', hex(100 + i)]);
      assert.equal(result.balance, '0x1');
    }
  }),
);
