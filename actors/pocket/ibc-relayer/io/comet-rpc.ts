import type * as z from 'zod';
import { printable } from '#api/client/node-error.ts';
import { max } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { CodedError, orNull } from '#runtime/errors.ts';
import type { EndpointConfig } from '../config.ts';
import type { CommittedHeader } from '../core/chain.ts';
import {
  type AbciResponse,
  abciQueryResult,
  commitResult,
  type IndexedTransaction,
  type NodeStatus,
  statusResult,
  txSearchResult,
} from '../core/cosmos/comet-json.ts';
import { MAY_PASS } from '../core/repeats.ts';
import { invalidResponse } from '../core/untrusted.ts';
import { CometEndpoint } from './comet-endpoint.ts';
import { Endpoints, type Warn } from './endpoints.ts';
import { requireHeight, SeenHeight } from './seen-height.ts';

/** A proof has a few KB, and those of a whole batch are in memory together. */
const MAX_PROOF_BYTES = 2 ** 20;
/** Each search is for one transaction. Repeats by other relayers may match it too. */
const SEARCH_RESULTS = 4;
/** The Cosmos SDK's errors for a height whose state it lacks. They do not all tell a future one from a pruned one. */
const NO_STATE = /in the future|proof is unexpectedly empty|version does not exist|failed to load state/;
/** From a node that may be behind a new link. Heights do not always show that: a relayer starts without one. */
const NO_LINK = /(channel|connection|client) not found/;

type Conditions = Readonly<Record<string, string | bigint>>;

/** A client of CometBFT's JSON-RPC, whose reads never go back. All methods throw IBC_ENDPOINT_*, NODE_BEHIND, HTTP_*. */
export class CometRpc {
  readonly endpoints: Endpoints<CometEndpoint>;
  /** A node stores a block before it executes it, so its state can be one height behind its header. */
  readonly #seen = { state: new SeenHeight(), header: new SeenHeight() };

  /** @throws CONFIG_UNREADABLE, CONFIG_INVALID */
  constructor(configs: readonly EndpointConfig[], warn?: Warn) {
    const urls = configs.map(({ url }) => url);
    this.endpoints = new Endpoints(urls, (_, index) => new CometEndpoint(configs[index]!), warn);
  }

  call<T>(method: string, params: object, schema: z.ZodType<T>): Promise<T> {
    return this.endpoints.call((node) => node.call(method, params, schema));
  }

  async status(): Promise<NodeStatus> {
    const seen = this.#seen.state.height;
    const latest = await this.endpoints.head(async (node) => {
      const status = await node.call('status', {}, statusResult);
      requireHeight(status.height, seen);
      return status;
    });
    this.#seen.state.record(latest.height - 1n);
    return latest;
  }

  latestHeader(): Promise<CommittedHeader> {
    const seen = max(this.#seen.state.height, this.#seen.header.height);
    return this.endpoints.call(async (node) => {
      const signed = await node.call('commit', {}, commitResult);
      requireHeight(signed.header.height, seen);
      this.#seen.header.record(signed.header.height);
      this.#seen.state.record(signed.header.height - 1n);
      return signed;
    });
  }

  /** Reads the latest state. The response has the application's error, if there is one. */
  query(path: string, data: Uint8Array): Promise<AbciResponse> {
    return this.#queryLatest(path, data, (response) => response);
  }

  /** As `query`, but it throws the application's error, after it has tried the other endpoints. */
  read(path: string, data: Uint8Array): Promise<AbciResponse> {
    return this.#queryLatest(path, data, (response) => requireSuccess(path, response));
  }

  /** As `read`, with a proof in the state after this height. */
  prove(path: string, data: Uint8Array, height: bigint): Promise<AbciResponse> {
    const params = { path, data: toHex(data), height: String(height), prove: true };
    return this.endpoints.call(async (node) => {
      const response = await node.call('abci_query', params, abciQueryResult, MAX_PROOF_BYTES);
      if (NO_STATE.test(response.log)) requireHeight((await node.call('status', {}, statusResult)).height, height);
      if ([0n, height].includes(requireSuccess(path, response).height)) return response;
      throw invalidResponse(`it proves height ${response.height} instead of ${height}`);
    });
  }

  /** The oldest transactions that meet all conditions, from the first endpoint with any. No value may have a quote. */
  async search(conditions: Conditions): Promise<IndexedTransaction[]> {
    const searching = this.endpoints.call(async (node) => {
      const found = await this.#search(node, conditions);
      if (found.length > 0) return found;
      throw new CodedError('IBC_PACKET_UNAVAILABLE', 'The index has no such transaction.');
    });
    return (await orNull(searching, 'IBC_PACKET_UNAVAILABLE')) ?? [];
  }

  /** A recent transaction, so one endpoint is enough. A miss proves nothing, because the node may be behind. */
  async transaction(hash: string): Promise<IndexedTransaction | undefined> {
    return (await this.endpoints.call((node) => this.#search(node, { 'tx.hash': hash })))[0];
  }

  /** Leaves an endpoint that has returned false data. Its heights may be false too. */
  failOver(): void {
    for (const seen of Object.values(this.#seen)) seen.forget();
    this.endpoints.failOver();
  }

  close(): Promise<void> {
    return this.endpoints.close();
  }

  #queryLatest(path: string, data: Uint8Array, check: (response: AbciResponse) => AbciResponse): Promise<AbciResponse> {
    const seen = this.#seen.state.height;
    return this.endpoints.call(async (node) => {
      const response = await node.call('abci_query', { path, data: toHex(data) }, abciQueryResult);
      // Some errors have no height.
      if (response.height > 0n) requireHeight(response.height, seen);
      this.#seen.state.record(response.height);
      return check(response);
    });
  }

  async #search(node: CometEndpoint, conditions: Conditions): Promise<IndexedTransaction[]> {
    const query = Object.entries(conditions)
      .map(([key, value]) => `${key}='${value}'`)
      .join(' AND ');
    const params = { query, per_page: String(SEARCH_RESULTS), order_by: 'asc' };
    const found = await node.call('tx_search', params, txSearchResult);
    for (const { height } of found) this.#seen.state.record(height);
    return found;
  }
}

function requireSuccess(path: string, response: AbciResponse): AbciResponse {
  if (response.code === 0) return response;
  const data = NO_STATE.test(response.log) || NO_LINK.test(response.log) ? MAY_PASS : {};
  throw new CodedError('IBC_ENDPOINT_ERROR', `The query ${path} failed: ${printable(response.log)}`, data);
}
