import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { WebSocketServer } from 'ws';
import { backendSchema } from '#actors/pocket/relay/backend/config.ts';
import { PROTOCOLS, protocolsFor } from '../core/protocols.ts';
import { DirectUrlClient } from './url-client.ts';

const STATUS = { node_info: { network: 'hub-4' }, sync_info: { latest_block_height: '7' } };

test("CometBFT's WebSocket is found with or without its path, and is closed with code 1000", async (t) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0, path: '/websocket' });
  t.after(() => server.close());
  await once(server, 'listening');
  server.on('connection', (socket) =>
    socket.on('message', () => socket.send(JSON.stringify({ id: 1, result: STATUS }))),
  );
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const path of ['', '/', '/websocket', '/websocket/', '/websocket?key=1']) {
    for (const protocols of [PROTOCOLS, protocolsFor('cometbft:hub-4')]) {
      const client = new DirectUrlClient(backendSchema.parse({ url: `http://${host}`, ws_url: `ws://${host}${path}` }));
      const closed = once(server, 'connection').then(([socket]) => once(socket, 'close'));
      assert.equal((await client.checkSocket(protocols)).chain, 'cometbft:hub-4', path);
      assert.equal((await closed)[0], 1_000);
      await client.close();
    }
  }
});
