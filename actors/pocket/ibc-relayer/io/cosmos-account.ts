import { create, toBinary } from '@bufbuild/protobuf';
import { printable } from '#api/client/node-error.ts';
import { toHex } from '#chain/encoding/hex.ts';
import {
  QueryAccountInfoRequestSchema,
  QueryAccountInfoResponseSchema,
  SimulateRequestSchema,
  SimulateResponseSchema,
} from '#chain/gen/cosmos/sdk_pb.ts';
import type { Packed } from '#chain/ibc/messages.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { CosmosChainConfig } from '../config.ts';
import { cosmosAddress } from '../core/cosmos/address.ts';
import { type AbciResponse, broadcastResult, type IndexedTransaction } from '../core/cosmos/comet-json.ts';
import { raiseGasPrice } from '../core/cosmos/gas-price.ts';
import { classifyRefusal, type Refusal } from '../core/cosmos/refusals.ts';
import { type CosmosTransaction, expectedSequence, signCosmosTransaction } from '../core/cosmos/transaction.ts';
import { ignoreOutage, isOutage, MAY_PASS } from '../core/repeats.ts';
import { MAY_BE_TOO_LARGE } from '../core/transactions.ts';
import { decodeResponse } from '../core/untrusted.ts';
import type { CometRpc } from './comet-rpc.ts';
import { poll } from './poll.ts';

/** After this many blocks a transaction is invalid, so that its fate is known. */
const VALID_BLOCKS = 20n;
/** The wait on a chain that has halted, or is very slow. */
const COMMIT_TIMEOUT_MS = 180_000;
/** A transaction still missing after this many blocks is sent again. A node indexes a block within that time. */
const RESEND_BLOCKS = 2n;
/** A node that takes the same transaction as new this often keeps losing it. */
const MAX_READMISSIONS = 3;
/** An idle chain makes no blocks for a transaction that it has lost, so that is also sent again after this time. */
const RESEND_MS = 10_000;
/** The searches for a transaction whose sequence is used, about 15 s. Any of them may reach a node that is behind. */
const MAX_MISSES = 20;
/** More than can be pending. Forgetting the oldest only makes a lost transaction wait for MAX_MISSES. */
const MAX_SEQUENCES = 1_000;
const STATUS_INTERVAL_MS = 1_000;
/** Each corrects the sequence, the gas price or the timeout height. */
const MAX_ATTEMPTS = 8;
/** A raised gas price is offered for this long. The configured one is then tried again, as a refusal is free. */
const RAISED_PRICE_MS = 60_000;

type Draft = Omit<CosmosTransaction, 'gasLimit' | 'timeoutHeight'>;

interface Refused {
  readonly kind: Refusal;
  readonly log: string;
}

interface Sent {
  readonly transaction: CosmosTransaction;
  readonly bytes: Uint8Array;
  readonly hash: string;
  /** The chain's height when it was sent. */
  readonly height: bigint;
}

/** Sends an account's transactions to a Cosmos chain. They enter the mempool one at a time, and then wait together. */
export class CosmosAccount {
  readonly address: string;
  readonly #rpc: CometRpc;
  readonly #config: CosmosChainConfig;
  readonly #secretKey: Uint8Array;
  /** Each caller awaits its transaction, so the queue is no longer than the number of loops. */
  readonly #queue = new SerialQueue();
  /** The sequences of the latest transactions that were found in a block. */
  readonly #committed = new BoundedMap<bigint, true>(MAX_SEQUENCES);
  #raised = { gasPrice: '', untilMs: 0 };

  constructor(rpc: CometRpc, config: CosmosChainConfig, secretKey: Uint8Array) {
    this.address = cosmosAddress(secretKey, config.address_prefix);
    this.#rpc = rpc;
    this.#config = config;
    this.#secretKey = secretKey;
  }

  /** The price of the next transaction. */
  get gasPrice(): string {
    return performance.now() < this.#raised.untilMs ? this.#raised.gasPrice : this.#config.gas_price;
  }

  /** Waits for the commit. Null if another relayer has done its work. @throws IBC_TX_*, IBC_ACCOUNT_UNFUNDED */
  async send(messages: readonly Packed[], onSent?: (hash: string) => void): Promise<IndexedTransaction | null> {
    const sent = await this.#queue.run(() => this.#admit(messages));
    if (sent === null) return null;
    onSent?.(sent.hash);
    const committed = await this.#confirm(sent);
    if (committed === null) return null;
    this.#committed.set(sent.transaction.sequence, true);
    if (committed.code === 0) return committed;
    const problem = `Transaction ${sent.hash} failed: ${printable(committed.log)}`;
    if (classifyRefusal(committed) !== 'fee') throw new CodedError('IBC_TX_FAILED', problem);
    // A fee market checks the fee again in the block.
    this.#raisePrice(sent.transaction, committed.log);
    throw new CodedError('IBC_TX_REJECTED', problem);
  }

  /** Simulates a transaction, which costs nothing. Returns the node's error, or null. @throws IBC_ACCOUNT_UNFUNDED */
  async tryOut(messages: readonly Packed[]): Promise<string | null> {
    const { code, log } = await this.#simulate(await this.#draft(messages));
    return code === 0 ? null : log;
  }

