import { printable } from '#api/client/node-error.ts';
import { searchedIn } from '#api/client/transaction-search.ts';
import { listTxHashes } from '#api/routes/blocks.ts';
import { getHealth } from '#api/routes/node.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { broadcastTxSync } from '#api/routes/transactions/broadcast.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { isAccepted, RESULT_SENDER_LIMIT, RESULT_TOO_FAR } from '#chain/transactions/submission-codes.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { orNull } from '#runtime/errors.ts';
import { fetchBalance } from './fee-budget.ts';
import { type Caller, convertAnswer } from './node-api.ts';
import { fetchSession, NO_SESSION, OPEN_SESSION } from './session-api.ts';

/** For a list of hashes from a committed height on. A node that lists no block is behind. */
const COMMITTED_RANGE = { isBehind: (result: unknown) => Array.isArray(result) && result.length === 0 };

export interface SignedSubmission {
  readonly bytes: Uint8Array;
  readonly hash: Uint8Array;
}

/** A claim, report or proof, with the last block that can contain it. */
export interface Submission {
  readonly message: Message;
  readonly nonce: string;
  readonly seed: Uint8Array;
  readonly lastHeight: bigint;
}

interface Refusal {
  readonly code: number;
  readonly message: string;
}

/** Signs, submits and finds transactions. All methods throw the errors of NodeApi. */
export class Submitter {
  readonly #api: Caller;
  #networkId: string | undefined;

  constructor(api: Caller) {
    this.#api = api;
  }

  /** The same arguments give the same bytes, so a transaction can be resubmitted and found after a restart. */
  async sign(message: Message, nonce: string, validUntilHeight: bigint, seed: Uint8Array): Promise<SignedSubmission> {
    return signTransaction({ message, nonce, networkId: await this.networkId(), validUntilHeight }, seed);
  }

  async networkId(): Promise<string> {
    this.#networkId ??= (await this.#api.call(getHealth)).network_id;
    return this.#networkId;
  }

  /** uPOKT of an account. @param height by default, the node's tip */
  balance(address: string, height?: bigint): Promise<bigint> {
    return fetchBalance(this.#api, address, height);
  }

  /**
   * True if a record names another session than the chain has at its height. It was then served on another network, or
   * on a branch that was rolled back, and could not be proved.
   */
  async isForeign(sessionId: Uint8Array, application: string, service: string, height: bigint): Promise<boolean> {
    const lookup = fetchSession(this.#api, application, service, height, OPEN_SESSION);
    const session = await orNull(lookup, ...NO_SESSION);
    return session !== null && !equalBytes(session.session_id, sessionId);
  }

  /** A committed block's beacon, which is its hash in protocol version 1. Null if the node has pruned the block. */
  async beacon(height: bigint): Promise<Uint8Array | null> {
    const block = await this.block(height);
    return block === undefined ? null : convertAnswer('beacon', () => fromHex(block.beacon ?? block.block_hash));
  }

  /** A committed block's hashes and time. Undefined if the node has pruned it. */
  protected async block(height: bigint): Promise<ResponseOf<typeof listTxHashes>[number] | undefined> {
    const lookup = this.#api.call(listTxHashes, { from: height, to: height }, COMMITTED_RANGE);
    return (await orNull(lookup, 'HEIGHT_PRUNED'))?.[0];
  }

  /**
   * The height of the block that contains a transaction. Null only if one response shows, for each block up to `last`,
   * that the transaction is not in it or that the block is pruned.
   * @param last a committed height
   */
  async heightOf(hash: Uint8Array, last: bigint): Promise<bigint | null> {
    const isBehind = (result: unknown): boolean => (searchedIn(result)?.to ?? last) < last;
    try {
      return BigInt((await this.#api.call(getTx, { hash: toHex(hash) }, { isBehind })).height);
    } catch (error) {
      if (searchedIn(error) === undefined) throw error;
      return null;
    }
  }

  /**
   * Submits a transaction that is valid until its window closes. Before protocol version 4, `tx_window_blocks` can
   * forbid that. Only the genesis file has this limit, so the lifetime is halved until the node accepts it: at most 20
   * times for the longest window. Call it at every height, because a shortened transaction can expire.
   * @returns null if the node has this transaction or an earlier one for the same seat, and the reason otherwise
   */
  async submitInWindow({ message, nonce, seed, lastHeight }: Submission, nextHeight: bigint): Promise<Refusal | null> {
    for (let blocks = lastHeight - nextHeight; ; blocks /= 2n) {
      const refusal = await this.submit((await this.sign(message, nonce, nextHeight + blocks, seed)).bytes);
      if (refusal?.code === RESULT_SENDER_LIMIT) return null;
      if (refusal?.code !== RESULT_TOO_FAR || blocks === 0n) return refusal;
    }
  }

  /**
   * As `heightOf`, once the window has closed. It does not find a shortened transaction, which has another hash. That
   * one is never in the window's last block, so the state before that block shows its effect.
   */
  async heightInWindow({ message, nonce, seed, lastHeight }: Submission): Promise<bigint | null> {
    return this.heightOf((await this.sign(message, nonce, lastHeight, seed)).hash, lastHeight);
  }

  /** Returns null if the node accepts the transaction, and the reason otherwise. */
  async submit(transaction: Uint8Array): Promise<Refusal | null> {
    const { code, message } = await this.#api.call(broadcastTxSync, { raw_hex_bytes: toHex(transaction) });
    return isAccepted(code) ? null : { code, message: printable(message) };
  }
}
