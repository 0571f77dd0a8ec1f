import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { sleep } from '#runtime/clock.ts';
import { BACKENDS, ScriptedWorld } from './routing/scripted-world.ts';
import { scenarioOf } from './scenario.ts';
import { API_KEYS, Gateway } from './world/gateway.ts';
import { Transport } from './world/transport.ts';
import { World } from './world/world.ts';

/** Measures what requests hold while their backend is silent, and compares that with what they have reserved. */

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');
/** What the measurement itself leaves behind, such as compiled code. */
const SLACK_BYTES = 2 ** 20;
const REQUESTS = 4;

const list = (count: number, make: (i: number) => string): string =>
  `[${Array.from({ length: count }, (_, i) => make(i))}]`;
const call = (n: number, argument: string, method = 'eth_call'): string =>
  `{"jsonrpc":"2.0","id":${n},"method":"${method}","params":[{"n":${n},"data":${argument}},"latest"]}`;
const batch = (n: number, argument: string): string => list(1_000, (i) => call(1_000 * n + i, argument));

const BODIES: Readonly<Record<string, (n: number) => string>> = {
  'empty objects': (n) =>
    call(
      n,
      list(30_000, () => '{}'),
    ),
  'more values than are parsed': (n) =>
    call(
      n,
      list(300_000, () => '{}'),
    ),
  'nested lists': (n) => call(n, '['.repeat(50_000) + ']'.repeat(50_000)),
  'nested integer keys': (n) => call(n, `${'{"34":'.repeat(20_000)}0${'}'.repeat(20_000)}`),
  'distinct keys': (n) =>
    call(
      n,
      list(20_000, (i) => `{"${n}k${i}":0.5}`),
    ),
  'a long string': (n) => call(n, `"${'a'.repeat(900_000)}"`),
  'two-byte text': (n) => call(n, `"€${'a'.repeat(900_000)}"`),
  'a batch of small calls': (n) => batch(n, '0'),
  'a batch of two-byte calls': (n) => batch(n, `"€${'a'.repeat(1_000)}"`),
  'a batch with many members': (n) => list(200, (i) => `{${'"a":0,'.repeat(200)}${call(1_000 * n + i, '0').slice(1)}`),
};

async function heldBytes(): Promise<number> {
  // Buffers are freed after the collection that finds them dead.
  for (let i = 0; i < 2; i++) {
    collectGarbage();
    await new Promise(setImmediate);
  }
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

async function measure(t: TestContext, make: (n: number) => string, headers = {}): Promise<void> {
  const scenario = scenarioOf(1, { profile: 'steady', chain: 'ethereum', blockMs: 12_000 });
  const world = new World({ ...scenario, backends: BACKENDS, gateways: 0 });
  const gateway = new Gateway(world, 0, { cache: true, coalesce: true });
  const run = async (work: Promise<unknown>): Promise<void> => {
    let isDone = false;
    await Promise.all([work.finally(() => (isDone = true)), world.runUntil(() => isDone)]);
  };
  await run(gateway.request(API_KEYS[0], '', '{"jsonrpc":"2.0","id":1,"method":"eth_blockNumber","params":[]}'));
  const waiting: unknown[] = [];
  const sent = t.mock.method(Transport.prototype, 'call', () => new Promise((resolve) => waiting.push(resolve)));
  const bodies = Array.from({ length: REQUESTS }, (_, n) => Buffer.from(make(n + 1)).toString());
  const [before, reservedBefore] = [await heldBytes(), gateway.reservedBytes];
  for (const body of bodies) void gateway.request(API_KEYS[0], '', body, 'anyone', headers);
  await run(sleep(world.clock, 100));
  const held = (await heldBytes()) - before;
  // The server reserves the bodies themselves.
  const reserved = bodies.reduce((sum, body) => sum + Buffer.byteLength(body), gateway.reservedBytes - reservedBefore);
  assert.ok(waiting.length >= REQUESTS, 'every request has reached a backend');
  t.diagnostic(`${held} bytes held, ${reserved} reserved`);
  assert.ok(held <= reserved + SLACK_BYTES, `${held} bytes are held, but only ${reserved} are reserved`);
  gateway.stop();
  sent.mock.resetCalls();
}

for (const [name, make] of Object.entries(BODIES))
  test(`a request reserves the memory that it holds: ${name}`, (t) => measure(t, make));

test('the calls of a batch do not each hold a copy of its headers', (t) =>
  measure(t, (n) => batch(n, '0'), { 'x-note': 'a'.repeat(8_000) }));

test(
  'a batch cannot multiply one shared answer beyond max_answer_bytes',
  ScriptedWorld.run({ cache: true, coalesce: true, track_chain: false, read_methods: ['read'] }, async (scripted) => {
    scripted.script = () => ({ result: 'a'.repeat(2 ** 20) });
    const send = async (count: number): Promise<string> => {
      const body = list(count, (id) => `{"jsonrpc":"2.0","id":${id},"method":"read"}`);
      return Buffer.from((await scripted.gateway.request(API_KEYS[0], '', body))!.body).toString();
    };
    assert.ok((await send(3)).length > 3 * 2 ** 20);
    assert.ok(scripted.gateway.reservedBytes > 3 * 2 ** 20);
    assert.match(await send(100), /GATEWAY_ANSWER_TOO_LARGE/);
  }),
);