  async #draft(messages: readonly Packed[]): Promise<Draft> {
    const [{ chainId }, account] = await Promise.all([this.#rpc.status(), this.#readAccount()]);
    return { messages, chainId, gasPrice: this.gasPrice, ...account };
  }

  /** Gets a transaction into the mempool. Null if another relayer has done its work. */
  async #admit(messages: readonly Packed[]): Promise<Sent | null> {
    let draft = await this.#draft(messages);
    let validBlocks = VALID_BLOCKS;
    for (let attempt = 1; ; attempt++) {
      const estimate = await this.#estimateGas(draft);
      const sent = typeof estimate === 'bigint' ? await this.#sign(draft, estimate, validBlocks) : null;
      const refused = sent === null ? (estimate as Refused) : await this.#broadcast(sent);
      if (typeof refused === 'string') return sent;
      if (refused.kind === 'redundant') return null;
      // The committed sequence does not count the account's transactions in the mempool.
      const sequence = expectedSequence(refused.log);
      if (sequence !== null) {
        // A load balancer may have given these bytes to another node first.
        if (sent !== null && sequence > draft.sequence && (await this.#rpc.transaction(sent.hash))) return sent;
        draft = { ...draft, sequence };
      } else if (refused.kind === 'fee') {
        draft = { ...draft, gasPrice: this.#raisePrice(sent?.transaction ?? { ...draft, gasLimit: 1n }, refused.log) };
      } else if (refused.kind === 'expired') {
        validBlocks *= 2n;
      } else {
        throw toError(refused, sent === null);
      }
      if (attempt < MAX_ATTEMPTS) continue;
      if (sequence === null) throw toError(refused, false);
      throw new CodedError('IBC_TX_REJECTED', `Another program keeps using ${this.address}. Give each its own key.`);
    }
  }

  /** @throws IBC_TX_REJECTED if the chain asks for more than max_gas_price */
  #raisePrice({ gasPrice: offered, gasLimit }: Pick<CosmosTransaction, 'gasPrice' | 'gasLimit'>, log: string): string {
    const { gas_price, max_gas_price = gas_price } = this.#config;
    const gasPrice = raiseGasPrice(offered, max_gas_price, gasLimit, log);
    if (gasPrice === null) {
      const problem = `A gas price of ${max_gas_price} is too low. Raise max_gas_price, or change the token of gas_price`;
      throw new CodedError('IBC_TX_REJECTED', `${problem}: ${printable(log)}`);
    }
    this.#raised = { gasPrice, untilMs: performance.now() + RAISED_PRICE_MS };
    return gasPrice;
  }

  async #readAccount(): Promise<Pick<Draft, 'accountNumber' | 'sequence'>> {
    const request = create(QueryAccountInfoRequestSchema, { address: this.address });
    const { code, log, value } = await this.#rpc.query(
      '/cosmos.auth.v1beta1.Query/AccountInfo',
      toBinary(QueryAccountInfoRequestSchema, request),
    );
    const info = code === 0 ? decodeResponse(QueryAccountInfoResponseSchema, value).info : undefined;
    if (info !== undefined) return { accountNumber: info.accountNumber, sequence: info.sequence };
    const message = `Cannot read the account ${this.address}. Send funds to it, and check address_prefix: ${printable(log)}`;
    throw new CodedError('IBC_ACCOUNT_UNFUNDED', message);
  }

  #simulate(draft: Draft): Promise<AbciResponse> {
    // With a gas limit of 1 the simulation includes the cost of paying a fee, and the endpoint cannot use the bytes.
    const txBytes = signCosmosTransaction({ ...draft, gasLimit: 1n }, this.#secretKey);
    const request = toBinary(SimulateRequestSchema, create(SimulateRequestSchema, { txBytes }));
    return this.#rpc.query('/cosmos.tx.v1beta1.Service/Simulate', request);
  }

