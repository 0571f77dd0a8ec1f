// @built: it serves the page
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { ALL_ROUTES } from './testing/check-response.ts';
import { healthyPeers, nodesOfEachTest, refused } from './testing/node.ts';

/** The web page that the build made, as browsers get it. */

const start = nodesOfEachTest();

/** The bytes as they are sent, and a path as it is written: fetch would change both. */
async function plainGet(url: string, path: string, encoding: string) {
  const { hostname, port } = new URL(url);
  const sent = request({ hostname, port, path, headers: { 'accept-encoding': encoding } }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: Buffer.concat(await response.toArray()) };
}

test('the page and all its assets are served, and total less than 150 KB', async () => {
  const node = await start(healthyPeers());
  const page = await node.get('/');
  assert.equal(page.status, 200);
  assert.match(page.headers.get('content-type') ?? '', /^text\/html/);
  const policy = page.headers.get('content-security-policy') ?? '';
  assert.match(policy, /^default-src 'none'; script-src 'self' 'wasm-unsafe-eval';/);
  assert.doesNotMatch(policy, /unsafe-inline|'unsafe-eval'|http|\*/);
  const assets = [...page.text.matchAll(/(?:href|src)="([^"]+)"/g)].map(([, path]) => `/${path}`);
  assert.equal(assets.length, 3);
  assert.equal(page.headers.get('cache-control'), 'no-cache');
  const [logo, ...built] = assets;
  let total = page.text.length + (await plainGet(node.url, logo!, 'gzip')).body.length;
  for (const path of built) {
    const plain = await plainGet(node.url, path, 'identity');
    assert.equal(plain.status, 200, path);
    assert.match(plain.headers['cache-control']!, /immutable/);
    const { body, headers } = await plainGet(node.url, path, 'gzip, deflate, br');
    assert.equal(headers['content-encoding'], 'gzip');
    assert.deepEqual(gunzipSync(body), plain.body);
    total += body.length;
  }
  assert.ok(total < 150_000, `${total} bytes`);
});

test("the page has the token's name, or the configured one as text", async () => {
  assert.match((await (await start(healthyPeers())).get('/')).text, /<title>POKT<\/title>/);
  const name = `</title><script>"$&' CHAIN_LOGO`;
  const links = [{ name: '"><b>', url: 'https://forum.example/?a="&b' }];
  const node = await start(healthyPeers(), { chain: { name, links } });
  const { text } = await node.get('/');
  assert.deepEqual(text.match(/<\/title>|<script|<b>/g), ['</title>', '<script']);
  const [, content] = /<meta name="chain" content="([^"]+)"/.exec(text)!;
  const { logo, ...rest } = JSON.parse(content!.replaceAll(/&#(\d+);/g, (_, code) => String.fromCharCode(code)));
  assert.deepEqual(rest, { name, links });
  const image = await plainGet(node.url, `/${logo}`, 'identity');
  assert.equal(image.headers['content-type'], 'image/svg+xml');
  assert.match(String(image.body), />t<\/text><\/svg>$/);
});

test('no other file can be requested', async () => {
  const node = await start(healthyPeers());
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
  const node = await start(healthyPeers(), { page: false });
  refused(await node.get('/'), 404, 'ROUTE_NOT_FOUND');
  assert.equal((await node.get('/v1/version')).status, 200);
});

test('with rpc.diagnostics off, a node serves the page but none of its diagnostics', async () => {
  const node = await start(healthyPeers(), { diagnostics: false });
  assert.equal((await node.get('/')).status, 200);
  assert.equal((await node.get('/v1/health')).body.diagnostics, false);
  const paths = [...ALL_ROUTES.keys()].filter((path) => path.startsWith('/v1/node/'));
  assert.ok(paths.length >= 6);
  for (const path of paths) refused(await node.get(path), 404, 'ROUTE_NOT_FOUND');
  for (const events of ['node', 'block,actor'])
    refused(await node.get(`/v1/subscribe?events=${events}`), 400, 'INVALID_REQUEST');
});
