import { checkArgument } from '#api/client/errors.ts';
import { type Release, Slots } from '#api/client/slots.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { carriedBy } from '#chain/transactions/message-codecs.ts';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { CodedError } from '#runtime/errors.ts';
import { toJsonHeight } from '../queries/options.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { CommittedTransaction } from '../queries/types.ts';
import type { Signer } from '../signer.ts';
import { isPayment } from '../signing/screen-payment.ts';
import { awaitCommit, checkSucceeded } from './await-commit.ts';
import { commitTransaction } from './broadcast.ts';
import type { CommitOptions, StoredTransaction } from './pending.ts';
import { type PrepareOptions, prepareTransaction } from './prepare.ts';
import { RecentChain } from './recent-chain.ts';
import { decodeTransaction, type SignedTransaction, signReviewed } from './sign.ts';

/** The whole way of a transaction. Client loads this file on first use, and finds the single steps here too. */

export { refuseUnspendable } from '../signing/offline.ts';
export { reviewForPreparing, reviewForSigning } from '../signing/online.ts';
export { awaitCommit, awaitHash } from './await-commit.ts';
export { broadcastTransaction } from './broadcast.ts';
export { checkPrefixes } from './build.ts';
export { dryRunTransaction } from './dry-run.ts';
export { feeOf, fetchNetworkId, prepareTransaction } from './prepare.ts';
export { waitUntilReady } from './readiness.ts';

/** Throws if the message must not be signed. A caller that has planned its own messages passes none. */
type Review = () => Promise<void>;

/** For each client, the transactions between their signing and the end of their first submission. */
const submitting = new WeakMap<QueryClient, Slots>();

/** A transaction of a burst is signed only when it can soon be sent, so its lifetime does not pass in a queue. */
export function sendTransaction(
  node: QueryClient,
  message: Message,
  signer: Signer,
  options: PrepareOptions & CommitOptions,
  review?: Review,
): Promise<CommittedTransaction> {
  // For each request in flight, the next transaction is being signed.
  const { requests, waits } = node.capacity;
  if (!submitting.has(node)) submitting.set(node, new Slots(waits + 2 * requests, node.limits.timeoutMs));
  return submitting.get(node)!.run(async (release) => {
    await review?.();
    return signAndCommit(node, message, signer, options, release);
  }, options.signal);
}

/** Invariant: it signs once. A node that refuses a transaction has its signature, and could still get it committed. */
async function signAndCommit(
  node: QueryClient,
  message: Message,
  signer: Signer,
  options: PrepareOptions & CommitOptions,
  onSubmitted: Release,
): Promise<CommittedTransaction> {
  const signed = await signFor(node, await prepareFromRecent(node, message, signer, options), signer, options);
  try {
    const committed = await forgetIfOutdated(
      node,
      message,
      commitTransaction(node, signed, options, true, onSubmitted),
    );
    checkSucceeded(committed);
    return committed;
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    const data = { ...error.data, hash: signed.hash, lastHeight: signed.validUntilHeight };
    throw new CodedError(error.code, error.message, data, { cause: error.cause });
  }
}

export async function signForStorage(
  node: QueryClient,
  message: Message,
  signer: Signer,
  options: PrepareOptions,
): Promise<StoredTransaction> {
  const unsigned = await prepareFromRecent(node, message, signer, options);
  const source = node.observed.network === unsigned.networkId ? RecentChain.of(node) : node;
  const ofNetwork = { ...options, requiredNetwork: unsigned.networkId };
  const firstHeight = Number(await source.height(ofNetwork)) + 1;
  const { hash, bytes } = await signFor(node, unsigned, signer, options);
  return { hash, bytes: toHex(bytes), firstHeight };
}

export function submitStored(
  node: QueryClient,
  stored: StoredTransaction,
  options?: CommitOptions,
): Promise<CommittedTransaction> {
  checkArgument(typeof stored?.bytes === 'string', 'the stored transaction', 'a result of client.sign');
  const { hash, bytes, message, networkId, validUntilHeight: lastHeight } = decodeTransaction(stored.bytes);
  checkArgument(hash === stored.hash, 'the stored transaction', 'a result of client.sign, without changes');
  const firstHeight = BigInt(toJsonHeight('firstHeight', stored.firstHeight));
  const pending = { hash, bytes, networkId, firstHeight, lastHeight };
  return forgetIfOutdated(node, message, awaitCommit(node, pending, options, false));
}

async function prepareFromRecent(
  node: QueryClient,
  message: Message,
  signer: Signer,
  options: PrepareOptions,
): Promise<UnsignedTransaction> {
  return prepareTransaction(
    node,
    message,
    signer.signsText ? { ...options, signsText: true } : options,
    RecentChain.of(node),
  );
}

async function signFor(
  node: QueryClient,
  transaction: UnsignedTransaction,
  signer: Signer,
  options: PrepareOptions,
): Promise<SignedTransaction> {
  return signReviewed(transaction, signer, transaction.signsText ? await node.notation(options) : undefined);
}

/** The next transaction reads the chain again if this one fails, or may have changed what the client has read. */
async function forgetIfOutdated<T>(node: QueryClient, message: Message, commit: Promise<T>): Promise<T> {
  let isOutdated = true;
  try {
    const committed = await commit;
    isOutdated = hasGovernance(message);
    return committed;
  } finally {
    if (isOutdated) RecentChain.of(node).forget();
    else if (!isPayment(message)) RecentChain.of(node).forgetReads();
  }
}

function hasGovernance(message: Message): boolean {
  return isGovernanceMessage(message) || carriedBy(message).some(hasGovernance);
}
