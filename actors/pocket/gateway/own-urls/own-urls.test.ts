import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { SERVICE, type SimulatedNode, UrlWorld } from './testing/url-world.ts';

const DAY_MS = 86_400_000;
const KINDS = ['ethereum', 'cometbft', 'solana', 'bitcoin'] as const;
const start = (...nodes: SimulatedNode[]): Promise<UrlWorld> => new UrlWorld(...nodes).start();
const awaitIdentity = ({ urls, servicers }: UrlWorld, i: number) => urls.awaitIdentity(SERVICE, servicers[i]!);
const disconnect = ({ urls, servicers }: UrlWorld, i: number) => urls.noteDisconnected(SERVICE, servicers[i]!);

test('an idle day costs each URL at most 3,000 calls, whether it is sound or not', async () => {
  for (const kind of KINDS) {
    const world = await start({ kind }, { kind, isSyncing: true }, { kind, allowed: [] }, { kind, height: 5 });
    const calls = await world.count(() => world.advance(DAY_MS));
    assert.ok(calls[0]! > 2_000 && calls.every((count) => count <= 3_000), `${kind}: ${calls}`);
  }
});

test('a chain that the checks do not know gets a few calls a day, and is still found to be down', async () => {
  const world = await start({ kind: 'unknown' }, { kind: 'unknown' });
  assert.deepEqual(await world.count(() => world.serve(120)), [0, 0]);
  await world.advance(2 * DAY_MS);
  assert.ok((await world.count(() => world.advance(DAY_MS)))[0]! < 20);
  world.nodes[0]!.isDown = true;
  await world.serve(6);
  assert.deepEqual(world.admitted, [1]);
});

test("heights from clients' calls replace most checks", async () => {
  const world = await start({ kind: 'ethereum' }, { kind: 'ethereum' });
  const calls = await world.count(() => world.serve(600));
  assert.ok(
    calls.every((count) => count <= 65),
    String(calls),
  );
  assert.deepEqual(world.admitted, [0, 1]);
});

test('calls for which no URL is left do not flood those that answer their checks', async () => {
  const world = await start({ kind: 'cometbft' }, { kind: 'cometbft' });
  for (const node of world.nodes) node.name = 'other-1';
  await world.serve(20);
  assert.deepEqual(world.admitted, []);
  assert.ok((await world.count(() => world.serve(60))).every((count) => count <= 13));
});

test('a URL gets neither checks nor calls until the time in its Retry-After', async () => {
  for (const source of ['check', 'call']) {
    const world = await start({ kind: 'cometbft' }, { kind: 'cometbft' });
    if (source === 'call') world.urls.noteRetryAfter(SERVICE, world.servicers[0]!, '60');
    else world.nodes[0]!.retryAfter = '60';
    const [calls] = await world.count(async () => {
      await world.serve(30);
      void world.urls.checkNow();
      await world.serve(28);
    });
    assert.deepEqual([calls, await awaitIdentity(world, 0)], [source === 'call' ? 0 : 1, false]);
    assert.deepEqual(world.admitted, [1]);
    world.nodes[0]!.retryAfter = undefined;
    await world.serve(12);
    assert.deepEqual([world.admitted, await awaitIdentity(world, 0)], [[0, 1], true]);
  }
});

test('a lost connection costs one shared call, and only when a client needs the URL', async () => {
  for (const kind of KINDS) {
    const world = await start({ kind }, { kind });
    assert.equal(await awaitIdentity(world, 0), true);
    assert.equal(awaitIdentity(world, 0), undefined);
    const calls = await world.count(async () => {
      for (let i = 0; i < 3; i++) disconnect(world, 0);
      await world.advance(20_000);
      assert.deepEqual(await Promise.all([awaitIdentity(world, 0), awaitIdentity(world, 0)]), [true, true]);
    });
    assert.deepEqual([calls, awaitIdentity(world, 0)], [[1, 0], undefined]);
  }
});

test('a URL whose check has found it down shows its chain before its next call', async () => {
  const world = await start({ kind: 'ethereum' });
  await awaitIdentity(world, 0);
  world.nodes[0]!.isDown = true;
  await world.advance(40_000);
  assert.equal(await awaitIdentity(world, 0), false);
  world.nodes[0]!.isDown = false;
  assert.equal(await awaitIdentity(world, 0), true);
});

