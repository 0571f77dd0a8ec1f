import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineActor, type Listener, listen, type Peer } from '../actor/actor.ts';
import { toErrorRecord } from '../errors.ts';
import { defineProtocol } from '../messaging/protocol.ts';
import caller from './actors/caller.ts';
import echo from './actors/echo.ts';
import { callerProtocol, echoProtocol } from './actors/protocols.ts';
import { type HostedActor, SingleThreadHost } from './single-thread.ts';

/** The test as an actor of the host. */
async function hosted(seed = 1n): Promise<{ host: SingleThreadHost; peer: Peer<typeof callerProtocol> }> {
  let peer: Peer<typeof callerProtocol> | undefined;
  const probe = defineActor({
    protocol: defineProtocol('probe', {}),
    uses: [callerProtocol],
    listens: [],
    start(context) {
      peer = context.peer(callerProtocol);
      return { tell: {}, ask: {}, stop: () => undefined };
    },
  });
  const actors = [echo, caller, probe].map((definition) => ({ definition, config: {} }) as unknown as HostedActor);
  const host = new SingleThreadHost(actors, { seed, startMs: 1_000_000 });
  await host.start();
  return { host, peer: peer! };
}

test('the same actors run in one thread and in virtual time', async () => {
  const { host, peer } = await hosted();
  const call = peer.ask('call', { text: 'hi', amount: 7n });
  await host.advance(0);
  assert.deepEqual(await call, { text: 'hi', amount: 7n, incarnation: 1, code: '' });
  assert.equal(host.clock.now(), 1_000_000);

  const slept = peer.ask('provoke', { how: 'sleep' });
  await host.advance(60_000);
  assert.deepEqual(await slept, { code: '' });
  assert.equal(host.clock.now(), 1_060_000);
  await host.stop();
});

test('deadlines are virtual too', async () => {
  const { host, peer } = await hosted();
  const silent = peer.ask('provoke', { how: 'silent' });
  await host.advance(2_000);
  assert.deepEqual(await silent, { code: 'DEADLINE_EXCEEDED' });
  await host.stop();
});

test('a killed actor fails its pending requests and is restarted', async () => {
  const { host, peer } = await hosted();
  const pending = peer.ask('provoke', { how: 'sleep' });
  await host.advance(10);
  await host.kill('echo');
  assert.deepEqual(await pending, { code: 'ACTOR_RESTARTED' });
  await host.restart('echo');
  const call = peer.ask('call', { text: 'hi', amount: 7n });
  await host.advance(1);
  assert.equal((await call).incarnation, 2);
  await host.stop();
});

test('the error of a failed actor reaches the test', async () => {
  const { host, peer } = await hosted();
  peer.ask('provoke', { how: 'die' }).catch(() => undefined);
  await assert.rejects(host.advance(10), { code: 'ECHO_DIED' });
  await host.stop();
});

for (const [how, code] of Object.entries({ trap: 'KERNEL_TRAP', die: 'ECHO_DIED' })) {
  test(`an actor handles no further message after a fatal error: ${how}`, async () => {
    const { host, peer } = await hosted();
    peer.ask('provoke', { how }).catch(() => undefined);
    await assert.rejects(host.advance(0), (error) => toErrorRecord(error).code === code);
    const call = peer.ask('call', { text: 'hi', amount: 7n });
    await host.advance(0);
    await host.kill('echo');
    assert.equal((await call).code, 'ACTOR_RESTARTED');
    await host.stop();
  });
}

test('an event goes to the actors that handle it, not to all that listen to its emitter', async () => {
  const handled = new Map<string, () => Promise<number>>();
  const noted: string[] = [];
  let echoed: Peer<typeof echoProtocol> | undefined;
  const listener = (name: string, handlers: Listener<typeof echoProtocol>) =>
    defineActor({
      protocol: defineProtocol(name, {}),
      uses: [echoProtocol],
      listens: [echoProtocol],
      start(context) {
        echoed = context.peer(echoProtocol);
        handled.set(name, async () => {
          const { values } = await context.metrics.getSingleMetric('potoroo_actor_messages_total')!.get();
          return values.reduce((sum, { value }) => sum + value, 0);
        });
        return { tell: {}, ask: {}, on: listen(echoProtocol, handlers), stop: () => undefined };
      },
    });
  const actors = [echo, listener('keen', { noted: ({ text }) => void noted.push(text) }), listener('deaf', {})];
  const host = new SingleThreadHost(
    actors.map((definition) => ({ definition, config: {} }) as unknown as HostedActor),
    { seed: 1n },
  );
  await host.start();
  echoed!.tell('note', { text: 'hi', data: new Uint8Array() });
  await host.advance(1);
  assert.deepEqual(noted, ['hi']);
  assert.deepEqual([await handled.get('keen')!(), await handled.get('deaf')!()], [1, 0]);
  await host.stop();
});
