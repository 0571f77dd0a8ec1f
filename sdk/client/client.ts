import type { ConnectionOptions, RequestOptions } from '#api/client/connection.ts';
import { checkArgument } from '#api/client/errors.ts';
import type { Trust } from '#chain/proofs/state-proof.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import type { Hex } from './arguments.ts';
import { refuseHeight } from './queries/options.ts';
import { QueryClient } from './queries/query-client.ts';
import type { CommittedTransaction, DryRun } from './queries/types.ts';
import type { RelayOptions, RelayRequest, RelayResponse } from './relay.ts';
import type { Signer } from './signer.ts';
import type { SignOptions } from './signing/online.ts';
import type { CommitOptions, PendingTransaction, StoredTransaction } from './transactions/pending.ts';
import type { PrepareOptions } from './transactions/prepare.ts';
import type { ReadinessOptions } from './transactions/readiness.ts';
import type { SignedTransaction } from './transactions/sign.ts';
import type { VerifiedBalance, VerifiedDelegations, VerifiedReferendum, VerifyOptions } from './verified/types.ts';

export type ClientOptions = ConnectionOptions;

export interface SendOptions extends SignOptions, CommitOptions {}

/** A bundler makes each of these a separate file, which a page loads only when it needs it. */
const loadTransactions = () => import('./transactions/send.ts');
const loadProofs = () => import('./verified/api.ts');
const loadRelays = () => import('./relay.ts');

/** A client for one network. It holds no connection or timer between calls, so it needs no closing. */
export class Client extends QueryClient {
  #hasOneNetwork = false;

  /** The network that transactions are signed for. */
  async networkId(options?: RequestOptions): Promise<string> {
    await this.#checkSigningNetwork({});
    return (await loadTransactions()).fetchNetworkId(this, options);
  }

  /** The current fee of a message in uPOKT, without the price of state growth. `dryRun` gives the full cost. */
  async fee(message: Message, options?: RequestOptions): Promise<bigint> {
    refuseHeight(options);
    const { feeOf, prepareTransaction } = await loadTransactions();
    return feeOf(await prepareTransaction(this, message, options), await this.params(options));
  }

  /**
   * Executes a message on the latest state, without a key and without any effect. Check `resultCode`. `cost` is the
   * full cost in the next block. A committed transaction has `cost` too, and its `fee` is only the fixed part.
   * @param subject a message, which is prepared with these options, or a transaction, which is taken as it is
   * @throws DRY_RUN_UNSUPPORTED, NODE_SYNCING, TX_UNKNOWN_MESSAGE
   */
  async dryRun(subject: Message | UnsignedTransaction, options: PrepareOptions = {}): Promise<DryRun> {
    checkArgument(typeof subject === 'object' && subject !== null, 'the subject', 'a message or a transaction');
    refuseHeight(options);
    const transaction = isMessage(subject) ? await this.#draft(subject, options) : subject;
    return (await loadTransactions()).dryRunTransaction(this, transaction, options);
  }

  /** Waits until the node is in sync. @throws NODE_SYNCING */
  async waitUntilReady(options?: ReadinessOptions): Promise<void> {
    await (await loadTransactions()).waitUntilReady(this, options);
  }

  /**
   * Reviews and signs a message, submits it and waits until it has succeeded. If it throws after signing, `data.hash` names the
   * transaction.
   * @throws TX_REFUSED if it was rejected or failed; TX_EXPIRED; TX_NOT_COMMITTED; the errors of `prepare` and
   * `signTransaction`
   */
  async send(signer: Signer, message: Message, options: SendOptions = {}): Promise<CommittedTransaction> {
    const { reviewForSigning, sendTransaction } = await this.#checkMessage(message, options);
    return sendTransaction(this, message, signer, options, () => reviewForSigning(this, message, options));
  }

  /**
   * Reviews and signs a message, and sends nothing. To pay exactly once, store the result before you pass it to `submit`.
   * @throws the errors of `prepare` and `signTransaction`
   */
  async sign(signer: Signer, message: Message, options: SignOptions = {}): Promise<StoredTransaction> {
    const { reviewForSigning, signForStorage } = await this.#checkMessage(message, options);
    await reviewForSigning(this, message, options);
    return signForStorage(this, message, signer, options);
  }

  /**
   * Submits a result of `sign` until a block has it. Check `resultCode`: it may have failed there. It is safe to repeat
   * at any time.
   * @throws TX_EXPIRED, the only error after which the message may be signed again; TX_NOT_COMMITTED
   */
  async submit(stored: StoredTransaction, options?: CommitOptions): Promise<CommittedTransaction> {
    return (await loadTransactions()).submitStored(this, stored, options);
  }

