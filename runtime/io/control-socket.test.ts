import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import * as z from 'zod';
import { CodedError, hasCode } from '../errors.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { type ControlServer, sendControlRequest, serveControlSocket } from './control-socket.ts';

const schema = z.strictObject({ say: z.string() });
const absent = (): CodedError => new CodedError('ABSENT', 'nobody listens');
const options = { timeoutMs: 30_000, absent };

const directory = temporaryDirectory();
let server: ControlServer;
let release: () => void;
before(async () => {
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  const wanted = join(directory, 'x.sock');
  // What a killed process left.
  writeFileSync(wanted, '');
  server = await serveControlSocket({
    wanted,
    schema,
    handle: async ({ say }) => {
      if (say === 'fail') throw new CodedError('REFUSED', 'not now');
      if (say === 'wait') await held;
      return say === 'nothing' ? undefined : { received: say };
    },
  });
});
after(() => {
  server.close();
});

const say = (text: string): Promise<unknown> => sendControlRequest(server.path, { say: text }, options);

async function open(): Promise<Socket> {
  const socket = connect(server.path);
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

/** Sends text and collects the answer until the other end closes. */
async function send(text: string): Promise<string> {
  const socket = await open();
  let answer = '';
  socket.on('data', (chunk) => {
    answer += chunk;
  });
  socket.write(text);
  await once(socket, 'close');
  return answer;
}

describe('a control socket', () => {
  it('is accessible only to its owner, and leaves no other files beside it', () => {
    assert.equal(statSync(server.path).mode & 0o777, 0o600);
    assert.deepEqual(readdirSync(directory), ['x.sock']);
  });

  it('answers with the result or the error', async () => {
    assert.deepEqual(await say('hello'), { received: 'hello' });
    assert.equal(await say('nothing'), null);
    await assert.rejects(say('fail'), (error) => hasCode(error, 'REFUSED') && /not now/.test(String(error)));
  });

  it('answers other clients while a slow command runs', async () => {
    const slow = say('wait');
    assert.deepEqual(await Promise.all(['a', 'b', 'c'].map(say)), [
      { received: 'a' },
      { received: 'b' },
      { received: 'c' },
    ]);
    release();
    assert.deepEqual(await slow, { received: 'wait' });
  });

  it('survives any input', async () => {
    for (const nonsense of ['\n', 'x\n', '{}\n', '[]\n', '{"say":1}\n', '{"say":"a","more":1}\n', '\u0000\n']) {
      assert.match(await send(nonsense), /^\{"ok":false,"code":"ORDER_MALFORMED"/, JSON.stringify(nonsense));
    }
    assert.match(await send('x'.repeat(200_000)), /ORDER_MALFORMED/);
    // Gone before the order, in the middle of it, and before the answer.
    for (const part of ['', '{"say"', '{"say":"hello"}\n']) (await open()).end(part).destroy();
    assert.deepEqual(await say('hello'), { received: 'hello' });
  });

  it('closes an idle connection', async () => {
    assert.match(await send(''), /"ORDER_TIMEOUT"/);
  });

  it('rejects clients above its limit, and accepts them again later', async () => {
    const silent = await Promise.all(Array.from({ length: 40 }, open));
    await assert.rejects(say('hello'), { code: 'ORDER_UNANSWERED' });
    for (const socket of silent) socket.destroy();
    for (let tries = 0; ; tries++) {
      const answer = await say('hello').catch((error: unknown) => error);
      if (!hasCode(answer, 'ORDER_UNANSWERED') || tries === 1_000) {
        assert.deepEqual(answer, { received: 'hello' });
        break;
      }
    }
  });
});

describe('the path of a control socket', () => {
  const directory = temporaryDirectory();
  const echo = (wanted: string) => serveControlSocket({ wanted, schema, handle: async (order) => order });

  it('falls back to a stable alternative when it is too long, which is removed afterwards', async () => {
    const deep = join(directory, 'd'.repeat(90));
    mkdirSync(deep);
    const first = await echo(join(deep, 'x.sock'));
    assert.notEqual(dirname(first.path), deep);
    assert.equal(statSync(dirname(first.path)).mode & 0o777, 0o700);
    // As after a kill: nobody removed the first.
    const second = await echo(join(deep, 'x.sock'));
    assert.equal(second.path, first.path);
    assert.deepEqual(await sendControlRequest(second.path, { say: 'a' }, options), { say: 'a' });
    first.close();
    second.close();
    assert.equal(existsSync(dirname(first.path)), false);
  });

  it('fails with the error that the caller chose when no socket is there', async () => {
    const one = await echo(join(directory, 'y.sock'));
    one.close();
    await assert.rejects(sendControlRequest(one.path, { say: 'a' }, options), { code: 'ABSENT' });
    await assert.rejects(echo(join(directory, 'none', 'x.sock')), { code: 'ENOENT' });
  });
});
