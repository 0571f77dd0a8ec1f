/** A program that uses only what the actor library of 2.0.0 had, with every default. Its actor loads this file too. */
import assert from 'node:assert/strict';
import { isMainThread } from 'node:worker_threads';
import type * as Actors from '#runtime/index.ts';
import { importLibrary } from '../import-from.ts';

/** The manual promises this many outstanding messages for each receiver. */
const MAILBOX = 1_088;
const JOBS = 20_000;

// An actor's thread gets the environment, but not the arguments.
const library = await importLibrary<typeof Actors>(process.env.CHECKOUT!, 'potoroo/actors');
const { defineActor, defineProtocol, message, request, supervise } = library;

const protocol = defineProtocol('jobs', {
  ask: { run: request<object, { position: number }>() },
  tell: { queue: message<object>() },
});

export default defineActor({
  protocol,
  start() {
    let handled = 0;
    return { ask: { run: () => ({ position: handled++ }) }, tell: { queue: () => void handled++ } };
  },
});

if (isMainThread) {
  const system = await supervise([{ protocol, module: import.meta.url }]);
  const peer = system.peer(protocol);
  const run = async (): Promise<number> => (await peer.ask('run', {})).position;
  const burst = <T>(length: number, job: (index: number) => T) =>
    Promise.all(Array.from({ length }, (_, index) => job(index)));
  try {
    assert.deepEqual(await burst(MAILBOX, run), await burst(MAILBOX, (index) => index));
    const positions = await burst(JOBS, () => peer.room().then(run));
    assert.deepEqual(positions, await burst(JOBS, (index) => MAILBOX + index));
    for (let sent = 0; sent < JOBS; sent++) {
      await peer.room();
      assert.ok(peer.tell('queue', {}), `message ${sent} was refused`);
    }
    assert.equal(await peer.room().then(run), MAILBOX + 2 * JOBS);
    assert.partialDeepStrictEqual(system.status(), [{ name: 'jobs', up: true, restarts: 0 }]);
    console.log(`${MAILBOX + JOBS} requests and ${JOBS} messages were each handled once`);
  } finally {
    await system.stop();
  }
}
