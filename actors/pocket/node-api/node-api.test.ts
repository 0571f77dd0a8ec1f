import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { closeHttp, listenHttp } from '../../../runtime/http/listen.ts';
import { NodeApi } from './node-api.ts';
import { fetchSession } from './session-api.ts';

test('any malformed node response yields a clean coded error', async (t) => {
  let reply: [number, unknown] = [200, null];
  const server = createServer((_request, response) => response.writeHead(reply[0]).end(JSON.stringify(reply[1])));
  const url = await listenHttp(server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
  const api = new NodeApi({ url, address_file: '' });
  t.after(() => Promise.all([api.close(), closeHttp(server)]));
  const address = 'ab'.repeat(20);
  const cases: [number, unknown, object][] = [
    [200, [null], { code: 'NODE_ANSWER' }],
    [200, { servicers: [{ address, staked_amount: 'much' }] }, { code: 'NODE_ANSWER' }],
    [404, { code: 'constructor', message: '' }, { code: 'NODE_ANSWER' }],
    [
      404,
      { code: 'SESSION_EMPTY', message: `\u001b[2J${'x'.repeat(9_999)}` },
      { code: 'SESSION_EMPTY', message: /^ \[2Jx{496}$/ },
    ],
  ];
  for (const [status, body, expected] of cases) {
    reply = [status, body];
    await assert.rejects(fetchSession(api, address, '0021', 0n), expected);
  }
});