test('a URL that restarts on another chain gets no call, until it is back', async () => {
  const changes: SimulatedNode[] = [
    { kind: 'ethereum', name: '0x5' },
    { kind: 'cometbft', name: 'other-1' },
    { kind: 'solana', name: '4'.repeat(44) },
    { kind: 'bitcoin', forkHeight: 0, height: 100 },
    { kind: 'bitcoin', forkHeight: 478_559 },
  ];
  for (const change of changes) {
    const { kind } = change;
    const world = await start({ kind }, { kind });
    await awaitIdentity(world, 1);
    world.nodes[1] = change;
    disconnect(world, 1);
    assert.equal(await awaitIdentity(world, 1), false);
    await world.advance(1_000);
    assert.deepEqual([world.admitted, world.urls.chainChanges], [[0], 1]);
    world.nodes[1] = { kind };
    await world.serve(70);
    assert.deepEqual([world.admitted, await awaitIdentity(world, 1)], [[0, 1], true]);
  }
});

test('a provider that changes its chain behind an open connection never outvotes a sound URL', async () => {
  for (const lead of [0, 20, 1_000_000]) {
    const world = await start({ kind: 'ethereum' }, { kind: 'ethereum' });
    await world.serve(31);
    world.nodes[1] = { kind: 'ethereum', name: '0x5', height: 900_000 + lead };
    for (let second = 0; second < (lead === 0 ? 30 : 5); second++) {
      await world.serve(1);
      assert.ok(world.admitted.includes(0));
    }
    assert.deepEqual(world.admitted, [0]);
  }
});

test('implementations of one chain share a gateway, whichever methods they allow', async () => {
  const limited: SimulatedNode = { kind: 'bitcoin', allowed: ['getblockcount', 'getblockhash'] };
  const world = await start(
    { ...limited },
    { kind: 'bitcoin', name: 'mainnet', isDown: true },
    { kind: 'bitcoin', isDown: true },
  );
  for (const node of world.nodes) node.isDown = false;
  await world.serve(10);
  assert.deepEqual([world.admitted, await awaitIdentity(world, 0)], [[0, 1, 2], true]);
  world.calls[0]!.length = 0;
  await world.serve(60);
  assert.ok(!world.calls[0]!.includes('getblockchaininfo'));
});

test('URLs with one name and different blocks get no calls at a first start', async () => {
  for (const kind of ['ethereum', 'cometbft', 'bitcoin'] as const) {
    const world = await start({ kind }, { kind }, { kind, forkHeight: 478_559, height: 930_000 });
    assert.deepEqual(world.admitted, []);
  }
});

test('a test network that begins again at two URLs is followed, while the third stays down', async () => {
  const world = await start({ kind: 'cometbft' }, { kind: 'cometbft' }, { kind: 'cometbft' });
  await world.serve(30);
  world.nodes[2]!.isDown = true;
  for (const i of [0, 1]) world.nodes[i] = { kind: 'cometbft', height: 1, forkHeight: 0 };
  await world.serve(10);
  assert.deepEqual(world.admitted, [0, 1]);
  world.nodes[2]!.isDown = false;
  await world.serve(10);
  assert.deepEqual(world.admitted, [0, 1]);
});

test('through any outages and restarts, a fork never gets calls and sound URLs do', async () => {
  const step = fc.record({ isDown: fc.array(fc.boolean(), { minLength: 4, maxLength: 4 }), restarts: fc.boolean() });
  const fork = fc.record({
    forkHeight: fc.constantFrom(0, 478_559),
    height: fc.constantFrom(900_000, 905_000, 2_900_000),
  });
  const kinds = fc.constantFrom('ethereum' as const, 'cometbft' as const, 'bitcoin' as const);
  await fc.assert(
    fc.property(kinds, fork, fc.array(step, { maxLength: 6 }), async (kind, other, steps) => {
      const forked = { kind, ...other, isDown: true };
      const world = await start({ kind }, { kind }, { ...forked }, { ...forked });
      for (const { isDown, restarts } of steps) {
        for (const [i, node] of world.nodes.entries()) node.isDown = isDown[i]!;
        if (restarts) await world.start();
        await world.serve(15);
        assert.deepEqual(
          world.admitted,
          [0, 1].filter((i) => !isDown[i]),
        );
      }
    }),
    { numRuns: 60 },
  );
});
