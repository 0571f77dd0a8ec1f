import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CodedError } from '../errors.ts';
import * as fc from '../testing/fast-check.ts';
import { type Script, type StepOutcome, VirtualNode, virtualChild, virtualGroup } from '../testing/virtual-node.ts';
import type { ChildSpec, RestartPolicy } from './child-spec.ts';

/** The supervisor in virtual time: real decisions, simulated threads. */

const NAMES = ['a', 'b', 'c', 'd'];
const four = (options: Record<string, Partial<ChildSpec>> = {}): ChildSpec[] =>
  NAMES.map((name) => virtualChild(name, options[name]));

const ALL_RUNNING = NAMES.map(() => 'running');
const phases = (node: VirtualNode) => NAMES.map((name) => node.phase(name));
const incarnations = (node: VirtualNode) => NAMES.map((name) => node.incarnation(name));
const living = (node: VirtualNode) => NAMES.flatMap((name) => node.living(name));

async function started(node: VirtualNode): Promise<VirtualNode> {
  await node.settled(node.supervisor.start());
  return node;
}

/** Scripts by name and incarnation, such as `{ 'b 2': … }`. */
const scripts =
  (given: Record<string, Script>) =>
  (name: string, incarnation: number): Script =>
    given[`${name} ${incarnation}`] ?? {};

test('actors start and become ready in order, and stop in reverse order', async () => {
  const node = new VirtualNode([virtualGroup(four())]);
  // The first actor starts first even if it is the slowest to load.
  node.script = scripts({
    'a 1': { load: { ends: 'success', afterMs: 500 }, start: { ends: 'success', afterMs: 100 } },
  });
  await started(node);
  assert.deepEqual(node.order('start'), NAMES);
  assert.deepEqual(node.order('ready'), NAMES);
  await node.settled(node.supervisor.stop());
  assert.deepEqual(node.order('stop'), [...NAMES].reverse());
});

test('an actor that crashes once ready, before the others are, fails the start only if its group may not cool down', async () => {
  for (const action of ['cool-down', 'escalate'] as const) {
    const exceeded = action === 'cool-down' ? { action, cooldownMs: 1_000 } : { action };
    const node = new VirtualNode([
      virtualGroup([virtualChild('a')], { name: 'first', exceeded }),
      virtualGroup([virtualChild('b')], { name: 'second' }),
    ]);
    node.script = scripts({ 'b 1': { ready: { ends: 'success', afterMs: 500 } } });
    const start = node.supervisor.start().then(
      () => 'success',
      (error: CodedError) => error.code,
    );
    node.clock.after(250, () => node.thread('a')!.crash('TEST'));
    assert.equal(await node.settled(start), action === 'cool-down' ? 'success' : 'TEST');
    if (action === 'escalate') continue;
    await node.advance(1_000);
    assert.deepEqual([node.phase('a'), node.incarnation('a'), node.incarnation('b')], ['running', 2, 1]);
  }
});

test('an on-demand actor has no thread until it is activated, is supervised while active, and can be stopped again', async () => {
  const onDemand = virtualGroup([virtualChild('b', { isOnDemand: true })], { name: 'second' });
  const node = await started(new VirtualNode([virtualGroup([virtualChild('a')]), onDemand]));
  const listed = async () => {
    await node.advance(10_000);
    return node.supervisor.status().map(({ name, phase, incarnation }) => `${name} ${phase} ${incarnation}`);
  };
  await node.settled(node.supervisor.restart('a'));
  assert.deepEqual(await listed(), ['a running 2']);
  await assert.rejects(node.supervisor.restart('b'), { code: 'ACTOR_UNKNOWN' });
  node.supervisor.setActive('b', true);
  node.supervisor.setActive('b', true);
  assert.deepEqual(await listed(), ['a running 2', 'b running 1']);
  node.thread('b')!.crash('TEST');
  assert.deepEqual(await listed(), ['a running 2', 'b running 2']);
  // It is deactivated while its restart is pending.
  node.thread('b')!.crash('TEST');
  node.supervisor.setActive('b', false);
  assert.deepEqual(await listed(), ['a running 2']);
  assert.equal(node.thread('b'), undefined);
  node.supervisor.setActive('b', true);
  assert.match((await listed())[1]!, /^b running/);
});

