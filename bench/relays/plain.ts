/**
 * The baseline for relays, run as separate processes. `backend` returns a fixed response, and `proxy URL` only
 * forwards calls. Each prints its URL once it is listening.
 */

import { HttpClient } from '../../runtime/http/client.ts';
import { listenHttp } from '../../runtime/http/listen.ts';
import { createRelayServer, type ServerReply } from '../../runtime/http/server.ts';
import { createLog } from '../../runtime/logging/logging.ts';

const LIMITS = { max_connections: 4_096, max_body_bytes: 2 ** 20, max_buffered_bytes: 2 ** 28 };
const JSON_TYPE = ['content-type', 'application/json'];
const ANSWER = Buffer.from('{"jsonrpc":"2.0","id":1,"result":"0x1b4f3c2"}');

const [target] = process.argv.slice(2);
const origin = target === undefined ? undefined : new HttpClient(target, { connections: 64, maxBytes: 2 ** 20 });

async function answer(body: Uint8Array): Promise<ServerReply> {
  if (origin === undefined) return { status: 200, headers: JSON_TYPE, body: ANSWER };
  const call = { method: 'POST', path: '/', headers: JSON_TYPE, body, timeoutMs: 10_000 };
  const { status, body: received } = await origin.call(call);
  return { status, headers: JSON_TYPE, body: received };
}

const refuse = (error: unknown): ServerReply => ({ status: 500, headers: [], body: Buffer.from(String(error)) });
const server = createRelayServer(
  LIMITS,
  { answer: (_request, body) => answer(body), refuse },
  createLog('plain', { level: 'error' }),
);
process.stdout.write(
  `${await listenHttp(server, { host: '127.0.0.1', port: 0, address_file: '', section: 'plain' })}\n`,
);
