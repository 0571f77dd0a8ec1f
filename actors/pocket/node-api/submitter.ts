import * as z from 'zod';
import { orNull } from '../../../runtime/errors.ts';
import { equalBytes, fromHex, toHex } from '../chain/encoding/hex.ts';
import type { Message } from '../chain/transactions/messages.ts';
import { isAccepted } from '../chain/transactions/submission-codes.ts';
import { signTransaction } from '../chain/transactions/transaction.ts';
import { fetchBalance } from './fee-budget.ts';
import type { NodeApi } from './node-api.ts';
import { fetchSession } from './session-api.ts';

/** The chain refuses a claim or report for such a session anyway. */
const NO_SESSION = ['SESSION_UNKNOWN', 'SESSION_APPLICATION_UNKNOWN', 'SESSION_EMPTY'];

const blockSchema = z.object({ block: z.object({ block_header: z.object({ network_id: z.string() }) }) });
const hashSchema = z.string().regex(/^[0-9a-f]{64}$/);
const hashesSchema = z.array(z.object({ block_hash: hashSchema, beacon: hashSchema.optional() }));
const submitSchema = z.object({ code: z.int(), message: z.string() });
const txSchema = z.object({ height: z.int().transform(BigInt) });

export interface SignedSubmission {
  readonly bytes: Uint8Array;
  readonly hash: Uint8Array;
}

/** Signs, submits and finds the transactions of a session's claim and proof windows. All methods throw the errors of NodeApi. */
export class Submitter {
  readonly #api: Pick<NodeApi, 'ask'>;
  #networkId: string | undefined;

  constructor(api: Pick<NodeApi, 'ask'>) {
    this.#api = api;
  }

  /** The same arguments give the same bytes, so a transaction can be resubmitted and found after a restart. */
  async sign(message: Message, nonce: string, validUntilHeight: bigint, seed: Uint8Array): Promise<SignedSubmission> {
    return signTransaction({ message, nonce, networkId: await this.networkId(), validUntilHeight }, seed);
  }

  async networkId(): Promise<string> {
    this.#networkId ??= (await this.#api.ask('/v1/query/block', {}, blockSchema)).block.block_header.network_id;
    return this.#networkId;
  }

  /** uPOKT of an account at the tip. */
  balance(address: string): Promise<bigint> {
    return fetchBalance(this.#api, address);
  }

  /**
   * True if a record names another session than the chain has at its height. It was then served on another network, or on a
   * branch that was rolled back, and could not be proved.
   */
  async isForeign(sessionId: Uint8Array, application: string, service: string, height: bigint): Promise<boolean> {
    // Height 0 would select the next session.
    const session = await orNull(fetchSession(this.#api, application, service, height || 1n), ...NO_SESSION);
    return session !== null && !equalBytes(session.session_id, sessionId);
  }

  /** A block's beacon, which is its hash in protocol version 1. Null if the node does not have the block. */
  async beacon(height: bigint): Promise<Uint8Array | null> {
    const answer = this.#api.ask(`/v1/query/tx_hashes?from=${height}&to=${height}`, null, hashesSchema);
    const [block] = (await orNull(answer, 'HEIGHT_PRUNED')) ?? [];
    return block === undefined ? null : fromHex(block.beacon ?? block.block_hash);
  }

  /** The height of the block that contains a transaction. Null if there is none. */
  async heightOf(hash: Uint8Array): Promise<bigint | null> {
    const answer = this.#api.ask('/v1/query/tx', { hash: toHex(hash) }, txSchema);
    return (await orNull(answer, 'TX_NOT_FOUND'))?.height ?? null;
  }

  /** Returns null if the node accepts the transaction, and the reason otherwise. */
  async submit(transaction: Uint8Array): Promise<{ code: number; message: string } | null> {
    const request = { raw_hex_bytes: toHex(transaction) };
    const answer = await this.#api.ask('/v1/client/broadcast_tx_sync', request, submitSchema);
    return isAccepted(answer.code) ? null : answer;
  }
}