const policies: [RestartPolicy, string, boolean][] = [
  ['permanent', 'crash', true],
  ['permanent', 'orderly', true],
  ['permanent', 'kill', true],
  ['transient', 'crash', true],
  ['transient', 'orderly', false],
  ['transient', 'kill', true],
  ['temporary', 'crash', false],
  ['temporary', 'orderly', false],
  ['temporary', 'kill', false],
];
for (const [restart, how, again] of policies) {
  test(`${restart}: after ${how} it is ${again ? '' : 'not '}restarted`, async () => {
    const node = await started(new VirtualNode([virtualGroup([virtualChild('a', { restart }), virtualChild('b')])]));
    if (how === 'kill') await node.supervisor.kill('a');
    else node.thread('a')!.crash('TEST', how === 'orderly');
    await node.advance(10_000);
    assert.equal(node.phase('a'), again ? 'running' : 'ended');
    assert.equal(node.incarnation('a'), again ? 2 : 1);
    assert.equal(node.incarnation('b'), 1, 'nobody else is touched');
  });
}

test('crashes are counted by elapsed time, regardless of changes to the system clock', async () => {
  const group = virtualGroup([virtualChild('a')]);
  const node = await started(new VirtualNode([group]));
  const { restarts, periodMs } = group.intensity;
  for (let death = 0; death < 2 * restarts + 2; death++) {
    node.thread('a')!.crash('TEST');
    node.clock.adjust(-2 * periodMs);
    await node.advance(periodMs + 1);
  }
  assert.equal(node.phase('a'), 'running');
  assert.equal(node.failure, null);
  assert.ok(node.supervisor.status()[0]!.uptime_ms! > 0);
});

test('an actor that has ended is not restarted with others, only on request', async () => {
  const children = [virtualChild('a'), virtualChild('b', { restart: 'temporary' })];
  const node = await started(new VirtualNode([virtualGroup([{ ...children[0]!, dependents: ['b'] }, children[1]!])]));
  await node.crash('b', 1_000);
  await node.supervisor.kill('a');
  await node.advance(1_000);
  assert.equal(node.phase('b'), 'ended');
  await node.settled(node.supervisor.restart('b'));
  assert.equal(node.phase('b'), 'running');
});

test('direct and transitive dependents are restarted in order; the others keep running', async () => {
  const node = await started(
    new VirtualNode([virtualGroup(four({ a: { dependents: ['c'] }, c: { dependents: ['d'] } }))]),
  );
  const since = node.events.length;
  await node.crash('a', 1_000);
  assert.deepEqual(node.order('stop', since), ['d', 'c'], 'in reverse');
  assert.deepEqual(node.order('start', since), ['a', 'c', 'd']);
  assert.equal(node.incarnation('b'), 1);
});

test('the first crash restarts immediately, later ones with exponential backoff and jitter', async () => {
  const intensity = { restarts: 9, periodMs: 3_600_000 };
  const node = await started(new VirtualNode([virtualGroup([virtualChild('a')], { intensity })]));
  const waits: number[] = [];
  for (let death = 1; death <= 9; death++) {
    const diedMs = node.clock.now();
    await node.crash('a', 20_000);
    waits.push(node.events.findLast(({ what }) => what === 'spawn')!.atMs - diedMs);
  }
  const full = [0, 100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000];
  waits.forEach((waitMs, index) => {
    assert.ok(waitMs <= full[index]! && waitMs >= full[index]! / 2, `death ${index + 1} waited ${waitMs} ms`);
  });
  assert.ok(new Set(waits.slice(-2)).size === 2 || waits.at(-1)! < 5_000, 'the delays are jittered');
});

test('crashes up to the limit are tolerated; one more stops the node with the reason', async () => {
  const node = await started(new VirtualNode([virtualGroup([virtualChild('a')])]));
  for (let death = 1; death <= 4; death++) {
    assert.equal(node.failure, null);
    assert.equal(node.phase('a'), 'running');
    node.thread('a')!.crash(`TEST_${death}`);
    await node.advance(1_000);
  }
  assert.equal(node.failure?.code, 'INTENSITY_EXCEEDED');
  assert.match(node.failure!.message, /^a died 4 times within 60000 ms of run time, most recently with TEST_4/);
});

test('crashes further apart than the period are not summed, nor are requested kills', async () => {
  const node = await started(new VirtualNode([virtualGroup([virtualChild('a')])]));
  await node.crash('a', 21_000, 12);
  for (let kill = 1; kill <= 12; kill++) {
    await node.supervisor.kill('a');
    await node.advance(100);
  }
  assert.equal(node.failure, null);
  assert.equal(node.incarnation('a'), 25);
});

