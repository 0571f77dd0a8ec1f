import { create, toBinary } from '@bufbuild/protobuf';
import { CodedError } from '../../../../runtime/errors.ts';
import { sha256 } from '../../../../wasm/hash/hash.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import {
  QueryAccountInfoRequestSchema,
  QueryAccountInfoResponseSchema,
  SimulateRequestSchema,
  SimulateResponseSchema,
} from '../../chain/gen/cosmos/sdk_pb.ts';
import type { Packed } from '../../chain/ibc/messages.ts';
import type { CosmosChainConfig } from '../config.ts';
import { cosmosAddress } from '../core/cosmos/address.ts';
import { broadcastResult, type CometEvent, statusResult } from '../core/cosmos/comet-json.ts';
import { type CosmosTransaction, expectedSequence, signCosmosTransaction } from '../core/cosmos/transaction.ts';
import { decodeResponse, quote } from '../core/untrusted.ts';
import type { CometRpc } from './comet-rpc.ts';
import { poll } from './poll.ts';

/** Twenty blocks of a slow chain. */
const COMMIT_TIMEOUT_MS = 120_000;
/** Another user of the account can take a sequence between two attempts. */
const MAX_SEQUENCE_ATTEMPTS = 8;
/** ibc-go's mempool check refuses a transaction whose packets have all been delivered by another relayer. */
const REDUNDANT = { codespace: 'channel', code: 22 };

type Draft = Omit<CosmosTransaction, 'gasLimit'>;

/** Sends an account's transactions to a Cosmos chain, one at a time. */
export class CosmosAccount {
  readonly address: string;
  readonly #rpc: CometRpc;
  readonly #config: CosmosChainConfig;
  readonly #secretKey: Uint8Array;
  readonly #signal: AbortSignal;
  /** Each caller awaits its transaction, so the queue is no longer than the number of loops. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(rpc: CometRpc, config: CosmosChainConfig, secretKey: Uint8Array, signal: AbortSignal) {
    this.address = cosmosAddress(secretKey, config.address_prefix);
    this.#rpc = rpc;
    this.#config = config;
    this.#secretKey = secretKey;
    this.#signal = signal;
  }

  /** Resolves with the events of the committed transaction. @throws IBC_TX_*, IBC_ACCOUNT_UNFUNDED */
  send(messages: readonly Packed[]): Promise<CometEvent[]> {
    const result = this.#queue.then(() => this.#send(messages));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  async #send(messages: readonly Packed[]): Promise<CometEvent[]> {
    const [{ chainId }, account] = await Promise.all([this.#rpc.call('status', {}, statusResult), this.#readAccount()]);
    let draft: Draft = { messages, chainId, gasPrice: this.#config.gas_price, ...account };
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#broadcast({ ...draft, gasLimit: await this.#estimateGas(draft) });
      } catch (error) {
        // The committed sequence does not count the account's transactions in the mempool.
        const sequence = error instanceof CodedError ? expectedSequence(error.message) : null;
        if (sequence === null) throw error;
        if (attempt === MAX_SEQUENCE_ATTEMPTS) {
          throw new CodedError(
            'IBC_TX_REJECTED',
            `Another program keeps using ${this.address}. Give each its own key.`,
          );
        }
        draft = { ...draft, sequence };
      }
    }
  }

  async #readAccount(): Promise<Pick<Draft, 'accountNumber' | 'sequence'>> {
    const request = create(QueryAccountInfoRequestSchema, { address: this.address });
    const { code, log, value } = await this.#rpc.query(
      '/cosmos.auth.v1beta1.Query/AccountInfo',
      toBinary(QueryAccountInfoRequestSchema, request),
    );
    const info = code === 0 ? decodeResponse(QueryAccountInfoResponseSchema, value).info : undefined;
    if (info !== undefined) return { accountNumber: info.accountNumber, sequence: info.sequence };
    const message = `Cannot read the account ${this.address}. Send funds to it, and check address_prefix: ${quote(log)}`;
    throw new CodedError('IBC_ACCOUNT_UNFUNDED', message);
  }

  async #estimateGas(draft: Draft): Promise<bigint> {
    const { gas_multiplier, max_gas } = this.#config;
    // With a gas limit of 1 the simulation includes the cost of paying a fee, and the transaction is useless to the endpoint.
    const txBytes = signCosmosTransaction({ ...draft, gasLimit: 1n }, this.#secretKey);
    const { code, log, value } = await this.#rpc.query(
      '/cosmos.tx.v1beta1.Service/Simulate',
      toBinary(SimulateRequestSchema, create(SimulateRequestSchema, { txBytes })),
    );
    if (code !== 0) {
      const isAboutFee = /insufficient funds/.test(log) && !/failed to execute message/.test(log);
      throw new CodedError(isAboutFee ? 'IBC_TX_REJECTED' : 'IBC_TX_FAILED', `The simulation failed: ${quote(log)}`);
    }
    const gasUsed = Number(decodeResponse(SimulateResponseSchema, value).gasInfo?.gasUsed ?? 0n);
    if (gasUsed <= max_gas) return BigInt(Math.min(Math.ceil(gasUsed * gas_multiplier), max_gas));
    throw new CodedError('IBC_TX_FAILED', `The transaction needs ${gasUsed} gas, but max_gas is ${max_gas}.`);
  }

  async #broadcast(transaction: CosmosTransaction): Promise<CometEvent[]> {
    const bytes = signCosmosTransaction(transaction, this.#secretKey);
    const params = { tx: Buffer.from(bytes).toString('base64') };
    const admission = await this.#rpc.call('broadcast_tx_sync', params, broadcastResult).catch((error: unknown) => {
      // Signatures are deterministic, so an earlier run, or a second relayer with this key, may have sent the same bytes.
      if (error instanceof CodedError && error.message.includes('tx already exists in cache')) return null;
      throw error;
    });
    if (admission?.codespace === REDUNDANT.codespace && admission.code === REDUNDANT.code) return [];
    if (admission !== null && admission.code !== 0) {
      throw new CodedError('IBC_TX_REJECTED', `The node rejected the transaction: ${quote(admission.log)}`);
    }

    const hash = toHex(sha256(bytes)).toUpperCase();
    const find = async () => (await this.#rpc.search({ 'tx.hash': hash }))[0];
    const committed = await poll(find, COMMIT_TIMEOUT_MS, this.#signal);
    if (committed === undefined) throw new CodedError('IBC_TX_UNCONFIRMED', `Transaction ${hash} was not committed.`);
    if (committed.code === 0) return committed.events;
    throw new CodedError('IBC_TX_FAILED', `Transaction ${hash} failed: ${quote(committed.log)}`);
  }
}
