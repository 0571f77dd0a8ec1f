import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { proveAccount } from '#api/routes/proofs.ts';
import { broadcastTxsSync } from '#api/routes/transactions/broadcast.ts';
import { listAccountTxs, listTxs } from '#api/routes/transactions/transactions.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { isAccepted, RESULT_EXPIRED } from '#chain/transactions/submission-codes.ts';
import { loadAccounts } from '#load/generator/accounts.ts';
import type { SignedTransaction } from '#load/generator/plan.ts';
import { TransactionSource } from '#load/generator/transactions.ts';
import type { LocalnetLayout, NodeStatus } from '#local-network/files.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { loadKeysOf } from '#test/support/checks/load.ts';
import { LIMIT_MS, pauseBetweenPolls, retryUntil } from '#test/support/command.ts';
import { listen } from './listen.ts';
import type { Tally } from './tally.ts';

/** A rate per second would make the size of the retained blocks depend on the machine's speed. */
const TRANSFERS_PER_BLOCK = 4;
const MAX_TRANSFERS_PER_REQUEST = 250;
/** Each second. */
const NEW_ACCOUNTS = 5;
const EXPIRING_TRANSFERS = 10;
/** `TransactionSource` makes a transfer valid for half of so short a window. */
const SHORT_WINDOW_BLOCKS = 100;
/** Queries and subscriptions begin this many blocks back, which is within the history and the states kept for proofs. */
const RECENT_BLOCKS = 20n;
/**
 * With very short blocks, a follower syncs, and commits many at once. Queries see them a moment before its mempool does,
 * so the load signs as if the height were this much lower.
 */
const MEMPOOL_LAG_BLOCKS = 200n;
const COMMIT_POLL_MS = 400;

/** The clients of the nodes. Each checks the answers that it gets. */
export class NodeLoad {
  readonly #tally: Tally;
  readonly #urls: readonly string[];
  readonly #clients: readonly NodeClient[];
  readonly #lasting: TransactionSource;
  readonly #expiring: TransactionSource;
  readonly #addresses: readonly string[];

  constructor(nodes: readonly NodeStatus[], layout: LocalnetLayout, tally: Tally) {
    const keys = loadKeysOf(layout);
    this.#tally = tally;
    this.#urls = nodes.map(({ rpc_url }) => rpc_url);
    this.#clients = this.#urls.map((url) => new NodeClient(url));
    this.#lasting = new TransactionSource(keys);
    this.#expiring = new TransactionSource({ ...keys, txWindowBlocks: SHORT_WINDOW_BLOCKS });
    this.#addresses = loadAccounts(keys.seed).map(({ address }) => toHex(address));
  }

  /** Resolves after the tally's signal has ended it. */
  async run(): Promise<void> {
    const tally = this.#tally;
    await Promise.all([
      tally.repeat('A transfer to a new account', 1_000, (turn) => this.#createAccounts(turn)),
      tally.repeat('An expiring transfer', 1_000, (turn) => this.#sendExpiring(turn)),
      ...this.#commonLoops(0n),
    ]);
    for (const client of this.#clients) client.close();
  }

  /** The same for very short blocks, with a state that does not grow. */
  async runWithFixedAccounts(): Promise<void> {
    await Promise.all([
      this.#tally.repeat('A transfer', 100, (turn) => this.#send(turn)),
      ...this.#commonLoops(MEMPOOL_LAG_BLOCKS),
    ]);
    for (const client of this.#clients) client.close();
  }

  #commonLoops(lagBlocks: bigint): Promise<void>[] {
    const tally = this.#tally;
    return [
      tally.repeat('An expired transfer', 1_000, (turn) => this.#sendExpired(turn, lagBlocks)),
      tally.repeat('A query', 1_000, (turn) => this.#query(turn)),
      tally.repeat('A subscription', 500, (turn) => this.#subscribe(turn)),
      tally.repeat('An event stream', 1_000, (turn) => this.#stream(turn)),
    ];
  }

  async #send(turn: number): Promise<void> {
    const client = pick(this.#clients, turn);
    const height = await client.height();
    const due = TRANSFERS_PER_BLOCK * Number(height) - (this.#tally.work.transfers ?? 0);
    const length = Math.min(due, MAX_TRANSFERS_PER_REQUEST);
    if (length <= 0) return;
    await commit(
      client,
      Array.from({ length }, () => this.#lasting.next(height - MEMPOOL_LAG_BLOCKS)),
    );
    this.#tally.count('transfers', length);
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

  async #sendExpired(turn: number, lagBlocks: bigint): Promise<void> {
    const client = pick(this.#clients, turn);
    const signedAt = (await client.height()) - BigInt(SHORT_WINDOW_BLOCKS) - lagBlocks;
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
}

function pick<T>(list: readonly T[], turn: number): T {
  return list[turn % list.length]!;
}

async function recentHeight(client: NodeClient): Promise<bigint> {
  const height = await client.height();
  return height > RECENT_BLOCKS ? height - RECENT_BLOCKS : 1n;
}

/** The client repeats a request that a syncing node has answered, and the repeat finds duplicates. */
async function submit(client: NodeClient, transactions: readonly SignedTransaction[], expected: number): Promise<void> {
  let tries = 0;
  const request = { raw_hex_bytes: transactions.map(({ bytes }) => bytes) };
  const { results } = await client.call(broadcastTxsSync, request, { onTry: () => tries++ });
  for (const { code, message } of results) {
    const wasAccepted = tries > 1 && isAccepted(code);
    assert.equal(wasAccepted ? 0 : code, expected, `result ${code}: ${message}`);
  }
}

/** Submits transactions, and waits until the last is in a block. */
async function commit(client: NodeClient, transactions: readonly SignedTransaction[]): Promise<void> {
  await submit(client, transactions, 0);
  const isCommitted = async () => (await client.transaction(transactions.at(-1)!.hash)) !== null;
  await retryUntil('the transfer is committed', isCommitted, LIMIT_MS, pauseBetweenPolls(COMMIT_POLL_MS));
}
