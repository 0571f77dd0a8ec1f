import type { ConnectionOptions, RequestOptions } from '../../actors/pocket/api/client/connection.ts';
import { checkArgument } from '../../actors/pocket/api/client/errors.ts';
import type { NodeUrls } from '../../actors/pocket/api/client/transport.ts';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { parseGenesis } from '../../actors/pocket/chain/genesis/parse-genesis.ts';
import { parseStateProof } from '../../actors/pocket/chain/state/proofs/parse-state-proof.ts';
import { type Trust, trustGenesis } from '../../actors/pocket/chain/state/proofs/state-proof.ts';
import type { Message } from '../../actors/pocket/chain/transactions/messages.ts';
import type { UnsignedTransaction } from '../../actors/pocket/chain/transactions/transaction.ts';
import { CodedError } from '../../runtime/errors.ts';
import { sha256 } from '../../wasm/hash/hash.ts';
import { type Hex, toBytes, toJsonHeight } from './arguments.ts';
import type { QueryOptions } from './queries/options.ts';
import { QueryClient } from './queries/query-client.ts';
import type { CommittedTransaction } from './queries/types.ts';
import { type RelayOptions, type RelayRequest, type RelayResponse, sendRelay } from './relay.ts';
import type { Signer } from './signer.ts';
import {
  awaitCommit,
  type CommitOptions,
  checkSucceeded,
  type PendingTransaction,
} from './transactions/await-commit.ts';
import { broadcastTransaction } from './transactions/broadcast.ts';
import { checkPrefixes } from './transactions/build.ts';
import { feeOf, fetchNetworkId, type PrepareOptions, prepareTransaction } from './transactions/prepare.ts';
import { type ReadinessOptions, waitUntilReady } from './transactions/readiness.ts';
import { type SignedTransaction, signTransaction } from './transactions/sign.ts';
import { type VerifiedBalance, verifyBalance } from './verified-balance.ts';

export type ClientOptions = ConnectionOptions;

export interface SendOptions extends PrepareOptions, CommitOptions {}

export interface VerifyOptions extends QueryOptions {
  /** Rejects a proof of an earlier state, with which a node could hide a later transfer. */
  readonly minHeight?: bigint | number | undefined;
}

/** A client for one network. It holds no connection or timer between calls, so it needs no closing. */
export class Client extends QueryClient {
  #networkId: string | undefined;

  /** @param urls the RPC URL of a node, or of several. @throws ARGUMENT_INVALID */
  constructor(urls: NodeUrls, options: ClientOptions = {}) {
    super(urls, options);
    this.#networkId = options.networkId;
  }

  /** The network that transactions are signed for. @throws NETWORK_UNKNOWN */
  async networkId(options?: RequestOptions): Promise<string> {
    this.#networkId ??= await fetchNetworkId(this, options);
    return this.#networkId;
  }

  /** The current fee of a message in uPOKT, without the price of state growth. */
  async fee(message: Message, options?: RequestOptions): Promise<bigint> {
    const networkId = await this.networkId(options);
    return feeOf(await prepareTransaction(this, message, { ...options, networkId }), await this.params(options));
  }

  /** Waits until the node is in sync. @throws NODE_SYNCING */
  waitUntilReady(options?: ReadinessOptions): Promise<void> {
    return waitUntilReady(this, options);
  }

  /**
   * Signs a message, submits it and waits until it has succeeded. If it throws after signing, `data.hash` names the transaction.
   * @throws TX_REFUSED if it was rejected or failed; TX_EXPIRED; TX_NOT_COMMITTED; the errors of `prepare` and `signTransaction`
   */
  async send(signer: Signer, message: Message, options: SendOptions = {}): Promise<CommittedTransaction> {
    const signed = await signTransaction(await this.prepare(message, options), signer);
    try {
      const committed = await awaitCommit(this, await broadcastTransaction(this, signed, options, true), options);
      checkSucceeded(committed);
      return committed;
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      const data = { ...error.data, hash: signed.hash, lastHeight: signed.validUntilHeight };
      throw new CodedError(error.code, error.message, data, { cause: error.cause });
    }
  }

  /** Makes the transaction for a message, ready to be signed here or elsewhere. @throws NODE_SYNCING, NETWORK_UNKNOWN, TX_UNKNOWN_MESSAGE */
  async prepare(message: Message, options: PrepareOptions = {}): Promise<UnsignedTransaction> {
    await this.waitUntilReady(options);
    await checkPrefixes(message, () => this.addressPrefix(options));
    const networkId = options.networkId ?? (await this.networkId(options));
    return prepareTransaction(this, message, { ...options, networkId });
  }

  /** Resolves once the node has stored the transaction. It is safe to repeat. @throws TX_REFUSED, TX_NOT_COMMITTED */
  broadcast(transaction: SignedTransaction, options?: RequestOptions): Promise<PendingTransaction> {
    return broadcastTransaction(this, transaction, options);
  }

  /** Waits for a transaction's block. Check `resultCode`: it may have failed there. @throws TX_EXPIRED, TX_NOT_COMMITTED */
  waitForCommit(pending: PendingTransaction, options?: CommitOptions): Promise<CommittedTransaction> {
    return awaitCommit(this, pending, options);
  }

  /**
   * Downloads the genesis file and trusts its validators.
   * @param genesisHash the file's SHA-256, from a source other than this node
   * @throws GENESIS_HASH, GENESIS_*
   */
  async trustGenesis(genesisHash: Hex, options?: RequestOptions): Promise<Trust> {
    const expected = toHex(toBytes('genesisHash', genesisHash));
    const bytes = await this.requestBytes('/v1/genesis', null, options);
    const found = toHex(sha256(bytes));
    if (found === expected) return trustGenesis(parseGenesis(new TextDecoder().decode(bytes)));
    const message = `The genesis file of ${this.url} has the SHA-256 ${found}, not ${expected}. Use a node of the right network.`;
    throw new CodedError('GENESIS_HASH', message, { expected, found });
  }

  /** The balance in uPOKT, proven against a root of trust. The node is not trusted. @throws PROOF_*, LIGHT_*, QC_* */
  async verifiedBalance(address: Hex, trust: Trust, options: VerifyOptions = {}): Promise<VerifiedBalance> {
    checkArgument(['validators', 'block', 'header'].includes(trust?.kind), 'trust', 'a Trust, as trustGenesis returns');
    const body = {
      address: await this.resolveAddress(address, options),
      height: toJsonHeight('height', options.height ?? 0),
    };
    const minHeight = toJsonHeight('minHeight', options.minHeight ?? 0);
    const proof = parseStateProof(await this.postJson('/v1/proof/account', body, options));
    const verified = verifyBalance(proof, body.address, trust);
    const { height } = verified;
    if (height >= minHeight && (body.height === 0 || height === BigInt(body.height))) return verified;
    const wanted = height < minHeight ? `${minHeight} or later` : body.height;
    const message = `${this.url} proved the balance at height ${height}, not ${wanted}. Retry, or use another node.`;
    throw new CodedError('PROOF_STALE', message, { height });
  }

  /** Sends one relay to a servicer of the current session, and verifies the response. @throws RELAY_REFUSED, SESSION_* */
  relay(signer: Signer, request: RelayRequest, options?: RelayOptions): Promise<RelayResponse> {
    return sendRelay(this, signer, request, options);
  }
}