test('a group restarts after its cooldown; the others are unaffected', async () => {
  const side = virtualGroup([virtualChild('c'), virtualChild('d')], {
    name: 'side',
    exceeded: { action: 'cool-down', cooldownMs: 30_000 },
  });
  const node = await started(new VirtualNode([virtualGroup([virtualChild('a')]), side], { d: ['a'] }));
  await node.crash('c', 1_000, 4);
  assert.deepEqual([node.phase('c'), node.phase('d')], ['resting', 'resting']);
  await node.supervisor.kill('a');
  await node.advance(10_000);
  assert.equal(node.phase('a'), 'running');
  assert.equal(node.phase('d'), 'resting', 'a restart of an actor that it calls does not end its cooldown');
  await node.advance(30_000);
  assert.deepEqual([node.phase('c'), node.phase('d')], ['running', 'running']);
  assert.equal(node.failure, null);
  await node.crash('c', 1_000, 3);
  assert.equal(node.phase('c'), 'running', 'the crash count was reset');
});

const BACKS_OFF = { name: 'side', exceeded: { action: 'cool-down', cooldownMs: 30_000 } } as const;

/** What the server is doing when store crashes: its first and second incarnation, and what begins it. */
const DISTRACTIONS: [string, Record<string, Script>, (node: VirtualNode) => unknown][] = [
  ['drains for a restart', { 'server 1': { stop: { ends: 'never' } } }, restartServer],
  ['is slow to end', { 'server 1': { endsMs: 20_000 } }, restartServer],
  ['hangs in its start', { 'server 2': { start: { ends: 'never' } } }, restartServer],
  ['is blocked', {}, (node) => node.thread('server')!.hang()],
  ['drains for a cooldown', { 'server 1': { stop: { ends: 'never' } } }, (node) => node.crash('cache', 500, 4)],
];

function restartServer(node: VirtualNode): void {
  node.supervisor.restart('server').catch(() => undefined);
}

for (const [what, given, begin] of DISTRACTIONS) {
  test(`an actor is restarted within a second while one of another group ${what}`, async () => {
    const side = virtualGroup([virtualChild('cache'), virtualChild('server', { shutdownMs: 20_000 })], BACKS_OFF);
    const node = new VirtualNode([virtualGroup([virtualChild('store')]), side], { server: ['store'] });
    node.script = scripts(given);
    await begin(await started(node));
    await node.advance(100);
    await node.crash('store', 1_000);
    assert.deepEqual([node.phase('store'), node.incarnation('store')], ['running', 2]);
    await node.advance(60_000);
    assert.deepEqual([node.phase('server'), node.incarnation('store'), node.doubles], ['running', 2, []]);
  });
}

test('a thread that cannot be created is a crash of its actor, whose group backs off and tries again', async () => {
  const node = await started(
    new VirtualNode([virtualGroup([virtualChild('a')]), virtualGroup([virtualChild('b')], BACKS_OFF)]),
  );
  node.script = () => ({ isRefused: true });
  await node.crash('b', 10_000);
  assert.deepEqual([node.phase('a'), node.phase('b'), node.failure], ['running', 'resting', null]);
  const { code, message } = node.supervisor.status()[1]!.lastDeath!;
  assert.match(`${code} ${message}`, /^THREAD_UNAVAILABLE no thread could be created for b \(EAGAIN\)/);
  node.script = () => ({});
  await node.advance(30_000);
  assert.equal(node.phase('b'), 'running');
});

test('an actor that never works exceeds its intensity, however long its stalls and backoff are', async () => {
  for (const [restarts, fault] of [
    [10, 'hang'],
    [100, 'crash'],
  ] as const) {
    const node = await started(
      new VirtualNode([virtualGroup([virtualChild('a')], { intensity: { restarts, periodMs: 60_000 } })]),
    );
    for (let step = 0; step < 2_000 && node.failure === null; step++) {
      if (node.phase('a') === 'running') await perform(node, { act: fault, name: 'a' });
      await node.advance(500);
    }
    assert.deepEqual([node.failure?.code, node.incarnation('a')], ['INTENSITY_EXCEEDED', restarts + 1]);
  }
});

