import { atHeight, type Scripted, scriptedTransport } from '#api/client/testing/scripted-transport.ts';
import type { Transport } from '#api/client/transport.ts';
import { PARAMS_HEADER } from '#api/routes/route.ts';
import * as codes from '#chain/transactions/submission-codes.ts';
import type { Random } from '#runtime/random.ts';
import { decodeTransaction, type SignedTransaction } from '../transactions/sign.ts';
import { healthJson, notFoundJson, REVIEW_JSON, transactionJson } from './scripted-node.ts';

const WRONG_NETWORK = 201;
const MEMPOOL_FULL = 212;
const WINDOW_BLOCKS = 1_000;
const KEPT_BLOCKS = 4;
const LAG_BLOCKS = 12;
const STATE_SIZE = { bytes: 1, max_bytes: 9, byte_price: '0' };
const VERSIONS = { protocol_version: 6, supported_version: 6, upgrade: null, upgrade_needed: null };
const GOVERNANCE = { ...VERSIONS, features: [], parameters: [], state_size: STATE_SIZE, block_interval_ms: 500 };

/** A node, or a current one behind a proxy that refuses or cuts a waiting submission. */
export const BACKENDS = ['current', 'lagging', 'pruned', 'full', 'refusing', 'cutting'] as const;

/** What a client can get in place of a response, whether or not a node has served the request. */
export const FAULTS: Readonly<Record<string, Scripted>> = {
  'a lost connection': undefined,
  'a timeout': { parts: [], hangs: true },
  'a truncated body': { parts: ['{"code":0,"ha'] },
  'other JSON': { json: { code: 1, message: 'Try again' } },
  "a node's 408": { status: 408, json: { code: 'REQUEST_TIMEOUT', message: '' } },
  "a proxy's coded error": { status: 403, json: { code: 'FORBIDDEN', message: '' } },
  ...Object.fromEntries(
    [200, 302, 307, 400, 401, 403, 404, 405, 408, 413, 429, 499, 500, 501, 502, 503, 504].map((status) => [
      `a page with status ${status}`,
      { status, parts: ['<html>'] },
    ]),
  ),
};

/** The fields of all routes. */
type RequestBody = Record<'hash' | 'raw_hex_bytes' | 'to', string> &
  Record<'wait_ms' | 'height' | 'page' | 'per_page', number> & { from?: string };

