import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '../../../../../runtime/random.ts';
import { Ranking } from './ranking.ts';

test('a ranking is always the start of the true one, while balances rise, fall and tie', () => {
  const random = seededRandom(70n);
  const below = (limit: number): number => Math.floor(random.fraction() * limit);
  const [ranking, all] = [new Ranking(20), new Map<string, bigint>()];
  for (let step = 0; step < 800; step++) {
    const [address, amount] = [String(below(200)).padStart(40, '0'), BigInt(below(10)) << 100n];
    all.set(address, amount);
    const data = Buffer.from(address + amount.toString(16).padStart(32, '0'), 'hex');
    ranking.add({ data, row_bytes: 36, amount_bytes: 16 });
    const sorted = [...all].filter(([, one]) => one > 0n).sort((a, b) => Number(b[1] - a[1]) || +a[0] - +b[0]);
    const held = ranking.top(200);
    assert.ok(held.length <= 40);
    assert.deepEqual(held, sorted.slice(0, Math.max(held.length, 5)));
  }
});
