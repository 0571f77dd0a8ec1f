import type { WebSocket } from 'ws';
import type { BackendClient } from '#actors/pocket/relay/backend/backend-client.ts';
import { formatRpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type Failure, type Finding, findChain, type Reply, readReply, toStatusFailure } from '../core/check.ts';
import type { Protocol } from '../core/protocols.ts';

/** For all calls of one check. With its repeat, a URL that hangs is found within half a minute. */
const CHECK_TIMEOUT_MS = 5_000;
/** A WebSocket that is this slow to name its chain is taken for one that serves only subscriptions. */
const SOCKET_REPLY_MS = 1_000;
/** The largest reply is NEAR's `status`, which lists the validators. */
const MAX_REPLY_BYTES = 1_000_000;
const JSON_HEADERS = [{ name: 'content-type', value: 'application/json' }];
const SILENCE: Failure = { state: 'down', cause: 'HTTP_TIMEOUT' };

export interface TimedFinding extends Finding {
  /** Of the last call, or of the WebSocket's handshake. Undefined without a response. */
  readonly latencyMs?: number | undefined;
}

/** Calls a backend directly, so that no method list applies and the exact failure is known. Never rejects. */
export function checkUrl(
  client: BackendClient,
  isSocket: boolean,
  protocols: readonly Protocol[],
): Promise<TimedFinding> {
  return isSocket ? checkSocket(client, protocols) : checkHttp(client, protocols);
}

async function checkHttp(client: BackendClient, protocols: readonly Protocol[]): Promise<TimedFinding> {
  const untilMs = performance.now() + CHECK_TIMEOUT_MS;
  let latencyMs: number | undefined;
  const ask = async (method: string): Promise<Reply> => {
    const sentMs = performance.now();
    const request = client.prepare({
      method: 'POST',
      path: '/',
      headers: JSON_HEADERS,
      body: Buffer.from(formatRpcCall(method, [])),
    });
    const limits = { timeoutMs: Math.max(1, Math.round(untilMs - sentMs)), maxBytes: MAX_REPLY_BYTES };
    try {
      const { status, body } = await client.send(request, limits);
      latencyMs = performance.now() - sentMs;
      return readReply(method, status, body);
    } catch (error) {
      return toFailure(error);
    }
  };
  return { ...(await findChain(ask, protocols, true)), latencyMs };
}

async function checkSocket(client: BackendClient, protocols: readonly Protocol[]): Promise<TimedFinding> {
  const sentMs = performance.now();
  const signal = AbortSignal.timeout(CHECK_TIMEOUT_MS);
  try {
    const { socket, response } = await client.dial({ path: '/', headers: [] }, signal);
    const latencyMs = performance.now() - sentMs;
    if (socket === undefined) return { failure: toStatusFailure(response.status), latencyMs };
    const { chain } = await findChain((method) => askSocket(socket, method), protocols, false);
    socket.close();
    return { chain, latencyMs };
  } catch (error) {
    return { failure: signal.aborted ? SILENCE : toFailure(error) };
  }
}

function askSocket(socket: WebSocket, method: string): Promise<Reply> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(SILENCE), SOCKET_REPLY_MS);
    socket.once('message', (data: Buffer) => {
      clearTimeout(timer);
      resolve(readReply(method, 200, data));
    });
    socket.resume();
    socket.send(formatRpcCall(method, []));
  });
}

function toFailure(error: unknown): Failure {
  const { code, data } = toErrorRecord(error);
  return { state: 'down', cause: String(data.cause ?? code), isUnreachable: code === 'HTTP_UNREACHABLE' };
}