test('an actor that does not stop in time is terminated, and the next one is asked to stop', async () => {
  const node = new VirtualNode([virtualGroup(four({ c: { shutdownMs: 2_000 } }))]);
  node.script = scripts({ 'c 1': { stop: { ends: 'never' } } });
  await started(node);
  const fromMs = node.clock.now();
  const stopped = node.supervisor.stop();
  await node.advance(1_000);
  assert.deepEqual(node.supervisor.living, ['a', 'b', 'c']);
  await node.settled(stopped);
  assert.deepEqual(node.order('stop'), ['d', 'b', 'a']);
  assert.deepEqual(node.order('end'), ['d', 'c', 'b', 'a']);
  assert.equal(node.clock.now() - fromMs, 2_000);
});

for (const ends of ['error', 'death', 'never'] as const) {
  for (const step of ['load', 'start', 'ready'] as const) {
    test(`a first ${step} that ends with ${ends} fails the start and leaves no actor running`, async () => {
      const node = new VirtualNode([virtualGroup(four())]);
      node.script = scripts({ 'c 1': { [step]: { ends } } });
      const code = { error: 'TEST_ERROR', death: 'TEST_DEATH', never: 'CONTROL_TIMEOUT' }[ends];
      await assert.rejects(node.settled(node.supervisor.start()), { code });
      assert.deepEqual(living(node), []);
      await node.advance(60_000);
      assert.equal(Math.max(...incarnations(node)), 1);
    });

    test(`a replacement whose ${step} ends with ${ends} is replaced in turn, with its dependents`, async () => {
      const node = new VirtualNode([virtualGroup(four({ b: { dependents: ['c'] } }))]);
      node.script = scripts({ 'b 2': { [step]: { ends, afterMs: 200 } } });
      await started(node);
      await node.crash('b', 30_000);
      assert.deepEqual(phases(node), ALL_RUNNING);
      assert.equal(node.incarnation('b'), 3);
      assert.ok(node.incarnation('c') >= 2);
      assert.deepEqual([node.incarnation('a'), node.incarnation('d')], [1, 1]);
    });
  }
}

test('an actor that crashes while it or others are stopping is not restarted', async () => {
  const node = new VirtualNode([virtualGroup(four())]);
  node.script = scripts({
    'd 1': { stop: { ends: 'death', afterMs: 300 } },
    'c 1': { stop: { ends: 'success', afterMs: 500 } },
  });
  await started(node);
  const stopping = node.supervisor.stop();
  await node.advance(400);
  node.thread('a')!.crash('TEST');
  await node.settled(stopping);
  await node.advance(60_000);
  assert.deepEqual(living(node), []);
  assert.equal(Math.max(...incarnations(node)), 1);
  assert.equal(node.failure, null);
});

test('an actor that crashes while its dependents are restarting is restarted with them', async () => {
  const node = new VirtualNode([virtualGroup(four({ a: { dependents: ['b', 'c'] } }))]);
  node.script = scripts({ 'b 2': { start: { ends: 'success', afterMs: 1_000 } } });
  await started(node);
  await node.crash('a', 500);
  assert.equal(node.phase('b'), 'starting');
  await node.crash('a', 30_000);
  assert.deepEqual(phases(node), ALL_RUNNING);
  assert.deepEqual(incarnations(node), [3, 3, 3, 1]);
});

test('a stalled event loop is detected', async () => {
  const node = await started(new VirtualNode([virtualGroup(four())]));
  await node.advance(60_000);
  node.thread('b')!.hang();
  await node.advance(4_000);
  assert.equal(node.incarnation('b'), 1);
  await node.advance(3_000);
  assert.equal(node.incarnation('b'), 2);
  assert.equal(node.supervisor.status()[1]?.lastDeath?.code, 'ACTOR_STALLED');
});

test('an actor that computes within its stall timeout outlives the restart of a peer', async () => {
  const limits = { maxHeapMb: 4_096, maxExternalMb: 4_096, stallMs: 30_000 };
  await fc.assert(
    fc.property(fc.nat(28_000), fc.nat(10_000), fc.constantFrom('a', 'c'), async (busyMs, afterMs, peer) => {
      const node = await started(new VirtualNode([virtualGroup(four({ b: { limits } }))], { b: ['a'], c: ['b'] }));
      node.thread('b')!.compute(busyMs);
      await node.advance(afterMs);
      await node.crash(peer, 30_000);
      assert.deepEqual(phases(node), ALL_RUNNING);
      assert.deepEqual([node.incarnation('b'), node.incarnation(peer)], [1, 2]);
      await node.settled(node.supervisor.stop());
    }),
    { numRuns: 20 },
  );
});