  /**
   * Makes the transaction for a message, ready to be signed here or elsewhere. It waits until the node is in sync,
   * reviews the message, and adds the network ID, a random nonce and a last valid height.
   * A message that would fail is refused only by `signTransaction`.
   * @throws the code of a hazard, NODE_SYNCING, TX_UNKNOWN_MESSAGE
   */
  async prepare(message: Message, options: SignOptions = {}): Promise<UnsignedTransaction> {
    refuseHeight(options);
    await (await this.#checkMessage(message, options)).reviewForPreparing(this, message, options);
    return this.#draft(message, options);
  }

  /** Resolves once the node has stored the transaction. It is safe to repeat. @throws TX_REFUSED, TX_NOT_COMMITTED */
  async broadcast(transaction: SignedTransaction, options?: RequestOptions): Promise<PendingTransaction> {
    return (await loadTransactions()).broadcastTransaction(this, transaction, options);
  }

  /**
   * Waits for a transaction's block. Check `resultCode`: it may have failed there. It submits the transaction again
   * every five blocks.
   * @param transaction the result of `broadcast`, or a hash alone, which is never reported as expired
   * @throws TX_EXPIRED, TX_NOT_COMMITTED
   */
  async waitForCommit(transaction: PendingTransaction | Hex, options?: CommitOptions): Promise<CommittedTransaction> {
    const { awaitCommit, awaitHash } = await loadTransactions();
    if (typeof transaction === 'string' || transaction instanceof Uint8Array)
      return awaitHash(this, transaction, options);
    return awaitCommit(this, transaction, options);
  }

  /**
   * Downloads the genesis file and trusts its validators.
   * @param genesisHash the file's SHA-256, from a source other than this node
   * @throws GENESIS_HASH, GENESIS_*
   */
  async trustGenesis(genesisHash: Hex, options?: RequestOptions): Promise<Trust> {
    return (await loadProofs()).fetchGenesisTrust(this, genesisHash, options);
  }

  /**
   * The balance in uPOKT, proven against a root of trust. It follows every change of the validator set since then. The
   * node is not trusted.
   * @throws PROOF_*, LIGHT_*, QC_*
   */
  async verifiedBalance(address: Hex, trust: Trust, options: VerifyOptions = {}): Promise<VerifiedBalance> {
    return (await loadProofs()).fetchVerifiedBalance(this, await this.resolveAddress(address, options), trust, options);
  }

  /** All delegations of an account with their values and unbonding entries, from one block, proven like a balance. */
  async verifiedDelegations(address: Hex, trust: Trust, options: VerifyOptions = {}): Promise<VerifiedDelegations> {
    const delegator = await this.resolveAddress(address, options);
    return (await loadProofs()).fetchVerifiedDelegations(this, delegator, trust, options);
  }

  /**
   * The messages and terms of an open referendum, without a tally, proven like a balance. A vote signs only the ID, so
   * check this before you vote.
   */
  async verifiedReferendum(
    id: bigint | number,
    trust: Trust,
    options: VerifyOptions = {},
  ): Promise<VerifiedReferendum> {
    return (await loadProofs()).fetchVerifiedReferendum(this, id, trust, options);
  }

  /** Sends one relay to a servicer of the session, and verifies the response. @throws RELAY_REFUSED, SESSION_* */
  async relay(signer: Signer, request: RelayRequest, options?: RelayOptions): Promise<RelayResponse> {
    return (await loadRelays()).sendRelay(this, signer, request, options);
  }

  /** `prepare` without the review. */
  async #draft(message: Message, options: PrepareOptions): Promise<UnsignedTransaction> {
    const { checkPrefixes, prepareTransaction } = await loadTransactions();
    await this.#checkSigningNetwork(options);
    await this.waitUntilReady(options);
    await checkPrefixes(message, () => this.addressPrefix(options));
    return prepareTransaction(this, message, options);
  }

  /** The checks before every review. Those that need no request come first. It returns the code that signs. */
  async #checkMessage(message: Message, options: SignOptions): ReturnType<typeof loadTransactions> {
    const transactions = await loadTransactions();
    transactions.refuseUnspendable(message, options);
    await this.#checkSigningNetwork(options);
    return transactions;
  }

  /** The first network that a client signs for stands, so a URL that strays later does not stop its payments. */
  async #checkSigningNetwork({ networkId }: PrepareOptions): Promise<void> {
    if (this.#hasOneNetwork || networkId !== undefined) return;
    await this.checkOneNetwork();
    this.#hasOneNetwork = this.observed.network !== undefined;
  }
}

function isMessage(subject: Message | UnsignedTransaction): subject is Message {
  return (subject as Partial<Message>).type !== undefined;
}
