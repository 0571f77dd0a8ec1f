import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { on, once } from 'node:events';
import { WebSocket } from 'ws';
import { proveAccount } from '../../actors/pocket/api/routes/proofs.ts';
import { broadcastTxsSync } from '../../actors/pocket/api/routes/transactions/broadcast.ts';
import { listAccountTxs, listTxs } from '../../actors/pocket/api/routes/transactions/transactions.ts';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { RESULT_EXPIRED } from '../../actors/pocket/chain/transactions/submission-codes.ts';
import type { EthereumBackend } from '../../actors/pocket/gateway/testing/ethereum-backend.ts';
import { hex } from '../../actors/pocket/gateway/testing/forking-chain.ts';
import type { LocalnetLayout, LocalnetStatus } from '../../local-network/files.ts';
import { loadAccounts } from '../../local-network/load/accounts.ts';
import { type SignedTransaction, TransactionSource } from '../../local-network/load/transactions.ts';
import { OWN_SERVICE } from '../../local-network/setup/relays.ts';
import { NodeClient } from '../../sdk/node/node-client.ts';
import { loadKeysOf } from '../../test/support/checks/load.ts';
import { LIMIT_MS, pauseBetweenPolls, retryUntil } from '../../test/support/command.ts';
import { ETHEREUM_SERVICE } from './network.ts';
import type { Tally } from './tally.ts';

/** Each second. */
const NEW_ACCOUNTS = 5;
const EXPIRING_TRANSFERS = 10;
/** `TransactionSource` makes a transfer valid for half of so short a window. */
const SHORT_WINDOW_BLOCKS = 100;
/** Queries and subscriptions begin this many blocks back, which is within the history and the states kept for proofs. */
const RECENT_BLOCKS = 20n;
/** More than the gateway's `finality_depth`, so that it caches the block. */
const FINAL_BLOCKS = 80;
const COMMIT_POLL_MS = 400;
const BACKEND_BLOCK_MS = 500;

/** The clients of the validators and of the gateway. Each checks the answers that it gets. */
export class MixedLoad {
  readonly #tally: Tally;
  readonly #backend: EthereumBackend;
  readonly #urls: readonly string[];
  readonly #clients: readonly NodeClient[];
  readonly #gatewayUrl: string;
  readonly #lasting: TransactionSource;
  readonly #expiring: TransactionSource;
  readonly #addresses: readonly string[];

  constructor(status: LocalnetStatus, layout: LocalnetLayout, backend: EthereumBackend, tally: Tally) {
    const keys = loadKeysOf(layout);
    this.#tally = tally;
    this.#backend = backend;
    this.#urls = status.nodes.slice(0, status.validators).map(({ rpc_url }) => rpc_url);
    this.#clients = this.#urls.map((url) => new NodeClient(url));
    this.#gatewayUrl = `http://127.0.0.1:${status.relays!.gateway.port}/v1`;
    this.#lasting = new TransactionSource(keys);
    this.#expiring = new TransactionSource({ ...keys, txWindowBlocks: SHORT_WINDOW_BLOCKS });
    this.#addresses = loadAccounts(keys.seed).map(({ address }) => toHex(address));
  }

