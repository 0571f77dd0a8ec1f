import { once } from 'node:events';
import { WebSocket } from 'ws';
import { until } from '#test/support/command.ts';

/** Opens a WebSocket with one Ethereum subscription, and collects its events. */
export async function subscribe(url: string, ...params: unknown[]): Promise<{ socket: WebSocket; events: unknown[] }> {
  const socket = new WebSocket(url.replace('http', 'ws'));
  const events: unknown[] = [];
  let id: string | undefined;
  socket.on('message', (data) => {
    const message = JSON.parse(String(data));
    if (message.id === 1) id = message.result;
    else if (message.params.subscription === id) events.push(message.params.result);
  });
  await once(socket, 'open');
  socket.send(JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_subscribe', params }));
  await until('a subscription ID', () => id);
  return { socket, events };
}
