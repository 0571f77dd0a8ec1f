import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import * as z from 'zod';
import { closeHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { defineRoute } from '../routes/route.ts';
import { Connection } from './connection.ts';
import { followCursor, readAllPages } from './paging.ts';
import { atHeight, type Scripted, scriptedTransport } from './testing/scripted-transport.ts';

const ABOUT = { tag: 'query', summary: '' };
const URLS = ['http://a.invalid', 'http://b.invalid', 'http://c.invalid'];
const failure = (code: string, status: number, headers = {}): Scripted => ({
  status,
  headers,
  json: { code, message: '' },
});

/** A load balancer that gives these responses in turn, and then repeats the last one. */
function balancer(responses: Scripted[], options = {}): Connection {
  const transport = scriptedTransport(() => (responses.length > 1 ? responses.shift() : responses[0]));
  return new Connection(URLS[0]!, { ...options, transport });
}

/** One node for each URL. */
function pool(nodes: Scripted[], options = {}): Connection {
  const transport = scriptedTransport(({ url }) => nodes[URLS.indexOf(url.origin)]);
  return new Connection(URLS.slice(0, nodes.length), { ...options, transport });
}

describe('a request', () => {
  it('is repeated after a closed connection, a timeout, and each status of an overloaded node or proxy', async () => {
    const statuses = [429, 502, 503, 504].map((status) => ({ status, parts: ['<html>'] }));
    for (const first of [undefined, { hangs: true, parts: ['{'] }, failure('RPC_BUSY', 503), ...statuses])
      assert.equal(await balancer([first, atHeight(7)], { timeoutMs: 50 }).height(), 7n);
  });

  it('is not repeated after a refusal, beyond its limit, or against a long Retry-After', async () => {
    await assert.rejects(balancer([failure('INVALID_REQUEST', 400), atHeight(7)]).height(), {
      code: 'INVALID_REQUEST',
    });
    await assert.rejects(balancer([undefined, undefined, atHeight(7)], { retries: 1 }).height(), {
      code: 'NODE_UNREACHABLE',
    });
    for (const wait of ['3600', new Date(Date.now() + 3_600_000).toUTCString()]) {
      const busy = failure('RPC_BUSY', 503, { 'retry-after': wait });
      await assert.rejects(balancer([busy, atHeight(7)]).height(), { code: 'RPC_BUSY' });
    }
  });

  it("names the wait that a proxy's Retry-After asks for", async () => {
    const limited = (headers: Record<string, string>) =>
      balancer([{ status: 429, headers, parts: ['Slow down'] }], { retries: 0 }).height();
    await assert.rejects(limited({ 'retry-after': '60' }), {
      message: /429 and asks to wait 60 s before a retry: Slow/,
    });
    await assert.rejects(limited({ 'retry-after': 'soon' }), { message: /status 429: Slow down/ });
  });

  it('waits for Retry-After, unless it is aborted', async () => {
    const node = balancer([failure('RPC_BUSY', 503, { 'retry-after': '9' }), atHeight(7)]);
    await assert.rejects(node.height({ signal: AbortSignal.timeout(50) }), { code: 'ABORTED' });
  });

  it('fills the path and the query of a route, and sends a bigint as a number', async () => {
    const echo = new Connection('http://a.invalid/rpc/', {
      transport: scriptedTransport(({ url, body }) => ({ json: [url.pathname + url.search, body] })),
    });
    const parts = {
      ...ABOUT,
      request: z.object({ name: z.string(), from: z.int().optional() }),
      response: z.unknown(),
    };
    const get = defineRoute({ operationId: 'test', ...parts, method: 'GET', path: '/x/:name' });
    assert.deepEqual(await echo.call(get, { name: 'a/b', from: 5n }), ['/rpc/x/a%2Fb?from=5', null]);
    const post = defineRoute({ operationId: 'test', ...parts, method: 'POST', path: '/x' });
    assert.deepEqual(await echo.call(post, { name: '', from: 5n }), ['/rpc/x', { name: '', from: 5 }]);
  });
});

describe('behind one URL', () => {
  it('a node that is behind or on another network is passed over', async () => {
    const node = balancer([atHeight(9), atHeight(2), atHeight(500, 'other'), atHeight(10)]);
    assert.deepEqual([await node.height(), await node.height()], [9n, 10n]);
  });

  it('a new client passes over a node that says that it is syncing, unless there is no other', async () => {
    const syncing = { json: { height: 2 }, headers: { 'potoroo-syncing': 'true' } };
    assert.equal(await balancer([syncing, atHeight(9)]).height(), 9n);
    assert.equal(await balancer([syncing]).height(), 2n);
  });

  it('a chain that was rolled back or replaced is followed, but never another than the configured network', async () => {
    const node = balancer([atHeight(9), atHeight(2, 'new')], { retries: 1 });
    assert.deepEqual([await node.height(), await node.height()], [9n, 2n]);
    const bound = balancer([atHeight(9, 'other')], { networkId: 'test', retries: 0 });
    await assert.rejects(bound.height(), { code: 'NODE_WRONG_NETWORK' });
  });

  it('a connection that stays on a bad node is replaced', async (t) => {
    const sockets: unknown[] = [];
    const server = createServer(({ socket }, response) => {
      if (!sockets.includes(socket)) sockets.push(socket);
      const isBad = sockets.indexOf(socket) < 2;
      response.writeHead(200, { 'potoroo-network': isBad ? 'other' : 'test' }).end('{"height":7}');
    });
    const url = await listenHttp(server, { host: '127.0.0.1', port: 0, section: '', address_file: '' });
    t.after(() => closeHttp(server));
    assert.equal(await new Connection(url, { networkId: 'test' }).height(), 7n);
  });
});

describe('of several URLs', () => {
  it('the first request already avoids one that is down, behind or on another network', async () => {
    for (const bad of [undefined, atHeight(1), { json: { height: 1 } }, atHeight(900, 'other'), { parts: ['<html>'] }])
      assert.equal(await pool([bad, atHeight(50)], { networkId: 'test' }).height(), 50n);
  });

  it('another takes over when one fails or has pruned the height, but not one of another network', async () => {
    const nodes: Scripted[] = [atHeight(50), atHeight(900, 'other'), atHeight(50)];
    const node = pool(nodes, { retries: 0 });
    assert.equal(await node.height(), 50n);
    nodes[2] = atHeight(51);
    for (const broken of [failure('HEIGHT_PRUNED', 410), undefined]) {
      nodes[0] = broken;
      assert.equal(await node.height(), 51n);
    }
    nodes[2] = undefined;
    await assert.rejects(node.height(), { code: /NODE_(UNREACHABLE|WRONG_NETWORK)/ });
  });

  it('a function gives the current ones', async () => {
    let url = URLS[0]!;
    const transport = scriptedTransport((request) => atHeight(URLS.indexOf(request.url.origin)));
    const node = new Connection(() => url, { transport });
    assert.equal(await node.height(), 0n);
    url = URLS[1]!;
    assert.equal(await node.height(), 1n);
  });
});

it("a URL's login and query are sent, and never shown", async () => {
  const url = 'http://secret-user:secret%40word@a.invalid/rpc?key=secret%2Fkey';
  const login = `Basic ${btoa('secret-user:secret@word')}`;
  const echo = scriptedTransport((request) => ({ json: [request.url.href, request.headers.authorization] }));
  const sent = await new Connection(url, { transport: echo }).getJson('/x?from=1');
  assert.deepEqual(sent, ['http://a.invalid/rpc/x?from=1&key=secret%2Fkey', login]);
  for (const transport of [
    scriptedTransport((request) => ({ status: 401, parts: [`${request.url} secret/key ${login}`] })),
    scriptedTransport(() => ({ hangs: true, parts: [] })),
    scriptedTransport(({ url: sentTo }) => assert.fail(`cannot fetch ${sentTo}`)),
  ]) {
    const node = new Connection(url, { transport, retries: 0, timeoutMs: 20 });
    const error = await node.height().catch((thrown) => thrown);
    const shown = inspect([node, node.url, error], { depth: null, showHidden: true, getters: true });
    assert.ok(!shown.includes('secret') && !shown.includes(login), shown);
  }
  assert.throws(
    () => new Connection('secret@host'),
    (error) => !inspect(error).includes('secret'),
  );
});

it("hiding a URL's query does not damage the node's error", async () => {
  const searched = { from: 1, to: 12_345 };
  const transport = scriptedTransport(() => ({ status: 404, json: { code: 'TX_NOT_FOUND', message: '', searched } }));
  const error = await new Connection('http://a.invalid?key=1234', { transport }).height().catch((thrown) => thrown);
  assert.deepEqual([error.code, error.data.searched], ['TX_NOT_FOUND', searched]);
});

describe('paging', () => {
  const list = defineRoute({
    operationId: 'test',
    ...ABOUT,
    method: 'POST',
    path: '/list',
    request: z.object({ height: z.int().optional(), cursor: z.string().optional() }),
    response: z.object({ items: z.array(z.string()), total_pages: z.int(), next_cursor: z.string().optional() }),
  });

  it('reads all pages at one height', async () => {
    const transport = scriptedTransport(({ body }) =>
      body === null ? atHeight(7) : { json: { items: [`${body.height}/${body.page}`], total_pages: 2 } },
    );
    const node = new Connection(URLS[0]!, { transport });
    assert.deepEqual(await readAllPages(node, list, {}, ({ items }) => items), ['7/1', '7/2']);
  });

  it('never continues a history on a node that has not reached its cursor', async () => {
    const node = balancer([{ ...atHeight(5), json: { items: ['old'], total_pages: 1 } }], { retries: 0 });
    await assert.rejects(followCursor(node, list, { cursor: '9-0' }, ({ items }) => items).next(), {
      code: 'NODE_BEHIND',
    });
  });
});
