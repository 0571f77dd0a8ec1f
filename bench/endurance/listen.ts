import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { WebSocket } from 'ws';
import { LIMIT_MS } from '#test/support/command.ts';

/** Waits for `count` messages that contain `pattern`. Every third client then vanishes without closing its WebSocket. */
export async function listen(
  url: string,
  turn: number,
  { request, pattern, count }: { request?: object; pattern: string; count: number },
): Promise<void> {
  const socket = new WebSocket(url.replace('http', 'ws'));
  const signal = AbortSignal.timeout(LIMIT_MS);
  const messages = on(socket, 'message', { signal, close: ['close'] });
  try {
    await once(socket, 'open', { signal });
    if (request) socket.send(JSON.stringify(request));
    let seen = 0;
    for await (const [data] of messages) if (`${data}`.includes(pattern) && ++seen === count) return;
    assert.fail('the server closed the WebSocket');
  } finally {
    // Closing a socket that is still connecting is reported as an error.
    socket.on('error', () => undefined);
    if (turn % 3 === 0) socket.terminate();
    else socket.close();
  }
}
