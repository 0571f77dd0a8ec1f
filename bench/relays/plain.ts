/**
 * The baseline for relays, run as separate processes. Without a parameter it is a backend that answers at once,
 * and with a URL a proxy that only forwards calls. Each prints its URL once it is listening.
 */

import { HttpClient } from '#runtime/io/http/client.ts';
import { listenHttp } from '#runtime/io/http/listen.ts';
import { createRelayServer, type ServerReply } from '#runtime/io/http/server.ts';
import { createLog } from '#runtime/logging/logging.ts';

const LIMITS = { max_connections: 4_096, max_body_bytes: 2 ** 20, max_buffered_bytes: 2 ** 28 };
const JSON_TYPE = ['content-type', 'application/json'];

const word = (number: number): string => `0x${number.toString(16).padStart(64, '0')}`;
/** Token transfers, 90 kB in all. */
const LOGS = JSON.stringify(
  Array.from({ length: 145 }, (_, i) => ({
    address: word(1).slice(0, 42),
    topics: [word(2), word(i), word(i + 1)],
    data: word(1_000 * i),
    blockNumber: `0x${(0x1000 + (i >> 4)).toString(16)}`,
    blockHash: word(0x1000 + (i >> 4)),
    transactionHash: word(2 ** 32 + i),
    transactionIndex: `0x${(i % 16).toString(16)}`,
    logIndex: `0x${(i % 16).toString(16)}`,
    removed: false,
  })),
);

/** All backends follow one chain, because its height comes from the clock. */
const BLOCK_MS = 2_000;
const quantity = (number: number): string => `0x${number.toString(16)}`;

function resultOf(method: string | undefined, [block]: unknown[] = []): string {
  const head = Math.floor(Date.now() / BLOCK_MS);
  if (method === 'eth_getLogs') return LOGS;
  if (method === 'eth_blockNumber') return `"${quantity(head)}"`;
  if (method === 'eth_syncing') return 'false';
  if (!method?.startsWith('eth_getBlockBy')) return '"0x1b4f3c2"';
  const number = Number.isNaN(Number(block)) ? head : Number(block);
  const times = { number: quantity(number), timestamp: quantity((number * BLOCK_MS) / 1_000) };
  return JSON.stringify(
    number > head ? null : { ...times, hash: word(number), parentHash: word(Math.max(0, number - 1)) },
  );
}

const [target] = process.argv.slice(2);
const origin = target === undefined ? undefined : new HttpClient(target, { connections: 64, maxBytes: 2 ** 20 });

async function answer(body: Uint8Array): Promise<ServerReply> {
  if (origin === undefined) return { status: 200, headers: JSON_TYPE, body: answerCalls(body) };
  const call = { method: 'POST', path: '/', headers: JSON_TYPE, body, timeoutMs: 10_000 };
  const { status, body: received } = await origin.call(call);
  return { status, headers: JSON_TYPE, body: received };
}

function answerCalls(body: Uint8Array): Uint8Array {
  const json = JSON.parse(Buffer.from(body).toString() || '{}');
  const answerOne = ({ id = null, method, params }: { id?: unknown; method?: string; params?: unknown[] }): string =>
    `{"jsonrpc":"2.0","id":${JSON.stringify(id)},"result":${resultOf(method, params)}}`;
  return Buffer.from(Array.isArray(json) ? `[${json.map(answerOne).join()}]` : answerOne(json));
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
