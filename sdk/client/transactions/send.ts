import type { Connection, RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import { checkArgument } from '../../../actors/pocket/api/client/errors.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import type { UnsignedTransaction } from '../../../actors/pocket/chain/transactions/transaction.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { toJsonHeight } from '../queries/options.ts';
import type { CommittedTransaction } from '../queries/types.ts';
import type { Signer } from '../signer.ts';
import { awaitCommit, checkSucceeded } from './await-commit.ts';
import { broadcastTransaction } from './broadcast.ts';
import type { CommitOptions, StoredTransaction } from './pending.ts';
import { decodeTransaction, signTransaction } from './sign.ts';

/** The whole way of a transaction. Client loads this file on first use, and finds the single steps here too. */

export { awaitCommit, awaitHash } from './await-commit.ts';
export { broadcastTransaction } from './broadcast.ts';
export { checkPrefixes } from './build.ts';
export { dryRunTransaction } from './dry-run.ts';
export { feeOf, fetchNetworkId, prepareTransaction } from './prepare.ts';
export { waitUntilReady } from './readiness.ts';

export async function sendTransaction(
  node: Connection,
  unsigned: UnsignedTransaction,
  signer: Signer,
  options: CommitOptions,
): Promise<CommittedTransaction> {
  const signed = await signTransaction(unsigned, signer);
  try {
    const committed = await awaitCommit(node, await broadcastTransaction(node, signed, options, true), options);
    checkSucceeded(committed);
    return committed;
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    const data = { ...error.data, hash: signed.hash, lastHeight: signed.validUntilHeight };
    throw new CodedError(error.code, error.message, data, { cause: error.cause });
  }
}

export async function signForStorage(
  node: Connection,
  unsigned: UnsignedTransaction,
  signer: Signer,
  options: RequestOptions,
): Promise<StoredTransaction> {
  const ofNetwork = { ...options, requiredNetwork: unsigned.networkId };
  const firstHeight = Number(await node.height(ofNetwork)) + 1;
  const { hash, bytes } = await signTransaction(unsigned, signer);
  return { hash, bytes: toHex(bytes), firstHeight };
}

export function submitStored(
  node: Connection,
  stored: StoredTransaction,
  options?: CommitOptions,
): Promise<CommittedTransaction> {
  checkArgument(typeof stored?.bytes === 'string', 'the stored transaction', 'a result of client.sign');
  const { hash, bytes, networkId, validUntilHeight: lastHeight } = decodeTransaction(stored.bytes);
  checkArgument(hash === stored.hash, 'the stored transaction', 'a result of client.sign, without changes');
  const firstHeight = BigInt(toJsonHeight('firstHeight', stored.firstHeight));
  return awaitCommit(node, { hash, bytes, networkId, firstHeight, lastHeight }, options, false);
}
