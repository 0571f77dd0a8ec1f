/** Requests that the client library would refuse to send. */
import { connect } from 'node:net';
import type { NodeStatus } from '#local-network/files.ts';

/** Sends bytes to a port, and returns everything received until the other end closes. */
export function exchange(port: number, bytes: Uint8Array | string): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    let text = '';
    socket.on('data', (chunk) => {
      text += chunk.toString('latin1');
    });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(text));
    socket.write(bytes);
  });
}

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown>;
}

export async function get({ rpc_url }: NodeStatus, path: string): Promise<Answer> {
  return answerOf(await fetch(rpc_url + path));
}

/** @param body a string is sent unchanged, and anything else as JSON */
export async function post({ rpc_url }: NodeStatus, path: string, body: unknown, type = 'application/json') {
  const headers = type === '' ? undefined : { 'content-type': type };
  const text = typeof body === 'string' ? Buffer.from(body) : JSON.stringify(body);
  return answerOf(await fetch(rpc_url + path, { method: 'POST', headers, body: text }));
}

async function answerOf(response: Response): Promise<Answer> {
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}
