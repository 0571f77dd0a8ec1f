/** Programs under a debugger. The test sends what an editor sends to `node --inspect`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import { BUILT } from '../built.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';

/** Longer than each limit of the program. */
const PAUSE_MS = 3_000;
/** Shorter than a stall, and longer than the interval at which `handlerTimeoutMs` is checked. */
const STEP_MS = 120;
const STEPS = 15;

const PROGRAM = `import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { defineActor, defineProtocol, request, supervise } from '${new URL('threads/actors.js', BUILT)}';
const place = process.env.PLACE;
const at = (name) => { if (name === place) debugger; };
const protocol = defineProtocol('counter', { ask: { add: request('normal', 120_000) } });
if (!isMainThread) at('the top level');
export default defineActor({ protocol, start() {
  at('start');
  return {
    ready: () => at('ready'),
    stop() { at('stop'); console.log('stopped'); },
    ask: { async add() {
      at('a handler');
      at('an instance');
      at('a handler during a stop');
      for (let step = 0; place === 'many steps' && step <= ${STEPS}; step++) { await setTimeout(1); debugger; }
      while (place === 'a loop');
      if (place === 'a wait') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      await setTimeout(10);
      return { count: 1 };
    } },
  };
} });
if (isMainThread) {
  await once(process.stdin.resume(), 'end');
  const limits = { stallMs: 1_000, startTimeoutMs: 2_000, shutdownMs: 2_000, handlerTimeoutMs: 1_000 };
  const child = { protocol, module: import.meta.url, ...limits, ...(place === 'an instance' && { pool: { size: 1 } }) };
  const system = await supervise([child], { logLevel: 'silent', onCrash: ({ error }) => console.log(error.code) });
  const reply = system.peer(protocol).ask('add', {});
  await setTimeout(1);
  at('the main thread');
  if (place === 'a handler during a stop') void system.stop();
  await reply.then(({ count }) => console.log(count), () => undefined);
  await system.stop();
}`;

/** Enables the debugger of every thread, and resumes each pause. Resolves with a function that counts them. */
async function attach(url: string): Promise<() => number> {
  const socket = new WebSocket(url);
  let [id, pauses] = [0, 0];
  const messageOf = (method: string, params?: object): string => JSON.stringify({ id: ++id, method, params });
  const send = (method: string, sessionId?: string): void => {
    const message = messageOf(method);
    socket.send(sessionId ? messageOf('NodeWorker.sendMessageToWorker', { sessionId, message }) : message);
  };
  const receive = (json: string, sessionId?: string): void => {
    const { method, params } = JSON.parse(json);
    if (method === 'NodeWorker.receivedMessageFromWorker') receive(params.message, params.sessionId);
    if (params?.reason === 'Break on start') send('Debugger.resume', sessionId);
    else if (method === 'Debugger.paused')
      setTimeout(send, pauses++ === 0 ? PAUSE_MS : STEP_MS, 'Debugger.resume', sessionId);
    if (method === 'NodeRuntime.waitingForDisconnect') socket.close();
    if (method !== 'NodeWorker.attachedToWorker') return;
    send('Debugger.enable', params.sessionId);
    send('Runtime.runIfWaitingForDebugger', params.sessionId);
  };
  await once(socket, 'open');
  send('Debugger.enable');
  socket.send(messageOf('NodeRuntime.notifyWhenWaitingForDisconnect', { enabled: true }));
  socket.send(messageOf('NodeWorker.enable', { waitForDebuggerOnStart: true }));
  await new Promise<void>((resolve) => {
    const lastId = id;
    socket.onmessage = ({ data }) => (JSON.parse(data).id === lastId ? resolve() : receive(data));
  });
  return () => pauses;
}

async function debug(t: TestContext, place: string): Promise<{ lines: string[]; pauses: number }> {
  const file = join(temporaryDirectory(), 'program.mjs');
  writeFileSync(file, PROGRAM);
  const program = spawn(process.execPath, ['--inspect=127.0.0.1:0', file], { env: { PLACE: place } });
  t.after(() => program.kill('SIGKILL'));
  const [greeting] = await once(createInterface(program.stderr), 'line');
  const countPauses = await attach(/ws:\S+/.exec(greeting)![0]);
  program.stdin.end();
  return { lines: (await text(program.stdout)).trim().split('\n'), pauses: countPauses() };
}

describe('under a debugger', { concurrency: true }, () => {
  const places = [
    'the top level',
    'start',
    'ready',
    'a handler',
    'an instance',
    'a handler during a stop',
    'many steps',
    'stop',
    'the main thread',
  ];
  for (const place of places) {
    test(`an actor goes on after a pause in ${place}`, async (t) => {
      const pauses = place === 'many steps' ? STEPS + 1 : 1;
      const outcome = await debug(t, place);
      // During a stop, the caller and the actor print at the same time.
      assert.deepEqual([outcome.lines.toSorted(), outcome.pauses], [['1', 'stopped'], pauses]);
    });
  }

  for (const place of ['a loop', 'a wait']) {
    test(`${place} without end is a stall`, async (t) => {
      const { lines, pauses } = await debug(t, place);
      assert.deepEqual([lines[0], pauses], ['ACTOR_STALLED', 0]);
    });
  }
});