  /** Resolves after the tally's signal has ended it. */
  async run(): Promise<void> {
    const tally = this.#tally;
    // The last subscription needs blocks after the signal.
    const mining = setInterval(() => this.#backend.advanceTo(this.#backend.head + 1), BACKEND_BLOCK_MS);
    await Promise.all([
      tally.repeat('A transfer to a new account', 1_000, (turn) => this.#createAccounts(turn)),
      tally.repeat('An expiring transfer', 1_000, (turn) => this.#sendExpiring(turn)),
      tally.repeat('An expired transfer', 1_000, (turn) => this.#sendExpired(turn)),
      tally.repeat('A query', 1_000, (turn) => this.#query(turn)),
      tally.repeat('A relay', 500, (turn) => this.#relay(turn)),
      tally.repeat('A subscription', 500, (turn) => this.#subscribe(turn)),
      tally.repeat('An event stream', 1_000, (turn) => this.#stream(turn)),
      tally.repeat('A relayed subscription', 1_000, (turn) => this.#subscribeToBackend(turn)),
    ]);
    clearInterval(mining);
    for (const client of this.#clients) client.close();
  }

  async #createAccounts(turn: number): Promise<void> {
    const client = pick(this.#clients, turn);
    const height = await client.height();
    const recipients = Array.from({ length: NEW_ACCOUNTS }, () => randomBytes(20));
    await commit(
      client,
      recipients.map((recipient) => this.#lasting.next(height, recipient)),
    );
    assert.equal(await client.balance(toHex(recipients.at(-1)!)), 1n);
    this.#tally.count('accounts', NEW_ACCOUNTS);
  }

  async #sendExpiring(turn: number): Promise<void> {
    const client = pick(this.#clients, turn + 1);
    const height = await client.height();
    await commit(
      client,
      Array.from({ length: EXPIRING_TRANSFERS }, () => this.#expiring.next(height)),
    );
    this.#tally.count('expiring', EXPIRING_TRANSFERS);
  }

  async #sendExpired(turn: number): Promise<void> {
    const client = pick(this.#clients, turn);
    const signedAt = (await client.height()) - BigInt(SHORT_WINDOW_BLOCKS);
    if (signedAt < 0n) return;
    await submit(client, [this.#expiring.next(signedAt)], RESULT_EXPIRED);
    this.#tally.count('expired');
  }

  async #query(turn: number): Promise<void> {
    const client = pick(this.#clients, turn);
    const address = pick(this.#addresses, turn);
    const height = await recentHeight(client);
    const answers = await Promise.all([
      client.block({ height }),
      client.blockTransactions({ height }),
      client.balance(address, { height }),
      client.actors('validator'),
      client.claims(),
      client.call(listTxs, {}),
      client.call(listAccountTxs, { address }),
      client.call(proveAccount, { address, height: Number(height) }),
    ]);
    this.#tally.count('queries', answers.length);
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

  async #subscribe(turn: number): Promise<void> {
    const url = `${pick(this.#urls, turn)}/v1/subscribe?events=block,transaction,validators,consensus,actor,node`;
    await listen(url, turn, { pattern: '"event":"block"', count: 3 });
    this.#tally.count('subscriptions');
  }

  /** Server-sent events from a past height, with a filter that changes each time. */
  async #stream(turn: number): Promise<void> {
    const client = pick(this.#clients, turn);
    const from = await recentHeight(client);
    const filter = { from, sender: pick(this.#addresses, turn), signal: AbortSignal.timeout(LIMIT_MS) };
    for await (const { event, height } of client.subscribe({ events: ['block', 'transaction'], ...filter })) {
      if (event === 'block' && height > from + RECENT_BLOCKS) return this.#tally.count('subscriptions');
    }
    assert.fail('the stream ended');
  }

  /** Every fifth subscription outlasts a session, and so moves to the next. */
  async #subscribeToBackend(turn: number): Promise<void> {
    const request = { jsonrpc: '2.0', id: 1, method: 'eth_subscribe', params: ['newHeads'] };
    const count = turn % 5 === 0 ? 15 : 1;
    await listen(`${this.#gatewayUrl}/${ETHEREUM_SERVICE}`, turn, { request, pattern: 'eth_subscription', count });
    this.#tally.count('relayed_subscriptions');
  }
}

function pick<T>(list: readonly T[], turn: number): T {
  return list[turn % list.length]!;
}

async function recentHeight(client: NodeClient): Promise<bigint> {
  const height = await client.height();
  return height > RECENT_BLOCKS ? height - RECENT_BLOCKS : 1n;
}

async function submit(client: NodeClient, transactions: readonly SignedTransaction[], expected: number): Promise<void> {
  const { results } = await client.call(broadcastTxsSync, { raw_hex_bytes: transactions.map(({ bytes }) => bytes) });
  for (const { code, message } of results) assert.equal(code, expected, `result ${code}: ${message}`);
}

/** Submits transactions, and waits until the last is in a block. */
async function commit(client: NodeClient, transactions: readonly SignedTransaction[]): Promise<void> {
  await submit(client, transactions, 0);
  const isCommitted = async () => (await client.transaction(transactions.at(-1)!.hash)) !== null;
  await retryUntil('the transfer is committed', isCommitted, LIMIT_MS, pauseBetweenPolls(COMMIT_POLL_MS));
}

/** Waits for `count` messages that contain `pattern`. Every third client then vanishes without closing its WebSocket. */
async function listen(
  url: string,
  turn: number,
  { request, pattern, count }: { request?: object; pattern: string; count: number },
): Promise<void> {
  const socket = new WebSocket(url.replace('http', 'ws'));
  const signal = AbortSignal.timeout(LIMIT_MS);
  const messages = on(socket, 'message', { signal, close: ['close'] });
  try {
    await once(socket, 'open', { signal });
    if (request) socket.send(JSON.stringify(request));
    let seen = 0;
    for await (const [data] of messages) if (`${data}`.includes(pattern) && ++seen === count) return;
    assert.fail('the server closed the WebSocket');
  } finally {
    // Closing a socket that is still connecting is reported as an error.
    socket.on('error', () => undefined);
    if (turn % 3 === 0) socket.terminate();
    else socket.close();
  }
}
