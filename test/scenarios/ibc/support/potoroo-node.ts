import { randomBytes } from 'node:crypto';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { type SignedSubmission, Submitter } from '#actors/pocket/relay/chain/submitter.ts';
import { getSupply } from '#api/routes/holders/accounts.ts';
import { getIbcSummary, type IbcSummary, listIbcEntries, listTokenBalances } from '#api/routes/ibc.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { orNull } from '#runtime/errors.ts';

/** The longest list that a node accepts or returns. */
const LIMIT = 1_000;
/** Long enough for a node's restart. */
const VALID_BLOCKS = 200n;

export interface Receipt {
  readonly code: number;
  readonly error: string;
  readonly created: readonly string[];
  readonly fee: bigint;
}

export interface SignedTransaction extends SignedSubmission {
  readonly lastHeight: bigint;
}

/** A Potoroo node, as the user of a channel sees it through the HTTP API. */
export class PotorooNode {
  readonly #api: NodeApi;
  readonly #submitter: Submitter;

  constructor(url: string) {
    this.#api = new NodeApi({ url, address_file: '' });
    this.#submitter = new Submitter(this.#api);
  }

  async height(): Promise<bigint> {
    return this.#api.height();
  }

  async sign(message: Message, seed: Uint8Array): Promise<SignedTransaction> {
    const lastHeight = (await this.height()) + VALID_BLOCKS;
    return { ...(await this.#submitter.sign(message, randomBytes(12).toString('hex'), lastHeight, seed)), lastHeight };
  }

  /** Can be repeated, on any node. */
  async submit({ bytes }: SignedTransaction): Promise<void> {
    const refusal = await this.#submitter.submit(bytes);
    if (refusal !== null) throw new Error(`the transaction was refused: ${refusal.message}`);
  }

  /** Undefined while the transaction is pending, and null once it has expired. */
  async receipt({ hash, lastHeight }: SignedTransaction): Promise<Receipt | null | undefined> {
    const height = await this.height();
    const found = await orNull(this.#api.call(getTx, { hash: toHex(hash) }), 'TX_NOT_FOUND');
    if (found === null) return height >= lastHeight ? null : undefined;
    const { result_code, error, created = [], tx } = found;
    return { code: result_code, error, created, fee: BigInt(tx.txMsg.fee.amount) };
  }

  /** By denomination, `upokt` included. */
  async balances(address: string): Promise<Map<string, bigint>> {
    const request = { address, limit: LIMIT };
    const { balances } = await this.#api.call(listTokenBalances, request);
    return new Map(balances.map(({ denom, amount }) => [denom, BigInt(amount)]));
  }

  /** The uPOKT in the pool `IbcEscrow`, and in all pools and accounts together. */
  async supply(): Promise<{ escrowed: bigint; total: bigint }> {
    const { pools, total, accounts } = await this.#api.call(getSupply, {});
    const escrow = pools.find(({ address }) => address === toHex(POOL_IBC_ESCROW));
    return { escrowed: BigInt(escrow?.amount ?? 0), total: BigInt(total.amount) + BigInt(accounts.amount) };
  }

  /** Clients, channels, open packets, escrows and the supply of each voucher. */
  summary(): Promise<IbcSummary> {
    return this.#api.call(getIbcSummary, { limit: LIMIT });
  }

  /** All values of the trie `ibc` whose keys have this prefix, in hex. */
  async entries(prefix: string): Promise<Map<string, string>> {
    const entries = new Map<string, string>();
    let cursor: string | undefined;
    do {
      const page = await this.#api.call(listIbcEntries, { prefix, cursor, limit: LIMIT });
      for (const { key, value } of page.entries) entries.set(key, value);
      cursor = page.next_cursor;
    } while (cursor !== undefined);
    return entries;
  }

  close(): Promise<void> {
    return this.#api.close();
  }
}
