/** What programs do to their threads, beyond the messages of test/contracts/actors/. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { BUILT } from '../built.ts';

const LIBRARY = new URL('threads/actors.js', BUILT).href;
const { CodedError, defineProtocol, message, request, supervise }: typeof import('../index.ts') = await import(LIBRARY);
const protocol = defineProtocol('worker', { tell: { run: message() }, ask: { run: request('normal', 120_000) } });

/** An actor with this handler for both kinds of message. */
function childOf(handler: string) {
  const source = `import { CodedError } from ${JSON.stringify(LIBRARY)}; const run = ${handler};
    export default { protocol: ${JSON.stringify(protocol)}, start: () => ({ tell: { run }, ask: { run } }) };`;
  return { protocol, module: `data:text/javascript,${encodeURIComponent(source)}` };
}

async function start(t: TestContext, handler: string, limits = {}) {
  const events = new EventEmitter();
  const system = await supervise([{ ...childOf(handler), ...limits }], {
    logLevel: 'silent',
    onCrash: ({ error }) => events.emit('crash', error),
  });
  t.after(() => system.stop());
  return { peer: system.peer(protocol), crash: async () => (await once(events, 'crash'))[0] };
}

const CRASHES = {
  'despite a listener for uncaught errors': [
    "() => { process.on('uncaughtException', () => {}); throw new RangeError('bad'); }",
    { name: 'RangeError' },
  ],
  'with an unhandled DOMException': [
    "() => void Promise.reject(new DOMException('bad', 'AbortError'))",
    { name: 'AbortError' },
  ],
  'with a field that cannot be cloned': [
    "() => setImmediate(() => { throw Object.assign(new Error('bad'), { id: 7, hooks: { run } }); })",
    { id: 7 },
  ],
  'with such data': ["() => { throw new CodedError('BAD', 'bad', { id: 7, run }); }", { code: 'BAD', data: { id: 7 } }],
} as const;

for (const [name, [handler, expected]] of Object.entries(CRASHES)) {
  test(`an actor crashes ${name}, and its error arrives`, async (t) => {
    const { peer, crash } = await start(t, handler);
    peer.tell('run', {});
    const error = await crash();
    assert.ok(error instanceof CodedError);
    await assert.rejects(Promise.reject(error), { message: 'bad', ...expected });
  });
}

test('a message that hangs twice is refused, and others are not', async (t) => {
  const { peer, crash } = await start(t, '({ hangs }) => (hangs ? new Promise(() => {}) : {})', {
    handlerTimeoutMs: 20,
  });
  for (const _ of [1, 2]) {
    const [{ code }] = await Promise.all([crash(), assert.rejects(peer.ask('run', { hangs: true }))]);
    assert.equal(code, 'HANDLER_STUCK');
    await peer.room();
  }
  await assert.rejects(peer.ask('run', { hangs: true }), { code: 'DEAD_LETTER' });
  assert.deepEqual(await peer.ask('run', { hangs: false }), {});
});

test("the library's copies of large values do not count against an actor's memory", async (t) => {
  const { peer } = await start(t, '(body) => body', { maxHeapMb: 64, maxExternalMb: 64 });
  const bytes = new Uint8Array(30 << 20).fill(1);
  for (const value of [bytes, bytes, bytes, new Array(1_000_000).fill(0.5)]) {
    assert.equal(((await peer.ask('run', value)) as unknown[]).length, value.length);
  }
});

test("a value may fill an actor's memory, and bytes need no room in its heap", async (t) => {
  const { peer } = await start(t, '({ value }) => ({ length: value.length })', { maxHeapMb: 32, maxExternalMb: 64 });
  for (const value of [new Uint8Array(60 << 20), 'a'.repeat(30 << 20)])
    assert.deepEqual(await peer.ask('run', { value }), { length: value.length });
  for (const value of [new Uint8Array(64 << 20), 'a'.repeat(32 << 20)])
    await assert.rejects(peer.ask('run', { value }), { code: 'VALUE_UNSUPPORTED' });
});

test('a program may be given on the command line', () => {
  const program = `import { supervise } from ${JSON.stringify(LIBRARY)};
    const child = ${JSON.stringify(childOf('() => ({ answer: 42 })'))};
    const system = await supervise([child]);
    console.log(JSON.stringify(await system.peer(child.protocol).ask('run', {})));
    await system.stop();`;
  assert.equal(String(execFileSync(process.execPath, ['--input-type=module', '-e', program])), '{"answer":42}\n');
});
