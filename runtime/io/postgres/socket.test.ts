import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { listenOnFreePort } from '../../testing/free-port.ts';
import { openSocket } from './socket.ts';
import { parseDatabaseUrl } from './url.ts';

test('a server on another host that offers no TLS gets no login, and the error names the remedy', async (t) => {
  const server = createServer((socket) => socket.once('data', () => socket.end('N')));
  t.after(() => server.close());
  const port = await listenOnFreePort(server);
  const target = parseDatabaseUrl('postgresql://me:secret@db.example.org/chain', {});
  const endpoint = { ...target.endpoints[0]!, address: '127.0.0.1', port };
  await assert.rejects(openSocket(target, endpoint, new AbortController().signal), {
    code: 'DATABASE_REFUSED',
    message: /does not offer TLS.*sslmode=disable/,
  });
});
