import assert from 'node:assert/strict';
import type { EthereumBackend } from '#actors/pocket/gateway/testing/ethereum-backend.ts';
import { hex } from '#actors/pocket/gateway/testing/forking-chain.ts';
import type { LocalnetStatus } from '#local-network/files.ts';
import { OWN_SERVICE } from '#local-network/setup/relays.ts';
import { LIMIT_MS } from '#test/support/command.ts';
import { listen } from './listen.ts';
import { ETHEREUM_SERVICE } from './network.ts';
import type { Tally } from './tally.ts';

/** More than the gateway's `finality_depth`, so that it caches the block. */
const FINAL_BLOCKS = 80;
const BACKEND_BLOCK_MS = 500;

/** The clients of the gateway. Each checks the answers that it gets. */
export class RelayLoad {
  readonly #tally: Tally;
  readonly #backend: EthereumBackend;
  readonly #gatewayUrl: string;

  constructor(status: LocalnetStatus, backend: EthereumBackend, tally: Tally) {
    this.#tally = tally;
    this.#backend = backend;
    this.#gatewayUrl = `http://127.0.0.1:${status.relays!.gateway.port}/v1`;
  }

  /** Resolves after the tally's signal has ended it. */
  async run(): Promise<void> {
    // The last subscription needs blocks after the signal.
    const mining = setInterval(() => this.#backend.advanceTo(this.#backend.head + 1), BACKEND_BLOCK_MS);
    await Promise.all([
      this.#tally.repeat('A relay', 500, (turn) => this.#relay(turn)),
      this.#tally.repeat('A relayed subscription', 1_000, (turn) => this.#subscribeToBackend(turn)),
    ]);
    clearInterval(mining);
  }

  /** One relay to a validator's API, and three to the Ethereum backend, of which the gateway caches one. */
  async #relay(turn: number): Promise<void> {
    const { head } = this.#backend;
    const calls = [
      ['eth_blockNumber'],
      ['eth_getBlockByNumber', hex(head - FINAL_BLOCKS), false],
      turn % 2 === 0 ? ['eth_getLogs', { fromBlock: hex(head - 3), toBlock: hex(head - 2) }] : ['eth_chainId'],
    ];
    await Promise.all([
      this.#callGateway(`${OWN_SERVICE}/v1/query/height`, 'height'),
      ...calls.map(([method, ...params]) =>
        this.#callGateway(ETHEREUM_SERVICE, 'result', { jsonrpc: '2.0', id: turn, method, params }),
      ),
    ]);
  }

  async #callGateway(path: string, field: string, call?: object): Promise<void> {
    const post = call && {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(call),
    };
    const response = await fetch(`${this.#gatewayUrl}/${path}`, { ...post, signal: AbortSignal.timeout(LIMIT_MS) });
    const text = await response.text();
    assert.ok(response.ok && field in JSON.parse(text), `status ${response.status}: ${text}`);
    this.#tally.count('relays');
  }

  /** Every fifth subscription outlasts a session, and so moves to the next. */
  async #subscribeToBackend(turn: number): Promise<void> {
    const request = { jsonrpc: '2.0', id: 1, method: 'eth_subscribe', params: ['newHeads'] };
    const count = turn % 5 === 0 ? 15 : 1;
    await listen(`${this.#gatewayUrl}/${ETHEREUM_SERVICE}`, turn, { request, pattern: 'eth_subscription', count });
    this.#tally.count('relayed_subscriptions');
  }
}
