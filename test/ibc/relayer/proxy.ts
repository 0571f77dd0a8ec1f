/** Proxies that behave like public endpoints. */

import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { listenLocally } from '../../support/http.ts';

/** After this many requests, all are refused for a second. So the limit is reached on a slow machine too. */
const BURST = 100;
const MAX_BODY_BYTES = 100_000;
/** One transaction of this many is accepted, however often it is sent, but never forwarded. */
const DROP_EVERY = 5;

export interface FaultyProxy {
  readonly url: string;
  /** How often each fault has occurred. */
  readonly faults: { limited: number; tooLarge: number; dropped: number; pruned: number };
  /** Off at first. */
  isFaulty: boolean;
  /** Replaces the body of each response. */
  alter(request: string, response: string): string;
  close(): void;
}

interface Exchange {
  readonly path: string;
  readonly body: string;
  readonly faults: FaultyProxy['faults'];
  /** Call it for a transaction. */
  isDropped(): boolean;
  forward(body?: string): Promise<Response>;
}

async function startProxy(target: string, answer: (exchange: Exchange) => Promise<Response>): Promise<FaultyProxy> {
  const faults = { limited: 0, tooLarge: 0, dropped: 0, pruned: 0 };
  const transactions = new Map<string, boolean>();
  let served = 0;
  let resumeAtMs = 0;

  async function respond(method: string, path: string, body: string): Promise<Response> {
    const headers = { 'content-type': 'application/json' };
    const forward = (sent = body) => fetch(target + path, { method, headers, body: method === 'POST' ? sent : null });
    if (!proxy.isFaulty) return forward();
    if (performance.now() < resumeAtMs) {
      faults.limited++;
      return new Response('Too Many Requests', { status: 429 });
    }
    if (++served % BURST === 0) resumeAtMs = performance.now() + 1_000;
    if (body.length > MAX_BODY_BYTES) {
      faults.tooLarge++;
      return new Response('Request Entity Too Large', { status: 413 });
    }
    const isDropped = (): boolean => {
      if (!transactions.has(body)) {
        transactions.set(body, transactions.size % DROP_EVERY === 1);
        faults.dropped += Number(transactions.get(body));
      }
      return transactions.get(body)!;
    };
    return answer({ path, body, faults, isDropped, forward });
  }

  const server = createServer(async (request, response) => {
    try {
      const sent = await text(request);
      const result = await respond(request.method!, request.url!, sent);
      const body = proxy.alter(sent, await result.text());
      response.writeHead(result.status, result.status === 429 ? { 'retry-after': '1' } : {}).end(body);
    } catch {
      response.destroy();
    }
  });
  const proxy: FaultyProxy = {
    url: await listenLocally(server),
    faults,
    isFaulty: false,
    alter: (_, body) => body,
    close: () => server.close().closeAllConnections(),
  };
  return proxy;
}

export function startPotorooProxy(target: string): Promise<FaultyProxy> {
  return startProxy(target, async ({ path, isDropped, forward }) =>
    path.includes('broadcast') && isDropped() ? Response.json({ code: 0, message: '' }) : forward(),
  );
}

/** It also hides all but the latest blocks, with CometBFT's error. */
export function startCosmosProxy(target: string, keptBlocks: number): Promise<FaultyProxy> {
  return startProxy(target, async ({ body, faults, isDropped, forward }) => {
    const { method, params } = JSON.parse(body) as { method: string; params: { height?: string } };
    if (method === 'broadcast_tx_sync' && isDropped()) return Response.json({ result: { code: 0 } });
    if (method !== 'status' && params.height === undefined) return forward();
    const answer = await forward(JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'status', params: {} }));
    const status = (await answer.json()) as { result: { sync_info: Record<string, string> } };
    const lowest = Math.max(1, Number(status.result.sync_info.latest_block_height) - keptBlocks);
    status.result.sync_info.earliest_block_height = String(lowest);
    if (method === 'status') return Response.json(status);
    if (Number(params.height) >= lowest) return forward();
    faults.pruned++;
    const data = `height ${params.height} is not available, lowest height is ${lowest}`;
    return Response.json({ error: { code: -32603, message: 'Internal error', data } }, { status: 500 });
  });
}
