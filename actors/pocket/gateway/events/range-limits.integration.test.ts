import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedWorld } from '#test/simulators/gateway/routing/scripted-world.ts';
import { hex, word } from '../testing/forking-chain.ts';

const { run } = ScriptedWorld;
const HEAD = 100_000;
const TOO_WIDE = 'query exceeds max block range';

/** Each block has one log. Returns a function that checks a range's logs, and tells what they have cost. */
function serveLogs(net: ScriptedWorld, refuse: (length: number, backend: number) => string | false) {
  const logsOf = (first: number, length: number) => Array.from({ length }, (_, i) => ({ blockNumber: hex(first + i) }));
  let cost = { calls: 0, refusals: 0 };
  net.script = ({ backend, method, params: [given] }) => {
    const number = given === 'latest' ? HEAD : Number(given);
    if (method === 'eth_getBlockByNumber')
      return { result: { number: hex(number), hash: word(number), parentHash: word(number - 1) } };
    if (method !== 'eth_getLogs') return { result: hex(HEAD) };
    const { fromBlock, toBlock } = given as Record<string, string>;
    const length = Number(toBlock) - Number(fromBlock) + 1;
    const message = refuse(length, backend);
    cost.calls++;
    if (message === false) return { result: logsOf(Number(fromBlock), length) };
    cost.refusals++;
    return { error: { code: -32_005, message } };
  };
  return async (length: number, { client = 'a', times = 1, last = 50_000 } = {}) => {
    const first = last - length + 1;
    const filter = { fromBlock: hex(first), toBlock: last === HEAD ? 'latest' : hex(last) };
    cost = { calls: 0, refusals: 0 };
    for (let i = 0; i < times; i++) {
      const { result, error } = await net.send(client, 'eth_getLogs', [filter]);
      if (error !== undefined) throw new Error(error.message);
      assert.deepEqual(result, logsOf(first, length));
    }
    return cost;
  };
}

/** No block is old, so no probe asks for logs. */
const SERVICE = { archival_depth: HEAD };

test(
  'refusals end for any limit, length and end of a range, and the parts stay close to the limit',
  run(SERVICE, async (net) => {
    for (const limit of [1, 2, 10, 64, 100]) {
      const read = serveLogs(net, (length) => length > limit && TOO_WIDE);
      for (const length of [limit + 1, 2 * limit, 7 * limit + 3]) {
        for (const last of [50_000, HEAD]) {
          const client = `${limit} ${length} ${last}`;
          await read(length, { client, last, times: 30 });
          const { calls, refusals } = await read(length, { client, last });
          assert.equal(refusals, 0, client);
          assert.ok(calls <= Math.ceil(length / (0.75 * limit)), `${client}: ${calls} calls`);
        }
      }
    }
  }),
);

test(
  'a limit holds for one client and five minutes',
  run(SERVICE, async (net) => {
    await serveLogs(net, (length) => length > 10 && TOO_WIDE)(40, { times: 20 });
    const read = serveLogs(net, () => false);
    assert.equal((await read(40, { client: 'b' })).calls, 1);
    await net.sleep(240_000);
    assert.ok((await read(40)).calls >= 4);
    await net.sleep(60_000);
    assert.equal((await read(40)).calls, 1);
  }),
);

test(
  'neither too many results nor one owner sets a limit',
  run(SERVICE, async (net) => {
    const refusals = [
      () => 'query returned more than 10000 results. Try with this block range [0x1, 0x2].',
      () => 'query returns too many logs, narrow your filter: 20000',
      () => 'Log response size exceeded. You can make eth_getLogs requests with up to a 2K block range',
      () => 'query timed out',
      (backend: number) => backend === 0 && TOO_WIDE,
    ];
    for (const refuse of refusals) {
      await serveLogs(net, (length, backend) => length > 5 && refuse(backend))(20, { times: 20 });
      assert.equal((await serveLogs(net, () => false)(20)).calls, 1);
    }
  }),
);

test(
  'one owner cannot lower a limit, and a length that some backend serves is still sent whole',
  run(SERVICE, async (net) => {
    await serveLogs(net, (length, backend) => length > (backend === 0 ? 1 : 20) && TOO_WIDE)(40, {
      last: HEAD,
      times: 20,
    });
    assert.ok((await serveLogs(net, () => false)(40)).calls <= 3);
    let tries = 0;
    await serveLogs(net, () => tries++ % 2 === 0 && TOO_WIDE)(40, { client: 'b', times: 20 });
    assert.equal(tries, 40);
  }),
);

test(
  "a split that lacks the calls or the time ends with the backend's refusal, also if the limit is known",
  run({ ...SERVICE, timeout_ms: 8_000 }, async (net) => {
    const read = serveLogs(net, (length) => length > 10 && TOO_WIDE);
    await read(40, { times: 20 });
    await assert.rejects(read(1_001), { message: TOO_WIDE });
    await read(40, { times: 20 });
    const { script } = net;
    net.script = (arrival) => {
      const step = script(arrival);
      return step && { ...step, delayMs: Array.isArray(step.result) ? 900 : 10 };
    };
    await assert.rejects(read(600), { message: TOO_WIDE });
  }),
);

test(
  'a split that has failed is not paid for twice',
  run(SERVICE, async (net) => {
    const read = serveLogs(net, (length) => length > 10 && TOO_WIDE);
    await read(40, { times: 20 });
    const { script } = net;
    const fromBlockOf = ([filter]: readonly unknown[]) => Number((filter as { fromBlock?: string })?.fromBlock);
    net.script = (arrival) =>
      fromBlockOf(arrival.params) > 49_980 ? { error: { code: -32_602, message: 'too many topics' } } : script(arrival);
    await assert.rejects(read(40), { message: TOO_WIDE });
    const last = net.arrivals.findLast(({ method }) => method === 'eth_getLogs')!;
    assert.deepEqual(last.params, [{ fromBlock: hex(49_961), toBlock: hex(50_000) }], 'no part follows the refusal');
  }),
);
