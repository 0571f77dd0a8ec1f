import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { type LoadAccount, loadAccounts } from '#load/generator/accounts.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';

const CLIENTS = 2;
/** Their record covers several disk sectors. */
const TRANSFERS = 10;
const PAUSE_MS = 50;

const resultsSchema = z.object({ results: z.array(z.object({ code: z.int() })) });
const balanceSchema = z.object({ balance: z.string().transform(Number) });

/** Transfers of 1 uPOKT to a new account. Its balance counts the committed ones, even after their blocks are pruned. */
interface Batch {
  readonly recipient: string;
  readonly transactions: Uint8Array[];
}

/** Submits transfers without ever retrying one, so that nothing but the node can save an acknowledged transfer. */
export class Clients {
  /** The last height that the node reported. */
  height = 0;
  readonly #client: NodeClient;
  readonly #senders: LoadAccount[];
  readonly #genesis: Genesis;
  /** The recipients of the acknowledged batches. */
  readonly #acknowledged: string[] = [];
  readonly #loops: Promise<void>[];
  #isStopped = false;

  constructor(url: string, seed: Uint8Array, genesis: Genesis) {
    this.#client = new NodeClient(url);
    this.#senders = loadAccounts(seed);
    this.#genesis = genesis;
    this.#loops = Array.from({ length: CLIENTS }, () => this.#loop());
  }

  /** In transfers. */
  get acknowledged(): number {
    return this.#acknowledged.length * TRANSFERS;
  }

  /** Counts a batch as acknowledged once `store` has put it where the node must find it. */
  async add(store: (transactions: Uint8Array[]) => Promise<unknown>): Promise<void> {
    const { recipient, transactions } = this.#sign();
    await store(transactions);
    this.#acknowledged.push(recipient);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  async isMempoolEmpty(): Promise<boolean> {
    const page = await this.#client.requestJson('/v1/query/unconfirmed_txs', {}, z.object({ total_txs: z.int() }));
    return page.total_txs === 0;
  }

  /** Counts the acknowledged transfers that are not committed, and those that were applied again. */
  async audit(): Promise<{ lost: number; repeated: number }> {
    const counts = { lost: 0, repeated: 0 };
    for (const address of this.#acknowledged) {
      const { balance } = await this.#client.requestJson('/v1/query/balance', { address }, balanceSchema);
      counts.lost += Math.max(0, TRANSFERS - balance);
      counts.repeated += Math.max(0, balance - TRANSFERS);
    }
    return counts;
  }

  close(): void {
    this.#isStopped = true;
    this.#client.close();
  }

  async #loop(): Promise<void> {
    while (!this.#isStopped) {
      // The node is down most of the time.
      await this.#submit().catch(() => undefined);
      await sleep(PAUSE_MS);
    }
  }

  async #submit(): Promise<void> {
    this.height = await latestHeight(this.#client);
    await this.add(async (transactions) => {
      const body = { raw_hex_bytes: transactions.map(toHex) };
      const { results } = await this.#client.requestJson('/v1/client/broadcast_txs_sync', body, resultsSchema);
      if (results.some(({ code }) => code !== 0)) throw new Error('refused');
    });
  }

  #sign(): Batch {
    const { networkId, txWindowBlocks } = this.#genesis;
    const to = randomBytes(20);
    const validUntilHeight = BigInt(this.height + txWindowBlocks - 1);
    const transactions = Array.from({ length: TRANSFERS }, (_, index) => {
      const { address: from, seed } = this.#senders[(to[0]! + index) % this.#senders.length]!;
      const message = { type: 'utility.MessageSend', from, to, amount: 1n } as const;
      return signTransaction({ message, nonce: String(index), networkId, validUntilHeight }, seed).bytes;
    });
    return { recipient: toHex(to), transactions };
  }
}