for (const code of ['BIND_TIMEOUT', 'ACTOR_STALLED']) {
  test(`a new actor that never acknowledges a connection is restarted alone: ${code}`, async () => {
    const node = await started(new VirtualNode([virtualGroup(four())], { b: ['a'], c: ['b'] }));
    node.script = scripts({ 'b 2': { bind: { ends: 'never' } } });
    await node.crash('b', 100);
    if (code === 'ACTOR_STALLED') node.thread('b')!.hang();
    await node.advance(10_000);
    assert.deepEqual(phases(node), ALL_RUNNING);
    assert.deepEqual(
      node.supervisor.status().map(({ lastDeath }) => lastDeath?.code),
      [undefined, code, undefined, undefined],
    );
  });
}

test('an actor that crashes while it is being connected does not leave the others down', async () => {
  const node = new VirtualNode([virtualGroup(four({ a: { dependents: ['b'] } }))], { b: ['d'] });
  node.script = scripts({ 'b 2': { bind: { ends: 'death', afterMs: 300 } }, 'a 2': { endsMs: 400 } });
  await started(node);
  await node.crash('a', 20_000);
  assert.deepEqual(phases(node), ALL_RUNNING);
  assert.deepEqual(node.doubles, []);
});

test('a stuck actor is not restarted before it has terminated, even if another one fails to start meanwhile', async () => {
  const node = await started(new VirtualNode([virtualGroup(four())], { b: ['a'], c: ['b'] }));
  node.script = scripts({ 'a 2': { endsMs: 2_000 }, 'b 2': { bind: { ends: 'never' } } });
  await node.crash('a', 0);
  node.thread('a')!.hang();
  await node.crash('b', 60_000);
  assert.deepEqual(node.doubles, []);
  assert.deepEqual([node.phase('a'), node.phase('b')], ['running', 'running']);
});

test('a cooldown that was ended on request does not cut the next one short', async () => {
  const group = virtualGroup([virtualChild('a')], { exceeded: { action: 'cool-down', cooldownMs: 30_000 } });
  const node = await started(new VirtualNode([group]));
  await node.crash('a', 500, 4);
  await node.settled(node.supervisor.restart('a'));
  await node.advance(10_000);
  await node.crash('a', 500, 4);
  assert.equal(node.phase('a'), 'resting');
  await node.advance(20_000);
  assert.equal(node.phase('a'), 'resting', 'the first cooldown would be over by now');
  await node.advance(15_000);
  assert.equal(node.phase('a'), 'running');
});

test('a restart request reports an actor that does not come back', async () => {
  const node = await started(new VirtualNode([virtualGroup([virtualChild('a', { restart: 'temporary' })])]));
  node.script = () => ({ start: { ends: 'error' } });
  await assert.rejects(node.settled(node.supervisor.restart('a')), { code: 'ACTOR_DOWN' });
});

test('downtime is measured from the crash, however many restarts fail in between', async () => {
  const node = await started(new VirtualNode([virtualGroup([virtualChild('a')])]));
  node.script = scripts({ 'a 2': { ready: { ends: 'error', afterMs: 2_000 } } });
  await node.crash('a', 10_000);
  const { recovery_ms } = node.supervisor.status()[0]!;
  assert.ok(recovery_ms! >= 2_000 && recovery_ms! <= 2_200, `${recovery_ms} ms`);
});

test('a requested restart includes the dependents and resolves when all are ready, and nothing is blamed', async () => {
  const node = new VirtualNode([virtualGroup(four({ b: { dependents: ['d'] } }))]);
  node.script = scripts({ 'b 2': { ready: { ends: 'success', afterMs: 700 } } });
  await started(node);
  const fromMs = node.clock.now();
  await node.settled(node.supervisor.restart('b'));
  assert.ok(node.clock.now() - fromMs >= 700);
  assert.deepEqual([node.phase('b'), node.phase('d')], ['running', 'running']);
  assert.deepEqual([node.incarnation('b'), node.incarnation('d')], [2, 2]);
  assert.equal(node.supervisor.status()[1]?.lastDeath, null);
  assert.match(await node.metrics.metrics(), /^potoroo_actor_restarts_total\{actor="b",reason="ORDERED"\} 1$/m);
  await assert.rejects(node.supervisor.restart('nobody'), { code: 'ACTOR_UNKNOWN' });
});

