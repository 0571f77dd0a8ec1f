/**
 * A program that adds and removes a child many times, beside one that stays. It prints what both threads hold, after
 * a warm-up and at the end. Run it as `node --expose-gc churn-process.js inline|threads ROUNDS`.
 */
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import {
  defineActor,
  defineProtocol,
  LONG_TIMEOUTS,
  listen,
  message,
  request,
  supervise,
  TIMEOUT_MS,
} from './library.ts';

export interface Holdings {
  readonly descriptors: number;
  readonly mainBytes: number;
  readonly peerBytes: number;
  readonly residentBytes: number;
}

const resident = defineProtocol('resident', {
  ask: { ping: request('normal', TIMEOUT_MS), measure: request<object, { bytes: number }>('normal', TIMEOUT_MS) },
  emit: { pinged: message() },
});
const visitor = defineProtocol('visitor', { ask: { visit: request('normal', TIMEOUT_MS) }, emit: { left: message() } });

async function liveBytes(): Promise<number> {
  for (const _ of [1, 2, 3]) await sleep(10).then(() => globalThis.gc!());
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const ACTORS = {
  resident: defineActor({
    protocol: resident,
    start: ({ emit }) => ({
      ask: { ping: () => ({ isHeard: emit('pinged', {}) }), measure: async () => ({ bytes: await liveBytes() }) },
    }),
  }),
  visitor: defineActor({
    protocol: visitor,
    uses: [resident],
    listens: [resident],
    start: ({ peer, emit }) => ({ ask: { visit: () => peer(resident).ask('ping', {}) }, stop: () => emit('left', {}) }),
  }),
};

export default ACTORS[new URL(import.meta.url).search === '?visitor' ? 'visitor' : 'resident'];

if (isMainThread) {
  const system = await supervise([{ protocol: resident, module: import.meta.url, ...LONG_TIMEOUTS }]);
  const source = process.argv[2] === 'inline' ? { actor: ACTORS.visitor } : { module: `${import.meta.url}?visitor` };
  const child = { protocol: visitor, ...source, ...LONG_TIMEOUTS };
  const on = listen(visitor, { left: () => undefined });
  let visits = 0;
  const churn = async (rounds: number): Promise<Holdings> => {
    for (const end = visits + rounds; visits < end; visits++) {
      // Every tenth is a pool, and every other one has a name that was used before.
      const name = `visitor-${visits % 2 === 0 ? visits : 'again'}`;
      const peer = await system.addActor(visits % 10 === 0 ? { ...child, pool: { size: 1 } } : child, { name, on });
      await peer.ask('visit', {}, { signal: new AbortController().signal });
      await system.removeActor(name);
    }
    const peerBytes = (await system.peer(resident).ask('measure', {})).bytes;
    const mainBytes = await liveBytes();
    return {
      descriptors: readdirSync('/dev/fd').length,
      mainBytes,
      peerBytes,
      residentBytes: process.memoryUsage.rss(),
    };
  };
  const rounds = Number(process.argv[3]);
  console.log(JSON.stringify([await churn(rounds / 2), await churn(rounds)]));
  await system.stop();
}
