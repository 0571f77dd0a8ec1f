import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineActor, defineProtocol, message, request, supervise } from '../index.ts';

const LIBRARY = new URL('../index.ts', import.meta.url).href;
const QUIET = { logLevel: 'silent' } as const;
const echo = defineProtocol('echo', { tell: { crash: message() }, ask: { say: request() }, emit: { said: message() } });
const front = defineProtocol('front', { ask: { say: request() } });

/** The URL of a module in plain JavaScript, whose mistakes no compiler finds. */
function moduleOf(source: string): string {
  const head = `import { listen, supervise } from ${JSON.stringify(LIBRARY)};
    const [echo, front] = ${JSON.stringify([echo, front])};`;
  return `data:text/javascript,${encodeURIComponent(head + source)}`;
}

const ECHO = {
  protocol: echo,
  module: moduleOf(`export default { protocol: echo, start: ({ emit, fail }) => ({
    tell: { crash: () => fail(new Error('told to crash')) },
    ask: { say(body) { emit('said', body); return body; } },
  }) };`),
};
const FRONT = {
  protocol: front,
  module: moduleOf(`export default { protocol: front, uses: [echo], listens: [echo], start({ peer, config }) {
    let heard;
    return {
      parallel: { normal: 2 },
      on: listen(echo, { said: (body) => heard(body) }),
      ask: { say: (body) => new Promise((resolve) => { heard = resolve; peer(echo).ask('say', { ...body, config }); }) },
    };
  } };`),
};

test('actors exchange requests and events, outlive bad messages, and stop when one crashes too often', async () => {
  await using system = await supervise([ECHO, { ...FRONT, config: 7 }], { ...QUIET, maxRestarts: 0 });
  const peer = system.peer(echo);
  assert.throws(() => system.peer(defineProtocol('other', {})), { code: 'ACTOR_UNKNOWN', message: /echo, front/ });
  assert.throws(() => peer.tell('say' as 'crash', {}), { code: 'MESSAGE_UNKNOWN', message: /declares: crash/ });
  await assert.rejects(peer.ask('say', undefined as never), { code: 'MESSAGE_UNKNOWN', message: /must be an object/ });
  const body = { large: 2n ** 80n, __keys__: {}, list: [{ text: 'é' }, null, true] };
  assert.deepEqual(await system.peer(front).ask('say', body), { ...body, config: 7 });

  peer.tell('crash', {});
  await assert.rejects(system.failed, { code: 'INTENSITY_EXCEEDED', message: /told to crash/ });
  assert.deepEqual(
    system.status().map(({ up }) => up),
    [false, false],
  );
});

test('`await using` finishes the messages and stops the actors, also after an error or a stop', async () => {
  const seen: string[] = [];
  const actor = defineActor({
    protocol: echo,
    start: () => ({
      tell: { crash: () => seen.push('message') },
      ask: { say: (body) => body },
      stop: () => seen.push('stop'),
    }),
  });
  await assert.rejects(
    async () => {
      await using system = await supervise([{ protocol: echo, actor }], QUIET);
      system.peer(echo).tell('crash', {});
      throw new Error('the program failed');
    },
    { message: 'the program failed' },
  );
  assert.deepEqual(seen.splice(0), ['message', 'stop']);
  {
    await using system = await supervise([{ protocol: echo, actor }], QUIET);
    await system.stop();
  }
  assert.deepEqual(seen, ['stop']);
});

test('an actor may be an instance of a class', async () => {
  const module = moduleOf(`export default { protocol: front, start: () => new class {
    #isReady = false;
    ask = { say: () => ({ isReady: this.#isReady }) };
    ready() { this.#isReady = true; }
  } };`);
  await using system = await supervise([{ protocol: front, module }], QUIET);
  assert.deepEqual(await system.peer(front).ask('say', {}), { isReady: true });
});

test('a configuration keeps the text of a URL, and its shared memory', async () => {
  const shared = new Int32Array(new SharedArrayBuffer(4));
  let urls: unknown;
  const actor = defineActor<typeof front, { urls: unknown; shared: Int32Array }>({
    protocol: front,
    start({ config }) {
      urls = config.urls;
      config.shared[0] = 7;
      return { ask: { say: () => ({}) } };
    },
  });
  const config = { urls: [new URL('http://localhost/7')], shared };
  await (await supervise([{ protocol: front, actor, config }], QUIET)).stop();
  assert.deepEqual([urls, shared[0]], [['http://localhost/7'], 7]);
});

test('a toJSON() that throws or never ends fails only its own call', async () => {
  const actor = defineActor({ protocol: front, start: () => ({ ask: { say: (body) => body } }) });
  await using system = await supervise([{ protocol: front, actor }], QUIET);
  const endless = (): object => Object.create({ toJSON: endless });
  for (const value of [Object.create({ toJSON: () => JSON.parse('') }), endless()])
    await assert.rejects(system.peer(front).ask('say', { value }), { code: 'VALUE_UNSUPPORTED' });
  assert.deepEqual(await system.peer(front).ask('say', { a: 1 }), { a: 1 });
});

test('at a restart, a dependent still gets what the backlog of its actor sends', async () => {
  const pass = { tell: { pass: message() } };
  const [source, sink] = [defineProtocol('source', pass), defineProtocol('sink', pass)];
  let count = 0;
  const forwarder = defineActor({
    protocol: source,
    uses: [sink],
    start: ({ peer }) => ({ tell: { pass: () => peer(sink).tell('pass', {}) } }),
  });
  const counter = defineActor({ protocol: sink, start: () => ({ tell: { pass: () => count++ } }) });
  const system = await supervise(
    [
      { protocol: source, actor: forwarder, dependents: ['sink'] },
      { protocol: sink, actor: counter },
    ],
    QUIET,
  );
  for (let sent = 0; sent < 200; sent++) system.peer(source).tell('pass', {});
  await system.restartActor(source);
  await system.stop();
  assert.equal(count, 200);
});

const withSource = (source: string): unknown[] => [{ ...ECHO, module: moduleOf(source) }];
const MISTAKES: readonly [string, children: unknown, RegExp][] = [
  ['no list', ECHO, /^children: .*expected array/],
  ['a path as the module', [{ ...ECHO, module: './echo.js' }], /^children\.0\.module: expected a URL/],
  ['an unknown option', [{ ...ECHO, stall: 1 }], /"stall"/],
  ['a function in the configuration', [{ ...ECHO, config: { moduleOf } }], /config: .*structuredClone/],
  ['an unknown lane', [{ ...ECHO, protocol: { ...echo, tell: { a: message('fast' as never) } } }], /a\.lane: .*bulk/],
  ["the main thread's name", [{ ...ECHO, protocol: defineProtocol('main', {}) }], /not "main"/],
  ['one name twice', [ECHO, ECHO], /Two children are named echo/],
  ['an absent dependent', [{ ...ECHO, dependents: ['front'] }], /front is a dependent of echo/],
  ['an absent peer', [FRONT], /front needs echo/],
  ["a name that is not its protocol's", [{ ...ECHO, protocol: front }], /named front, .* the protocol echo/],
  ['no default export', withSource(''), /no default export/],
  ['a missing handler', withSource('export default { protocol: echo, start: () => ({}) };'), /tell\.crash: /],
  ['a module that supervises', withSource('await supervise([]);'), /on the main thread/],
];

for (const [mistake, children, message] of MISTAKES) {
  test(`supervise refuses ${mistake}`, async () => {
    const run = supervise(children as never, QUIET).then((system) => system.stop());
    await assert.rejects(run, { code: 'ACTOR_SPEC_INVALID', message });
  });
}
