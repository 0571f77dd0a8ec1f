import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { filterRequestHeaders, filterResponseHeaders, findRequestProblem } from './http-policy.ts';

const isAllowed = (path: string, method = 'GET'): boolean => findRequestProblem({ method, path }) === null;
const headersOf = (names: string[], value = 'x') => names.map((name) => ({ name, value }));

test('dot segments are rejected in every spelling', () => {
  const paths = [
    ...['/..', '/.', '/../a', '/a/./b', '/a/..?b', '/..\\a', '/a\\..\\b', '/.../a', '/..;/a', '/..;x=1/a', '/a#/../b'],
    ...['/%2e%2e/a', '/.%2E/a', '/..%2fa', '/a%2f..%2fb', '/..%5ca', '/%252e%252e/a', '/%25252e%25252e%25252fa'],
    ...['/%%32%65%%32%65/a', '/%u002e%u002e/a', '/%c0%ae%c0%ae/a', '/..%c0%afa', '/%e0%80%ae%e0%80%ae/a'],
    ...['/%ef%bc%8e%ef%bc%8e/a', '/..%00a', '/..%20/a', '/.%09./a', '/..%3b/a', '/..%3fa', '/a%3f/../b', '/%zz/%2e%2e'],
    `/%${'25'.repeat(20)}2e`,
  ];
  assert.deepEqual(
    paths.filter((path) => isAllowed(path)),
    [],
  );
});

test('ordinary paths are allowed', () => {
  const paths = [
    ...['/', '/v1/query/height', '/a.b/c..d', '/.well-known/x', '/..a', '/a../b', '/?next=/../a', '/a//b', '/a;b=1'],
    ...['/denoms/ibc%2F27394', '/100%', '/100%25', '/a%20b', '/%E2%82%AC', '/%ff'],
  ];
  assert.deepEqual(
    paths.filter((path) => !isAllowed(path)),
    [],
  );
});

test('no allowed path leaves its prefix, however often a server decodes it', async () => {
  const piece = fc.constantFrom(
    '/',
    '\\',
    '.',
    '..',
    '%2e',
    '%2F',
    '%5c',
    '%25',
    '%',
    '2e',
    '%09',
    '%20',
    '%3f',
    '?',
    'a',
  );
  const property = fc.property(fc.array(piece, { maxLength: 8 }), (pieces) => {
    const path = `/${pieces.join('')}`;
    if (!isAllowed(path)) return;
    let text = `/public/rpc${path.split('?')[0]}`;
    for (let round = 0; round < 4; round++) {
      assert.match(new URL(text, 'http://backend').pathname, /^\/public\/rpc\//);
      text = text.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
    }
  });
  await fc.assert(property, { numRuns: 5_000 });
});

test('only the listed methods are allowed', () => {
  const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
  const others = ['CONNECT', 'TRACE', 'TRACK', 'PRI', 'MOVE', 'PURGE'];
  assert.deepEqual(
    [...methods, ...others].filter((method) => isAllowed('/', method)),
    methods,
  );
});

test('request headers cannot override the method, the path or the host', () => {
  const blocked = headersOf([
    ...['X-HTTP-Method-Override', 'x_http_method_override', 'X-Original-URL', 'X-Rewrite-URL', 'X-Forwarded-Host'],
    ...['Forwarded', 'Host', 'Upgrade', 'Proxy', 'Transfer-Encoding', 'X-Hop'],
  ]);
  const kept = headersOf(['content-type', 'x-cosmos-block-height']);
  assert.deepEqual(filterRequestHeaders([...blocked, ...headersOf(['Connection'], 'close, x-hop'), ...kept]), kept);
});

test('response headers cannot frame the response or configure the origin', () => {
  const blocked = headersOf([
    'Content-Length',
    'Transfer-Encoding',
    'Trailer',
    'Set-Cookie',
    'Alt-Svc',
    'X-Accel-Redirect',
  ]);
  const kept = headersOf(['content-type', 'etag', 'access-control-allow-origin']);
  assert.deepEqual(filterResponseHeaders([...blocked, ...kept]), kept);
});
