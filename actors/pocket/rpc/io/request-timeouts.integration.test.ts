import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { broadcastTxSync } from '#api/routes/transactions/broadcast.ts';
import { healthyPeers, nodesOfEachTest } from '../testing/node.ts';

const TIMEOUT_MS = 2_000;
const BODY = '{"raw_hex_bytes":"ab"}';
const REQUEST = `POST ${broadcastTxSync.path} HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-type: application/json\r\ncontent-length: ${BODY.length}\r\n\r\n${BODY}`;

const startNode = nodesOfEachTest();

test('a request that arrives while the node is paused is served, and one that stays incomplete is not', async () => {
  const node = await startNode(healthyPeers(), { request_timeout_ms: TIMEOUT_MS });
  await node.get('/v1/version');
  const cuts = [[0], [20], [-5], [20, 30], [20, -1], [-5, -1]];
  const clients = cuts.map(([cut, end]) => {
    const socket = connect({ port: Number(new URL(node.url).port), host: '127.0.0.1', noDelay: true });
    socket.write(REQUEST.slice(0, cut));
    return { socket, rest: REQUEST.slice(cut, end) };
  });
  // Connections are accepted in order, so the node has them all once it has served a later one.
  const later = connect(Number(new URL(node.url).port), '127.0.0.1');
  later.write(REQUEST);
  await text(later);
  await turn();
  for (const { socket, rest } of clients) socket.write(rest);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TIMEOUT_MS + 100);
  const statuses = await Promise.all(clients.map(async ({ socket }) => (await text(socket)).split(' ')[1]));
  assert.deepEqual(statuses, ['200', '200', '200', '408', '408', '408']);
});
