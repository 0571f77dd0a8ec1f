import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { BackendSocket } from './backend-socket.ts';

test('a backend WebSocket stays open while it answers pings, and ends when the backend freezes', async (t) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const webSocket = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [[backend]] = await Promise.all([once(server, 'connection'), once(webSocket, 'open')]);
  t.after(() => {
    backend.terminate();
    server.close();
  });
  const ends: unknown[] = [];
  const listener = { onMessage: () => assert.fail(), onEnd: (end: unknown) => ends.push(end) };
  const socket = new BackendSocket(webSocket, { redact: (message) => message }, listener);
  const pass = (seconds: number): void => {
    for (let i = 0; i < seconds; i++) socket.tick();
  };
  for (let i = 0; i < 5; i++) {
    pass(10);
    await once(webSocket, 'pong');
  }
  socket.pause();
  pass(100);
  socket.resume();
  assert.equal(webSocket.readyState, WebSocket.OPEN);
  backend.pause();
  pass(31);
  await once(webSocket, 'close');
  assert.deepEqual(ends, [{ reason: 'RELAY_BACKEND_BROKEN' }]);
});
