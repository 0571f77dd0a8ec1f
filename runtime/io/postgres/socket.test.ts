import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { openSocket } from './socket.ts';
import { parseDatabaseUrl } from './url.ts';

test('a server on another host that offers no TLS gets no login, and the error names the remedy', async (t) => {
  const server = createServer((socket) => socket.once('data', () => socket.end('N'))).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const target = parseDatabaseUrl('postgresql://me:secret@db.example.org/chain', {});
  const endpoint = { ...target.endpoints[0]!, address: '127.0.0.1', port: (server.address() as AddressInfo).port };
  await assert.rejects(openSocket(target, endpoint, new AbortController().signal), {
    code: 'DATABASE_REFUSED',
    message: /does not offer TLS.*sslmode=disable/,
  });
});
