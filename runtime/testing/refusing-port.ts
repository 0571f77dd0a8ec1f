import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { listenOnFreePort } from './free-port.ts';

/** A port of 127.0.0.1 that refuses connections. This process holds it as the client end of an idle connection. */
export async function refusingPort(): Promise<number> {
  const server = createServer((socket) => socket.unref()).unref();
  const client = connect({ port: await listenOnFreePort(server), host: '127.0.0.1', localAddress: '127.0.0.1' });
  await once(client, 'connect');
  return client.unref().localPort!;
}
