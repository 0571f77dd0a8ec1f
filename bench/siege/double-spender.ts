import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

const FEE_UPOKT = 10_000n;
const BATCH = 500;
const PAUSE_MS = 50;
const WINDOW_BLOCKS = 100n;

const balanceSchema = z.object({ balance: z.coerce.bigint() });
const latestSchema = z.object({
  blocks: z.tuple([z.object({ height: z.coerce.bigint(), proposer: z.string() })]),
});
const answerSchema = z.object({ results: z.array(z.object({ code: z.int() })) });

/**
 * Double-spends by sending many transfers to one node, and a transfer of the whole balance to another. It does so just
 * after the first node has proposed. The next block is usually another node's, which spends the balance and
 * invalidates the many transfers.
 */
export class DoubleSpender {
  readonly #networkId: string;
  readonly #nodes: readonly [NodeClient, NodeClient];
  /** Address of the first node's validator. */
  readonly #target: string;
  /** Two accounts that send their balance back and forth. */
  #seeds: readonly [Uint8Array, Uint8Array];
  #isOver = false;
  #running: Promise<void>;
  accepted = 0;

  constructor(options: {
    networkId: string;
    urls: readonly [string, string];
    target: string;
    seeds: readonly [Uint8Array, Uint8Array];
  }) {
    this.#networkId = options.networkId;
    this.#nodes = [new NodeClient(options.urls[0]), new NodeClient(options.urls[1])];
    this.#target = options.target;
    this.#seeds = options.seeds;
    this.#running = this.#run();
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await this.#running;
    for (const node of this.#nodes) node.close();
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      await this.#spendTwice().catch(() => undefined);
      await sleep(PAUSE_MS);
    }
  }

  async #spendTwice(): Promise<void> {
    const [one, other] = this.#nodes;
    const [from, to] = this.#seeds;
    const address = toHex(addressOf(publicKeyOf(from)));
    const { balance } = await one.requestJson('/v1/query/balance', { address }, balanceSchema);
    const share = balance / BigInt(BATCH) - FEE_UPOKT;
    if (share <= 0n) {
      this.#seeds = [to, from];
      return;
    }
    const { blocks } = await one.requestJson('/v1/query/blocks', { per_page: 1, sort: 'desc' }, latestSchema);
    const { height, proposer } = blocks[0];
    if (proposer !== this.#target) return;
    const pay = (amount: bigint) => this.#transfer(amount, height + WINDOW_BLOCKS);
    const many = Array.from({ length: BATCH }, () => pay(share));
    const [taken, all] = await Promise.all([this.#submit(one, many), this.#submit(other, [pay(balance - FEE_UPOKT)])]);
    this.accepted += taken + all;
  }

  #transfer(amount: bigint, validUntilHeight: bigint): string {
    const [from, to] = this.#seeds.map((seed) => addressOf(publicKeyOf(seed))) as [Uint8Array, Uint8Array];
    const { bytes } = signTransaction(
      {
        message: { type: 'utility.MessageSend', from, to, amount },
        nonce: randomBytes(8).toString('hex'),
        networkId: this.#networkId,
        validUntilHeight,
      },
      this.#seeds[0],
    );
    return toHex(bytes);
  }

  async #submit(node: NodeClient, transactions: readonly string[]): Promise<number> {
    const body = { raw_hex_bytes: transactions };
    const { results } = await node.requestJson('/v1/client/broadcast_txs_sync', body, answerSchema);
    return results.filter(({ code }) => code === 0).length;
  }
}
