import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';

/** A port of 127.0.0.1 that refuses connections. This process holds it as the client end of an idle connection. */
export async function refusingPort(): Promise<number> {
  const server = createServer((socket) => socket.unref()).unref();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect({
    port: (server.address() as AddressInfo).port,
    host: '127.0.0.1',
    localAddress: '127.0.0.1',
  });
  await once(client, 'connect');
  return client.unref().localPort!;
}
