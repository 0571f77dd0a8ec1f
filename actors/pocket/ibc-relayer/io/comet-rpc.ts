import * as z from 'zod';
import { CodedError, orNull } from '../../../../runtime/errors.ts';
import { HttpClient } from '../../../../runtime/http/client.ts';
import { printable } from '../../api/client/node-error.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import {
  type AbciResponse,
  abciQueryResult,
  type IndexedTransaction,
  type NodeStatus,
  statusResult,
  txSearchResult,
} from '../core/cosmos/comet-json.ts';
import { invalidResponse } from '../core/untrusted.ts';
import { Endpoints, type Warn } from './endpoints.ts';

/** A transaction of 1 MB has events of several times its size. */
const MAX_RESPONSE_BYTES = 16 * 2 ** 20;
/** A proof has a few KB, and those of a whole batch are in memory together. */
const MAX_PROOF_BYTES = 2 ** 20;
const CONNECTIONS = 4;
const TIMEOUT_MS = 30_000;
/** Each search is for one transaction. Repeats by other relayers may match it too. */
const SEARCH_RESULTS = 4;
/** Some providers report their limit as a JSON-RPC error with status 200. */
const RATE_LIMIT = /rate.?limit|too many requests/i;

const envelope = z.object({
  result: z.unknown().optional(),
  error: z.object({ message: z.string(), data: z.string().catch('') }).optional(),
});

type Conditions = Readonly<Record<string, string | bigint>>;

/** A client of CometBFT's JSON-RPC. All methods throw IBC_ENDPOINT_* and HTTP_*. */
export class CometRpc {
  readonly endpoints: Endpoints<HttpClient>;

  constructor(urls: readonly string[], warn?: Warn) {
    const options = { connections: CONNECTIONS, maxBytes: MAX_RESPONSE_BYTES };
    this.endpoints = new Endpoints(urls, (url) => new HttpClient(url, options), warn);
  }

  call<T>(method: string, params: object, schema: z.ZodType<T>): Promise<T> {
    return this.endpoints.call((http) => exchange(http, method, params, schema));
  }

  status(): Promise<NodeStatus> {
    return this.endpoints.head((http) => exchange(http, 'status', {}, statusResult));
  }

  /** Reads the latest state. The response has the application's error, if there is one. */
  query(path: string, data: Uint8Array): Promise<AbciResponse> {
    return this.call('abci_query', { path, data: toHex(data) }, abciQueryResult);
  }

  /**
   * As `query`, but it throws the application's error, after it has tried the other endpoints.
   * @param provenAt asks for a proof in the state after this height
   */
  read(path: string, data: Uint8Array, provenAt?: bigint): Promise<AbciResponse> {
    const params = {
      path,
      data: toHex(data),
      ...(provenAt !== undefined && { height: String(provenAt), prove: true }),
    };
    const maxBytes = provenAt === undefined ? MAX_RESPONSE_BYTES : MAX_PROOF_BYTES;
    return this.endpoints.call(async (http) => {
      const response = await exchange(http, 'abci_query', params, abciQueryResult, maxBytes);
      if (response.code === 0) return response;
      throw new CodedError('IBC_ENDPOINT_ERROR', `The query ${path} failed: ${printable(response.log)}`);
    });
  }

  /** The oldest transactions that meet all conditions, from the first endpoint with any. No value may have a quote. */
  async search(conditions: Conditions): Promise<IndexedTransaction[]> {
    const searching = this.endpoints.call(async (http) => {
      const found = await exchange(http, 'tx_search', searchParams(conditions), txSearchResult);
      if (found.length > 0) return found;
      throw new CodedError('IBC_PACKET_UNAVAILABLE', 'The index has no such transaction.');
    });
    return (await orNull(searching, 'IBC_PACKET_UNAVAILABLE')) ?? [];
  }

  /** A recent transaction, so one endpoint is enough. */
  async transaction(hash: string): Promise<IndexedTransaction | undefined> {
    return (await this.call('tx_search', searchParams({ 'tx.hash': hash }), txSearchResult))[0];
  }

  close(): Promise<void> {
    return this.endpoints.close();
  }
}

function searchParams(conditions: Conditions): object {
  const query = Object.entries(conditions)
    .map(([key, value]) => `${key}='${value}'`)
    .join(' AND ');
  return { query, per_page: String(SEARCH_RESULTS), order_by: 'asc' };
}

async function exchange<T>(
  http: HttpClient,
  method: string,
  params: object,
  schema: z.ZodType<T>,
  maxBytes = MAX_RESPONSE_BYTES,
): Promise<T> {
  const { status, headers, body } = await http.call({
    method: 'POST',
    path: '/',
    headers: ['content-type', 'application/json'],
    body: Buffer.from(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })),
    timeoutMs: TIMEOUT_MS,
    maxBytes,
  });
  const { result, error } = parseEnvelope(body) ?? {};
  const data = { status, retryAfter: headers['retry-after'] };
  if (error !== undefined) {
    if (RATE_LIMIT.test(error.message)) data.status = 429;
    throw new CodedError('IBC_ENDPOINT_ERROR', `${method} failed: ${printable(error.data || error.message)}`, data);
  }
  if (result === undefined)
    throw invalidResponse(`${method} returned HTTP status ${status} and no JSON-RPC result`, data);
  const parsed = schema.safeParse(result);
  if (parsed.success) return parsed.data;
  const { path, message } = parsed.error.issues[0]!;
  throw invalidResponse(`${method}: ${path.join('.')}: ${message}`);
}

function parseEnvelope(body: Uint8Array): z.infer<typeof envelope> | undefined {
  try {
    return envelope.parse(JSON.parse(new TextDecoder().decode(body)));
  } catch {
    return undefined;
  }
}