/** A model of a chain and its nodes. A URL such as `http://current.pruned.invalid` is a balancer before those two. */
export class ModelNetwork {
  id = 'test';
  height = 20;
  fee = 10n;
  /** Set if the nodes name the block that changed the fee. */
  paramsHeight: number | undefined;
  /** The share of requests, responses and pending transactions that are lost. */
  lossRate = 0;
  /** What the client gets for a request or response that is lost. */
  fault = (): Scripted => undefined;
  /** The last segment of each request's path. */
  readonly requests: string[] = [];
  readonly #pending = new Map<string, SignedTransaction>();
  readonly #committed = new Map<string, { height: number; memo: string | undefined }>();
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  readonly transport: Transport = async (request) => {
    const { hostname, pathname, searchParams } = new URL(request.url);
    const backends = hostname.split('.').slice(0, -1);
    const backend = backends[Math.floor(this.#random.fraction() * backends.length)]!;
    const route = pathname.split('/').at(-1)!;
    this.requests.push(route);
    const response = this.#isLost()
      ? this.fault()
      : await this.#respond(backend, route, JSON.parse(String(request.body)) ?? Object.fromEntries(searchParams));
    return scriptedTransport(() => (this.#isLost() ? this.fault() : response))(request);
  };

  commitBlock(): void {
    const height = ++this.height;
    for (const [hash, transaction] of this.#pending) {
      if (this.#check(transaction, height - 1) !== codes.RESULT_OK || this.#isLost()) continue;
      this.#pending.delete(hash);
      if (!this.#isLost() && !this.#committed.has(hash)) this.#committed.set(hash, { height, memo: transaction.memo });
    }
  }

  timesPaid(memo: string): number {
    return [...this.#committed.values()].filter((one) => one.memo === memo).length;
  }

  #isLost(): boolean {
    return this.#random.fraction() < this.lossRate;
  }

  #blocksOf(backend: string): { from: number; to: number } {
    const to = this.height - (backend === 'lagging' ? LAG_BLOCKS : 0);
    return { from: backend === 'pruned' ? to - KEPT_BLOCKS : 1, to };
  }

  #find(backend: string, hash: string): object | undefined {
    const { from, to } = this.#blocksOf(backend);
    const height = this.#committed.get(hash)?.height ?? 0;
    return height >= from && height <= to ? transactionJson(height, 0, hash) : undefined;
  }

  #hashesAt(height: number): string[] {
    return [...this.#committed].filter(([, one]) => one.height === height).map(([hash]) => hash);
  }

  #readBlocks(backend: string, route: string, body: RequestBody): object {
    const { from, to } = this.#blocksOf(backend);
    const first = Number(body.from ?? body.height);
    if (first < from) return { code: 'HEIGHT_PRUNED', message: '' };
    if (route === 'tx_hashes') {
      const heights = Array.from({ length: Math.min(to, Number(body.to)) - first + 1 }, (_, index) => first + index);
      const block = { block_hash: '', state_hash: '', timestamp_ms: 0 };
      return heights.map((height) => ({ ...block, height, hashes: this.#hashesAt(height) }));
    }
    if (first > to) return { code: 'BLOCK_NOT_FOUND', message: '' };
    const { page, per_page } = body;
    const hashes = this.#hashesAt(first);
    const transactions = hashes.slice((page - 1) * per_page, page * per_page).map((hash) => this.#find(backend, hash));
    return { transactions, total_txs: hashes.length, page, total_pages: Math.ceil(hashes.length / per_page) };
  }

  #check({ networkId, validUntilHeight, maxFee }: SignedTransaction, tip: number): number {
    if (networkId !== this.id) return WRONG_NETWORK;
    if (validUntilHeight <= tip) return codes.RESULT_EXPIRED;
    if (validUntilHeight > tip + WINDOW_BLOCKS) return codes.RESULT_TOO_FAR;
    return maxFee! < this.fee ? codes.RESULT_MAX_FEE_EXCEEDED : codes.RESULT_OK;
  }

  #admit(backend: string, transaction: SignedTransaction): number {
    const { hash } = transaction;
    const tip = this.#blocksOf(backend).to;
    const code = this.#check(transaction, tip);
    if (code === codes.RESULT_EXPIRED) return this.#find(backend, hash) ? codes.RESULT_COMMITTED : code;
    if (backend === 'full') return MEMPOOL_FULL;
    if ((this.#committed.get(hash)?.height ?? Infinity) <= tip) return codes.RESULT_COMMITTED;
    if (code !== codes.RESULT_OK) return code;
    if (this.#pending.has(hash)) return codes.RESULT_DUPLICATE;
    this.#pending.set(hash, transaction);
    return code;
  }

  async #respond(backend: string, route: string, body: RequestBody): Promise<Scripted> {
    const { from, to } = this.#blocksOf(backend);
    const reply = (json: object, height = to) => ({
      headers: {
        ...atHeight(height, this.id).headers,
        ...(this.paramsHeight && { [PARAMS_HEADER]: `${this.paramsHeight}` }),
      },
      json,
      status: typeof Object(json).code === 'string' ? 404 : 200,
    });
    if (route === 'height') return reply({ height: to });
    if (route === 'health') return reply(healthJson({ network_id: this.id, state_size: STATE_SIZE }));
    if (route === 'all_chain_params')
      return reply([{ parameter_name: 'message_send_fee', parameter_value: `${this.fee}` }]);
    if (route in REVIEW_JSON) return reply(REVIEW_JSON[route]!);
    if (route === 'governance') return reply({ ...GOVERNANCE, height: to });
    if (route === 'dry_run') return reply({ code: 'DRY_RUN_UNSUPPORTED', message: '' });
    if (route === 'tx') return reply(this.#find(backend, body.hash) ?? notFoundJson(from, to));
    if (route === 'tx_hashes' || route === 'block_txs') return reply(this.#readBlocks(backend, route, body));
    const waits = route === 'broadcast_tx_commit';
    if (waits && backend === 'refusing') return { status: 403, parts: ['Forbidden'] };
    if (!body.raw_hex_bytes) return { status: 400, json: { code: 'INVALID_REQUEST', message: '' } };
    const transaction = decodeTransaction(body.raw_hex_bytes);
    const result = { code: this.#admit(backend, transaction), hash: transaction.hash, message: '' };
    if (!waits || !codes.isAccepted(result.code)) return reply(result);
    if (backend === 'cutting') return { status: 504, parts: ['Gateway Timeout'] };
    const deadlineMs = performance.now() + (result.code === codes.RESULT_COMMITTED ? 0 : body.wait_ms);
    while (!this.#find(backend, result.hash) && performance.now() < deadlineMs)
      await new Promise((resolve) => setTimeout(resolve, 250));
    const committed = this.#find(backend, result.hash);
    return committed ? reply({ ...result, committed }, this.#blocksOf(backend).to) : reply(result);
  }
}
