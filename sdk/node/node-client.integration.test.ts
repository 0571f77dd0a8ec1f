import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import { createCertificate } from '#test/support/certificate.ts';
import { BIN, outputOf } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { NodeClient } from './node-client.ts';

/** Closes the server after the test, and returns its URL. */
function serve(t: TestContext, server: http.Server): Promise<string> {
  t.after(() => server.close().closeAllConnections());
  return listenLocally(server);
}

function connect(t: TestContext, url: string, options = {}): NodeClient {
  const client = new NodeClient(url, options);
  t.after(() => client.close());
  return client;
}

test('a node behind a TLS proxy is rejected until its certificate is trusted', async (t) => {
  const { certFile, keyFile } = createCertificate();
  const server = https.createServer(
    { key: readFileSync(keyFile), cert: readFileSync(certFile) },
    ({ url }, response) => {
      response.end(url === '/node/v1/query/height' ? '{"height":7}' : '{}');
    },
  );
  const url = `${(await serve(t, server)).replace('http:', 'https:')}/node/`;
  await assert.rejects(connect(t, url).get('/v1/query/height'), { code: 'NODE_UNREACHABLE', message: /certificate/ });
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: certFile };
  assert.match(await outputOf([process.execPath, BIN, 'query', 'height', '--node', url], { env }), /^height +7\n$/);
});

test('the client closes an idle connection, so that no request races with the server', {
  timeout: 30_000,
}, async (t) => {
  // It announces a limit, but never closes a connection itself.
  const server = http.createServer({ keepAliveTimeout: 0 }, (_request, response) => {
    response.setHeader('keep-alive', 'timeout=2').end('7');
  });
  const client = connect(t, await serve(t, server));
  const closed = once(server, 'connection').then(([socket]) => once(socket, 'end'));
  assert.equal(await client.get('/'), '7');
  await closed;
  assert.equal(await client.get('/'), '7');
});

test("the client forwards the node's errors and identifies its own", async (t) => {
  const server = http.createServer((request, response) => {
    if (request.url === '/silent') return;
    if (request.url === '/drip') response.write('[');
    else if (request.url === '/refused') response.writeHead(503).end('{"code":"RPC_BUSY","message":"later"}');
    else if (request.url === '/strange') response.writeHead(500).end('<html>');
    else response.end(request.url === '/text' ? 'no json' : '{"a":1}');
  });
  const client = connect(t, `${await serve(t, server)}/`, { timeoutMs: 1_500 });
  assert.deepEqual(await client.getJson('/x'), { a: 1 });
  const behindProxy = connect(t, client.url.replace('//', '//me:secret@'));
  assert.deepEqual(await behindProxy.getJson('/x'), { a: 1 });
  assert.equal(behindProxy.url, client.url);
  const expected = { '/silent': 'NODE_TIMEOUT', '/drip': 'NODE_TIMEOUT', '/refused': 'RPC_BUSY' };
  for (const [path, code] of Object.entries({ ...expected, '/strange': 'NODE_ANSWER', '/text': 'NODE_ANSWER' })) {
    await assert.rejects(client.getJson(path), { code }, path);
  }
  await assert.rejects(client.requestJson('/x', {}, z.object({ b: z.int() })), { code: 'NODE_ANSWER' });
});
