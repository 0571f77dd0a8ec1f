// @own-process: it changes the environment.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect, type Server as Listener, type Socket } from 'node:net';
import { after, before, beforeEach, describe, it } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { createCertificate } from '#test/support/certificate.ts';
import { startHttp2Backend } from '#test/support/http2.ts';
import { HttpClient } from '../client.ts';
import type { ConnectOptions } from '../connector.ts';
import { checkProxySettings, proxyFor } from './settings.ts';
import { createAgent } from './tunnel.ts';

describe('proxyFor', () => {
  const proxies = { HTTP_PROXY: 'plain:3128', HTTPS_PROXY: 'http://secure:3128' };
  const hostFor = (url: string, more = {}) => proxyFor(new URL(url), { ...proxies, ...more })?.hostname ?? null;

  it('chooses by scheme, and prefers the lower-case variable', () => {
    const urls = ['http://a.test', 'ws://a.test', 'https://a.test', 'wss://a.test'];
    assert.deepEqual(
      urls.map((url) => hostFor(url)),
      ['plain', 'plain', 'secure', 'secure'],
    );
    assert.equal(hostFor('http://a.test', { http_proxy: 'http://lower' }), 'lower');
    assert.equal(proxyFor(new URL('http://a.test'), {}), null);
  });

  it('connects directly to loopback and to the entries of NO_PROXY', () => {
    const NO_PROXY = 'Example.test, .svc,*.corp ,db:8080,10.0.0.0/8,[fd00::1],192.0.2.1:81';
    const direct = ['localhost:1', '127.9.9.9', '[::1]', 'example.test', 'a.example.test', 'n.ns.svc', 'x.corp'];
    for (const host of [...direct, 'db:8080', '10.1.2.3', '[fd00::1]:5', '192.0.2.1:81']) {
      assert.equal(hostFor(`http://${host}`, { NO_PROXY }), null, host);
    }
    for (const host of ['notexample.test', 'example.test.other', 'db:8081', '192.0.2.1', '[fd00::2]']) {
      assert.equal(hostFor(`http://${host}`, { NO_PROXY }), 'plain', host);
    }
    assert.equal(hostFor('https://a.test', { no_proxy: '*' }), null);
  });

  it('refuses another kind of proxy without quoting its password', () => {
    const check = () => checkProxySettings({ HTTPS_PROXY: 'socks5://user:hunter2@host' });
    assert.throws(check, (error: Error) => /HTTPS_PROXY/.test(error.message) && !/hunter2/.test(error.message));
  });
});

describe('a proxy', () => {
  let origin: Server;
  let proxy: Server;
  let requests: IncomingMessage[];
  let answer: string;
  let destination: Listener;
  const portOf = (server: Listener) => (server.address() as AddressInfo).port;

  before(async () => {
    origin = createServer((request, response) => response.end(request.headers.host)).listen(0, '127.0.0.1');
    new WebSocketServer({ server: origin }).on('connection', (socket) => socket.close(4000));
    // Whatever the request names, this proxy connects only to the test's own server.
    proxy = createServer().listen(0, '127.0.0.1');
    proxy.on('connect', (request, client: Socket) => {
      requests.push(request);
      client.on('error', () => undefined);
      if (!answer.includes('200')) return client.end(answer);
      client.write(answer);
      return client.pipe(connect(portOf(destination), '127.0.0.1').on('error', () => undefined)).pipe(client);
    });
    await Promise.all([once(origin, 'listening'), once(proxy, 'listening')]);
    const url = `http://user:p%40ss@127.0.0.1:${portOf(proxy)}`;
    Object.assign(process.env, { http_proxy: url, https_proxy: url, no_proxy: 'none' });
  });
  beforeEach(() => {
    requests = [];
    destination = origin;
    answer = 'HTTP/1.1 200 OK\r\n\r\n';
  });
  after(() => {
    origin.close();
    proxy.close();
  });

  async function get(url: string, options: ConnectOptions = {}): Promise<string> {
    const client = new HttpClient(url, { connections: 1, maxBytes: 100, ...options });
    try {
      const { body } = await client.call({ method: 'GET', path: '/', headers: [], body: null, timeoutMs: 30_000 });
      return Buffer.from(body).toString();
    } finally {
      await client.close();
    }
  }

  it('carries HTTP calls and WebSockets, with its login', async () => {
    assert.equal(await get('http://backend.invalid:8545'), 'backend.invalid:8545');
    const url = new URL('ws://backend.invalid');
    assert.equal((await once(new WebSocket(url, { agent: createAgent(url) }), 'close'))[0], 4000);
    assert.deepEqual(
      requests.map(({ url }) => url),
      ['backend.invalid:8545', 'backend.invalid:80'],
    );
    assert.equal(requests[0]!.headers['proxy-authorization'], `Basic ${btoa('user:p@ss')}`);
  });

  const needsOpenssl = { skip: spawnSync('openssl', ['version']).error && 'openssl is not installed' };
  it("leaves TLS to the server, and checks the server's certificate", needsOpenssl, async (t) => {
    const { certFile, keyFile } = createCertificate();
    const ca = readFileSync(certFile, 'utf8');
    destination = createTlsServer({ cert: ca, key: readFileSync(keyFile) }, (_, response) => response.end('secure'));
    t.after(() => destination.close());
    await once(destination.listen(0, '127.0.0.1'), 'listening');
    assert.equal(await get('https://backend.invalid', { ca }), 'secure');
    await assert.rejects(get('https://backend.invalid'), { message: /self-signed/ });
    await assert.rejects(get('https://other.invalid', { ca }), { message: /altnames/ });
  });

  it('carries HTTP calls and WebSockets to a server that offers HTTP/2', needsOpenssl, async (t) => {
    const { server, ca } = await startHttp2Backend(t);
    destination = server;
    const url = new URL('https://backend.invalid');
    assert.equal(JSON.parse(await get(url.href, { ca })).result, '1.1');
    const socket = new WebSocket(url, { agent: createAgent(url, { ca }) });
    await once(socket, 'open');
    socket.send('echo');
    assert.equal(String((await once(socket, 'message'))[0]), 'echo');
    socket.terminate();
    assert.equal(requests.length, 2);
  });

  it('is not asked for an address that the guard blocks', async () => {
    await assert.rejects(get('http://192.0.2.1', { guard: async () => false }), { code: 'HTTP_ADDRESS_BLOCKED' });
    assert.equal(requests.length, 0);
    assert.equal(await get('http://192.0.2.1', { guard: async () => true }), '192.0.2.1');
  });

  it('that refuses, hangs up or does not speak HTTP is named in the error', async () => {
    for (answer of ['HTTP/1.1 407 Login\r\n\r\n', '', 'nonsense\r\n\r\n']) {
      await assert.rejects(get('http://backend.invalid'), { code: 'HTTP_UNREACHABLE', message: /proxy 127\.0\.0\.1/ });
    }
  });
});
