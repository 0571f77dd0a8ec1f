import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedWorld } from './scripted-world.ts';

const SLOW_MS = 3_000;
const CALLS = {
  'for the head': ['eth_blockNumber', []],
  'that can become final': ['eth_getBalance', ['0x1', '0xff']],
} as const;

for (const [name, [method, params]] of Object.entries(CALLS)) {
  test(
    `equal calls ${name} do not wait for the trial of a slow servicer`,
    ScriptedWorld.run({ cache: true }, async (net) => {
      /** Sends 40 calls a second, and returns how many were delayed. @param delayMs that of backend 0 */
      const send = async (count: number, delayMs: number): Promise<number> => {
        net.arrivals = [];
        net.script = ({ backend }) => ({ result: '0x100', delayMs: backend === 0 ? delayMs : 10 });
        const delayed: Promise<boolean>[] = [];
        for (; delayed.length < count; await net.sleep(25)) {
          const sentMs = net.nowMs;
          delayed.push(net.ask('a', method, params).then(() => net.nowMs - sentMs > SLOW_MS / 3));
        }
        return (await Promise.all(delayed)).filter(Boolean).length;
      };
      const countAtSlow = (): number => net.arrivals.filter((one) => one.backend === 0 && one.method === method).length;
      await send(40, 10);
      await send(400, SLOW_MS);
      assert.equal(await send(500, SLOW_MS), 0);
      assert.ok(countAtSlow() > 0, 'there was a trial');
      await send(600, 10);
      assert.ok(countAtSlow() > 30, 'it has its share again');
    }),
  );
}