  async #estimateGas(draft: Draft): Promise<bigint | Refused> {
    const { gas_multiplier, max_gas } = this.#config;
    const response = await this.#simulate(draft).catch((error: unknown) => {
      const { code, message } = toErrorRecord(error);
      if (code !== 'HTTP_TOO_LARGE' && refusalIn(error).kind !== 'size') throw error;
      throw toError({ kind: 'size', log: message }, true);
    });
    if (response.code !== 0) return { kind: classifyRefusal(response), log: response.log };
    const gasUsed = Number(decodeResponse(SimulateResponseSchema, response.value).gasInfo?.gasUsed ?? 0n);
    if (gasUsed <= max_gas) return BigInt(Math.min(Math.ceil(gasUsed * gas_multiplier), max_gas));
    return { kind: 'size', log: `it needs ${gasUsed} gas, but max_gas is ${max_gas}` };
  }

  async #sign(draft: Draft, gasLimit: bigint, validBlocks: bigint): Promise<Sent> {
    const { height } = await this.#rpc.status();
    const transaction = { ...draft, gasLimit, timeoutHeight: height + validBlocks };
    const bytes = signCosmosTransaction(transaction, this.#secretKey);
    return { transaction, bytes, hash: toHex(sha256(bytes)).toUpperCase(), height };
  }

  /** `pending` means that the mempool had the transaction already, or may have it. */
  async #broadcast({ bytes, transaction }: Sent): Promise<Refused | 'admitted' | 'pending'> {
    const params = { tx: Buffer.from(bytes).toString('base64') };
    let tries = 0;
    try {
      return await this.#rpc.endpoints.call(async (node) => {
        tries++;
        const admission = await node.call('broadcast_tx_sync', params, broadcastResult);
        if (admission.code === 0) return 'admitted';
        const expected = expectedSequence(admission.log) ?? transaction.sequence;
        // The simulation has accepted the sequence, so this node may only lack the account's previous transaction.
        if (expected < transaction.sequence) throw new CodedError('IBC_ENDPOINT_ERROR', admission.log, MAY_PASS);
        // An earlier try may have arrived although its response did not.
        if (expected > transaction.sequence && tries > 1) return 'pending';
        return { kind: classifyRefusal(admission), log: admission.log };
      });
    } catch (error) {
      if (tries === 0) throw error;
      const refused = refusalIn(error);
      if (refused.kind === 'size') return refused;
      return isOutage(error) || refused.log.includes('tx already exists in cache') ? 'pending' : refused;
    }
  }

  /**
   * Waits for the block. A mempool drops a transaction silently, so it is sent again, and the answer shows whether it
   * can still be committed. Null if another relayer has done its work. @throws IBC_TX_UNCONFIRMED
   */
  async #confirm(sent: Sent): Promise<IndexedTransaction | null> {
    const { transaction, hash } = sent;
    let resend = { height: sent.height + RESEND_BLOCKS, atMs: performance.now() + RESEND_MS };
    let readmissions = 0;
    let isUsed = false;
    let misses = 0;
    let statusDueMs = performance.now() + STATUS_INTERVAL_MS;
    const check = async (): Promise<IndexedTransaction | 'dropped' | 'redundant' | undefined> => {
      const found = await this.#rpc.transaction(hash);
      if (found !== undefined) return found;
      if (isUsed) return this.#committed.has(transaction.sequence) || ++misses >= MAX_MISSES ? 'dropped' : undefined;
      if (performance.now() < statusDueMs) return undefined;
      const { height } = await this.#rpc.status();
      statusDueMs = performance.now() + STATUS_INTERVAL_MS;
      if (height < resend.height && performance.now() < resend.atMs) return undefined;
      // Unlike a search, this read is as new as the height. Only an unused sequence shows that no block has it.
      isUsed = (await this.#readAccount()).sequence > transaction.sequence;
      if (isUsed) return undefined;
      if (height >= transaction.timeoutHeight! + RESEND_BLOCKS) return 'dropped';
      resend = { height: height + RESEND_BLOCKS, atMs: performance.now() + RESEND_MS };
      const refused = await this.#broadcast(sent);
      if (refused === 'admitted') return ++readmissions < MAX_READMISSIONS ? undefined : 'dropped';
      return refused === 'pending' ? undefined : fateAfterRefusal(refused, transaction.sequence);
    };
    const result = await poll(() => check().catch(ignoreOutage), COMMIT_TIMEOUT_MS, this.#rpc.endpoints.signal);
    if (result === 'redundant') return null;
    if (typeof result === 'object') return result;
    // CometBFT also drops, without an error, a transaction that wants more gas than a block has.
    const data = result === 'dropped' ? MAY_BE_TOO_LARGE : {};
    throw new CodedError('IBC_TX_UNCONFIRMED', `Transaction ${hash} was not committed.`, data);
  }
}

/** What the refusal of a transaction that was sent again says about it. Undefined if it may still be committed. */
function fateAfterRefusal({ kind, log }: Refused, sequence: bigint): 'dropped' | 'redundant' | undefined {
  if (kind === 'busy' || kind === 'expired') return undefined;
  if (kind === 'redundant') return 'redundant';
  // A node that expects a later sequence may have this transaction in its mempool or in a block.
  return (expectedSequence(log) ?? 0n) <= sequence ? 'dropped' : undefined;
}

/** CometBFT and proxies refuse a transaction with an error of the request, where the application returns a code. */
function refusalIn(error: unknown): Refused {
  const { message: log, data } = toErrorRecord(error);
  return { kind: data.status === 413 ? 'size' : classifyRefusal({ log }), log };
}

function toError({ kind, log }: Refused, isSimulated: boolean): CodedError {
  const problem = `${isSimulated ? 'The simulation failed' : 'The node rejected the transaction'}: ${printable(log)}`;
  if (kind === 'size') return new CodedError('IBC_TX_FAILED', problem, MAY_BE_TOO_LARGE);
  if (kind === 'message' || (kind === 'unknown' && isSimulated)) return new CodedError('IBC_TX_FAILED', problem);
  // A chain can word its own limits in any way.
  return new CodedError('IBC_TX_REJECTED', problem, kind === 'unknown' ? MAY_BE_TOO_LARGE : {});
}
