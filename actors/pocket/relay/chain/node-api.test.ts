import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { getHeight } from '#api/routes/height.ts';
import { getSession } from '#api/routes/relays/relays.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { closeHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { StandInNode } from '#test/support/relays/relay-node.ts';
import { nodeUrlSchema } from './config.ts';
import { NodeApi } from './node-api.ts';
import { fetchSession } from './session-api.ts';

test('any malformed node response yields a clean coded error', async (t) => {
  let reply: [number, unknown] = [200, null];
  const server = createServer((_request, response) => response.writeHead(reply[0]).end(JSON.stringify(reply[1])));
  const url = await listenHttp(server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
  const api = new NodeApi({ url, address_file: '' });
  const node = await StandInNode.start();
  t.after(() => Promise.all([api.close(), closeHttp(server), node.stop()]));
  const address = toHex(node.application.address);
  const request = { method: 'POST', body: JSON.stringify({ app_address: address, chain: '0021', session_height: 0 }) };
  const session = JSON.parse(await (await fetch(node.url + getSession.path, request)).text());
  const cases: [number, unknown, object][] = [
    [200, [null], { code: 'NODE_ANSWER' }],
    [200, { ...session, application: { ...session.application, staked_amount: 'much' } }, { code: 'NODE_ANSWER' }],
    [200, { ...session, session_id: 'ab' }, { code: 'NODE_ANSWER' }],
    [200, 'x'.repeat(2 ** 24), { code: 'HTTP_TOO_LARGE' }],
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

test('the next URL takes over, and a login and a query are sent but never shown', async (t) => {
  const received: unknown[] = [];
  let isServing = true;
  const server = createServer(({ url, headers }, response) => {
    received.push([url, headers.authorization]);
    if (url!.startsWith('/second') && isServing) response.end('{"height":7}');
    else response.writeHead(403).end(`no access to ${url}`);
  });
  const origin = await listenHttp(server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
  const urls = ['first', 'second'].map((path) => `${origin.replace('//', '//user:hunter2@')}/${path}?key=opensesame`);
  const api = new NodeApi({ url: nodeUrlSchema('').parse(urls), address_file: '' });
  t.after(() => Promise.all([api.close(), closeHttp(server)]));
  assert.deepEqual(await api.call(getHeight), { height: 7 });
  assert.deepEqual(received.at(-1), ['/second/v1/query/height?key=opensesame', `Basic ${btoa('user:hunter2')}`]);
  isServing = false;
  const error = await api.call(getHeight).catch(toErrorRecord);
  assert.match(JSON.stringify(error), /NODE_ANSWER.*no access/);
  assert.doesNotMatch(JSON.stringify(error), /hunter2|opensesame/);
  for (const invalid of ['localhost:1', [''], [origin, 1]]) assert.ok(!nodeUrlSchema('').safeParse(invalid).success);
});
