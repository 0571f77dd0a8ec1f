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
