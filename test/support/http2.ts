import { readFileSync } from 'node:fs';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import type { Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { WebSocketServer } from 'ws';
import { createCertificate } from './certificate.ts';
import { listenLocally } from './http.ts';

type Listener = (request: Http2ServerRequest, response: Http2ServerResponse) => unknown;

/** An HTTPS server that, like most providers, chooses HTTP/2 if the client offers it by ALPN, and HTTP/1.1 otherwise. */
export async function startHttp2Server(t: TestContext, listener: Listener) {
  const { certFile, keyFile } = createCertificate();
  const ca = readFileSync(certFile, 'utf8');
  const server = createSecureServer({ cert: ca, key: readFileSync(keyFile), allowHTTP1: true }, listener);
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { server, url: (await listenLocally(server)).replace('http', 'https'), certFile, ca };
}

/** Such a server, which answers a request with a JSON-RPC result that names its HTTP version. Its WebSockets echo. */
export async function startHttp2Backend(t: TestContext) {
  const backend = await startHttp2Server(t, (request, response) => {
    request.resume().once('end', () => response.end(`{"jsonrpc":"2.0","id":1,"result":"${request.httpVersion}"}`));
  });
  const webSockets = new WebSocketServer({ noServer: true });
  backend.server.on('upgrade', (request, socket, head) => {
    webSockets.handleUpgrade(request, socket, head, (webSocket) => {
      webSocket.on('error', () => undefined).on('message', (data, binary) => webSocket.send(data, { binary }));
    });
  });
  return backend;
}
