import * as z from 'zod';
import { CodedError } from '../../../../runtime/errors.ts';
import { HttpClient } from '../../../../runtime/http/client.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import {
  type AbciResponse,
  abciQueryResult,
  type IndexedTransaction,
  txSearchResult,
} from '../core/cosmos/comet-json.ts';
import { invalidResponse, quote } from '../core/untrusted.ts';

/** A transaction of 1 MB has events of several times its size. */
const MAX_RESPONSE_BYTES = 16 * 2 ** 20;
/** A proof has a few KB, and those of a whole batch are in memory together. */
const MAX_PROOF_BYTES = 2 ** 20;
const CONNECTIONS = 4;
/** Includes the wait for a connection behind the 63 proofs of a batch. */
const TIMEOUT_MS = 30_000;
/** Each search is for one transaction. Repeats by other relayers may match it too. */
const SEARCH_RESULTS = 4;

const envelope = z.object({
  result: z.unknown().optional(),
  error: z.object({ message: z.string(), data: z.string().default('') }).optional(),
});

/** A client of CometBFT's JSON-RPC. All methods throw IBC_ENDPOINT_ERROR, IBC_ENDPOINT_INVALID and HTTP_*. */
export class CometRpc {
  readonly #http: HttpClient;

  constructor(url: string) {
    this.#http = new HttpClient(url, { connections: CONNECTIONS, maxBytes: MAX_RESPONSE_BYTES });
  }

  async call<T>(method: string, params: object, schema: z.ZodType<T>, maxBytes = MAX_RESPONSE_BYTES): Promise<T> {
    const { status, body } = await this.#http.call({
      method: 'POST',
      path: '/',
      headers: ['content-type', 'application/json'],
      body: Buffer.from(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })),
      timeoutMs: TIMEOUT_MS,
      maxBytes,
    });
    const { result, error } = parseEnvelope(body) ?? {};
    if (error !== undefined) {
      throw new CodedError('IBC_ENDPOINT_ERROR', `${method} failed: ${quote(error.data || error.message)}`);
    }
    if (result === undefined) throw invalidResponse(`${method} returned HTTP status ${status} and no JSON-RPC result`);
    const parsed = schema.safeParse(result);
    if (parsed.success) return parsed.data;
    const { path, message } = parsed.error.issues[0]!;
    throw invalidResponse(`${method}: ${path.join('.')}: ${message}`);
  }

  /** @param provenAt asks for a proof in the state after this height. Without it, the latest state is read. */
  query(path: string, data: Uint8Array, provenAt?: bigint): Promise<AbciResponse> {
    const params = { path, data: toHex(data) };
    if (provenAt === undefined) return this.call('abci_query', params, abciQueryResult);
    return this.call(
      'abci_query',
      { ...params, height: String(provenAt), prove: true },
      abciQueryResult,
      MAX_PROOF_BYTES,
    );
  }

  /** The oldest transactions that meet all conditions. The values must contain no quotes. */
  search(conditions: Readonly<Record<string, string | bigint>>): Promise<IndexedTransaction[]> {
    const query = Object.entries(conditions)
      .map(([key, value]) => `${key}='${value}'`)
      .join(' AND ');
    return this.call('tx_search', { query, per_page: String(SEARCH_RESULTS), order_by: 'asc' }, txSearchResult);
  }

  close(): Promise<void> {
    return this.#http.close();
  }
}

function parseEnvelope(body: Uint8Array): z.infer<typeof envelope> | undefined {
  try {
    return envelope.parse(JSON.parse(new TextDecoder().decode(body)));
  } catch {
    return undefined;
  }
}
