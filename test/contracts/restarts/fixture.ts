import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { type ActorHandle, type ActorSystem, LONG_TIMEOUTS, QUIET, supervise } from '../actors/library.ts';
import { bystander } from './bystander.ts';
import { LIMITS } from './failures.ts';
import { type SubjectConfig, subject } from './subject.ts';

/** What a starved machine may add to a stated time. A guarantee that is broken takes ten minutes, or for ever. */
const STARVED_MS = 60_000;
const CLIENTS = 8;
const PAUSE_MS = 50;

export interface Fixture {
  readonly system: ActorSystem;
  readonly peer: ActorHandle<typeof subject>;
  /** Asserts that `cause` ends in a restart of the subject alone, for this reason and within this time. */
  assertRestart(cause: () => unknown, code: string, withinMs: number): Promise<void>;
}

export async function withSubject(config: SubjectConfig, check: (fixture: Fixture) => Promise<void>): Promise<void> {
  const crashes = new EventEmitter();
  const system = await supervise(
    [
      { protocol: bystander, module: import.meta.resolve('./bystander.ts'), ...LONG_TIMEOUTS },
      { protocol: subject, module: import.meta.resolve('./subject.ts'), config, ...LONG_TIMEOUTS, ...LIMITS },
    ],
    // The short period avoids the backoff after a second crash.
    { ...QUIET, restartPeriodMs: 1, onCrash: (crash) => void crashes.emit('crash', crash) },
  );
  const peer = system.peer(subject);
  const describe = () => peer.ask('describe', {}, { timeoutMs: STARVED_MS });

  async function assertRestart(cause: () => unknown, code: string, withinMs: number): Promise<void> {
    const { port, incarnation } = await describe();
    const clients = port === undefined ? [] : await sendTraffic(port, config.holding.includes('HTTPS'));
    try {
      const signal = AbortSignal.timeout(withinMs + STARVED_MS);
      const crashed = once(crashes, 'crash', { signal }).catch(() =>
        assert.fail('the actor was not restarted in time'),
      );
      Promise.resolve(cause()).catch(() => undefined);
      const [{ name, error }] = await crashed;
      assert.deepEqual([name, error.code], [subject.name, code], error.message);
      await peer.room(STARVED_MS);
      assert.equal((await describe()).incarnation, incarnation + 1);
      assert.deepEqual(await system.peer(bystander).ask('describe', {}, { timeoutMs: STARVED_MS }), { incarnation: 1 });
    } finally {
      for (const client of clients) client.destroy();
    }
  }

  await Promise.race([check({ system, peer, assertRestart }), system.failed]).finally(() => system.stop());
}

/** Resolves once each client has an answer. They go on asking until their sockets are destroyed. */
function sendTraffic(port: number, isSecure: boolean): Promise<Socket[]> {
  const address = { host: '127.0.0.1', port };
  const startClient = async (): Promise<Socket> => {
    const socket = isSecure ? connectSecurely({ ...address, rejectUnauthorized: false }) : connect(address);
    const ask = () => socket.write('GET / HTTP/1.1\r\nHost: subject\r\n\r\n');
    socket.on('error', () => undefined).on('data', () => setTimeout(ask, PAUSE_MS));
    ask();
    await once(socket, 'data');
    return socket;
  };
  return Promise.all(Array.from({ length: CLIENTS }, startClient));
}
