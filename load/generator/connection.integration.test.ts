import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, type Socket } from 'node:net';
import { it } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { createCertificate } from '#test/support/certificate.ts';
import { outputOf } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { ResponseReader } from './response-reader.ts';

it('reads a response of each framing, however it is split', async () => {
  const framing = fc.constantFrom(
    'Content-Length: 5\r\n\r\nab\r\nc',
    'Transfer-Encoding: chunked\r\n\r\n4;x=y\r\nab\r\n\r\n1\r\nc\r\n0\r\nTrailer: z\r\n\r\n',
    'Connection: close\r\n\r\nab\r\nc',
  );
  const property = fc.property(framing, fc.integer({ min: 1, max: 120 }), (rest, size) => {
    const reader = new ResponseReader();
    const parts = `HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n${rest}`.match(new RegExp(`.{1,${size}}`, 'gs'))!;
    const responses = parts.map((part) => reader.read(part));
    assert.deepEqual(responses.pop() ?? reader.end(), { status: 200, body: 'ab\r\nc' });
    assert.ok(responses.every((one) => one === null));
  });
  await fc.assert(property, { seed: 1 });
});

it('sends a URL’s path, query and login over TLS, directly and through a proxy, to a trusted server only', async (t) => {
  const { certFile, keyFile } = createCertificate();
  const files = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  const server = createTlsServer(files, ({ url, headers }, response) =>
    response.end(`${url} ${headers.authorization}`),
  );
  const { port } = new URL(await listenLocally(server));
  // Whatever the request names, this proxy connects only to the test's own server.
  const proxy = createServer().on('connect', (_, client: Socket) => {
    client.on('error', () => {}).write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(connect(Number(port), '127.0.0.1').on('error', () => {})).pipe(client);
  });
  const proxied = { PATH: process.env.PATH, HTTPS_PROXY: await listenLocally(proxy) };
  t.after(() => [server, proxy].map((one) => one.close()));
  const script = `const { Connection } = await import('${new URL('./connection.ts', import.meta.url)}');
    for (const host of ['127.0.0.1:${port}', 'backend.invalid']) {
      const connection = new Connection('https://a:b@' + host + '/rpc?key=1');
      console.log(Object.values(await connection.request('/v1?to=2')).join());
      connection.close();
    }`;
  const run = (env: NodeJS.ProcessEnv) => outputOf([process.execPath, '--input-type=module', '-e', script], { env });
  const [trusted, untrusted] = await Promise.all([run({ ...proxied, NODE_EXTRA_CA_CERTS: certFile }), run(proxied)]);
  assert.equal(trusted, '200,/rpc/v1?to=2&key=1 Basic YTpi\n'.repeat(2));
  assert.equal(untrusted, '0,\n'.repeat(2));
});
