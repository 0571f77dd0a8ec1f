import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { afterEach, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { RpcConfig } from './config.ts';
import { healthyPeers, startNode, type TestNode } from './testing/node.ts';

/** The web page that the build made, as browsers get it. */

const running: TestNode[] = [];
afterEach(async () => {
  for (const node of running.splice(0)) await node.behaviour.stop();
});

async function start(config: Partial<RpcConfig> = {}): Promise<TestNode> {
  const node = await startNode(healthyPeers(), config);
  running.push(node);
  return node;
}

interface PlainAnswer {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** The bytes as they are sent, and a path as it is written: fetch would change both. */
async function plainGet(url: string, path: string, encoding: string): Promise<PlainAnswer> {
  const { hostname, port } = new URL(url);
  const asked = request({ hostname, port, path, headers: { 'accept-encoding': encoding } }).end();
  const [response] = (await once(asked, 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: Buffer.concat(await response.toArray()) };
}

test('the page and all its assets are served, and total less than 150 KB', async () => {
  const node = await start();
  const page = await node.get('/');
  assert.equal(page.status, 200);
  assert.match(page.headers.get('content-type') ?? '', /^text\/html/);
  const policy = page.headers.get('content-security-policy') ?? '';
  assert.match(policy, /^default-src 'none'; script-src 'self' 'wasm-unsafe-eval';/);
  assert.doesNotMatch(policy, /unsafe-inline|'unsafe-eval'|http|\*/);
  const assets = [...page.text.matchAll(/(?:href|src)="([^"]+)"/g)].map(([, path]) => `/${path}`);
  assert.equal(assets.length, 3);
  let total = 0;
  for (const path of ['/', ...assets]) {
    const plain = await plainGet(node.url, path, 'identity');
    assert.equal(plain.status, 200, path);
    assert.match(plain.headers['cache-control']!, path === '/' ? /no-cache/ : /immutable/);
    const { body, headers } = await plainGet(node.url, path, 'gzip, deflate, br');
    assert.equal(headers['content-encoding'], 'gzip');
    assert.deepEqual(gunzipSync(body), plain.body);
    total += body.length;
  }
  assert.ok(total < 150_000, `${total} bytes`);
});

test('no other file can be requested', async () => {
  const node = await start();
  for (const name of [
    '..%2f..%2fpackage.json',
    '%2e%2e%2fthreads%2frpc.js',
    '../threads/rpc.js',
    'LICENSES.txt',
    'none.js',
    '.js',
    'a%00.js',
  ]) {
    const { status, body } = await plainGet(node.url, `/assets/${name}`, 'gzip');
    assert.equal(status, 404, name);
    assert.equal(JSON.parse(String(body)).code, 'ROUTE_NOT_FOUND');
  }
});

test('a node can run without the page', async () => {
  const node = await start({ page: false });
  const { status, body } = await node.get('/');
  assert.deepEqual([status, body.code], [404, 'ROUTE_NOT_FOUND']);
  assert.equal((await node.get('/v1/version')).status, 200);
});