type Act =
  | { readonly act: 'crash' | 'leave' | 'hang' | 'kill' | 'restart'; readonly name: string }
  | { readonly act: 'wait'; readonly durationMs: number };

const name = fc.constantFrom(...NAMES);
const act: fc.Arbitrary<Act> = fc.oneof(
  fc.record({ act: fc.constantFrom('crash', 'leave', 'hang', 'kill', 'restart') as fc.Arbitrary<'crash'>, name }),
  fc.record({ act: fc.constant('wait' as const), durationMs: fc.nat(3_000) }),
);
const outcome: fc.Arbitrary<StepOutcome> = fc.record({
  ends: fc.constantFrom('success', 'success', 'success', 'success', 'error', 'death', 'never'),
  afterMs: fc.nat(800),
});
const script: fc.Arbitrary<Script> = fc.record({
  isRefused: fc.constantFrom(false, false, false, true),
  load: outcome,
  start: outcome,
  bind: outcome,
  ready: outcome,
  stop: outcome,
  endsMs: fc.constantFrom(0, 0, 0, 300, 2_000),
});

/** The actors that each actor calls, and is therefore connected to. */
const USES = { b: ['a'], c: ['a', 'b'], d: ['b', 'c'] };

/** Any dependencies of later actors on earlier ones. */
const dependents = fc.record(
  Object.fromEntries(NAMES.map((one, index) => [one, fc.subarray(NAMES.slice(index + 1))])) as Record<
    string,
    fc.Arbitrary<string[]>
  >,
);

test('in any scenario: one instance at a time, dependents are never older, and all end up ready and connected', async () => {
  await fc.assert(
    fc.property(
      fc.array(act, { maxLength: 25 }),
      fc.array(script, { maxLength: 12 }),
      dependents,
      fc.constantFrom(['abcd'], ['ab', 'cd'], ['a', 'bc', 'd'], NAMES),
      fc.bigInt(),
      async (acts, faults, dependentsOf, grouping, seed) => {
        const intensity = { restarts: 1_000, periodMs: 60_000 };
        const groups = grouping.map((names) => {
          const member = (one: string) =>
            virtualChild(one, { dependents: dependentsOf[one]!.filter((other) => names.includes(other)) });
          return virtualGroup([...names].map(member), { name: names, intensity });
        });
        const children = groups.flatMap((group) => group.children);
        const node = new VirtualNode(groups, USES, seed & 0xffffn);
        await started(node);
        const pending = [...faults];
        node.script = () => pending.pop() ?? {};
        for (const one of acts) await perform(node, one);
        await node.advance(120_000);
        assert.equal(node.failure, null);
        assert.deepEqual(node.doubles, []);
        const status = new Map(node.supervisor.status().map((one) => [one.name, one]));
        for (const { name: parent, dependents: theirs } of children) {
          assert.equal(status.get(parent)!.phase, 'running', parent);
          assert.equal(node.living(parent).length, 1);
          for (const used of node.usedBy(parent)) {
            assert.equal(node.thread(parent)!.peers.get(used), node.incarnation(used), `${parent} reaches ${used}`);
            assert.equal(node.thread(used)!.peers.get(parent), node.incarnation(parent), `${used} reaches ${parent}`);
          }
          for (const dependent of theirs) {
            assert.ok(
              status.get(dependent)!.uptime_ms! <= status.get(parent)!.uptime_ms!,
              `${dependent} outlived ${parent}`,
            );
          }
        }
        await node.settled(node.supervisor.stop());
        assert.deepEqual(living(node), []);
      },
    ),
    { numRuns: 150 },
  );
});

async function perform(node: VirtualNode, one: Act): Promise<void> {
  if (one.act === 'wait') return node.advance(one.durationMs);
  const thread = node.thread(one.name);
  if (one.act === 'crash') thread?.crash('TEST');
  else if (one.act === 'leave') thread?.crash('TEST', true);
  else if (one.act === 'hang') thread?.hang();
  // Later steps may overlap with these. Killing an actor that is down fails.
  else if (one.act === 'kill') node.supervisor.kill(one.name).catch(() => undefined);
  else node.supervisor.restart(one.name).catch(() => undefined);
}
