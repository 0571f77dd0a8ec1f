import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '../../../actors/pocket/chain/encoding/sizes.ts';
import { transactionFee } from '../../../actors/pocket/chain/transactions/fees.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import { encodeTransaction, type UnsignedTransaction } from '../../../actors/pocket/chain/transactions/transaction.ts';
import { orNull } from '../../../runtime/errors.ts';
import { checkArgument, errorWithFix } from '../errors.ts';
import type { RequestOptions } from '../http/connection.ts';
import type { QueryClient } from '../queries/query-client.ts';

/** Default lifetime of a transaction: about a minute, which fits any reasonable `tx_window_blocks`. */
export const VALID_BLOCKS = 100;
const NONCE_BYTES = 12;

export interface PrepareOptions extends RequestOptions {
  /** The number of blocks until the transaction expires. Default: 100. */
  readonly validForBlocks?: number | undefined;
  /** The network to sign for. Default: that of the client, else that of the node. */
  readonly networkId?: string | undefined;
}

/** Binds a message to a network, a last valid height and a random nonce. @throws NETWORK_UNKNOWN, and the errors of Connection */
export async function prepareTransaction(
  node: QueryClient,
  message: Message,
  options: PrepareOptions = {},
): Promise<UnsignedTransaction> {
  const { validForBlocks = VALID_BLOCKS } = options;
  checkArgument(Number.isSafeInteger(validForBlocks) && validForBlocks > 0, 'validForBlocks', 'a whole number above 0');
  return {
    message,
    nonce: randomNonce(),
    networkId: options.networkId ?? (await fetchNetworkId(node, options)),
    validUntilHeight: (await node.height(options)) + BigInt(validForBlocks),
  };
}

export function randomNonce(): string {
  return toHex(crypto.getRandomValues(new Uint8Array(NONCE_BYTES)));
}

/** Reads the network ID, which every signature covers, from the latest block. @throws NETWORK_UNKNOWN */
export async function fetchNetworkId(node: QueryClient, { signal, timeoutMs }: RequestOptions = {}): Promise<string> {
  const block = await orNull(node.block({ signal, timeoutMs }), 'BLOCK_NOT_FOUND', 'HEIGHT_PRUNED');
  if (block !== null) return block.networkId;
  const problem = `${node.url} has no block to read the network ID from yet.`;
  throw errorWithFix('NETWORK_UNKNOWN', problem, 'Set the option networkId.');
}

/** The fee in uPOKT. It is not signed: the chain charges by the parameters at the transaction's height. */
export function feeOf(transaction: UnsignedTransaction, params: ReadonlyMap<string, string>): bigint {
  const blank = { publicKey: new Uint8Array(PUBLIC_KEY_BYTES), signature: new Uint8Array(SIGNATURE_BYTES) };
  const { length } = encodeTransaction({ ...transaction, ...blank });
  return transactionFee(transaction.message, length, numericParams(params));
}

export function numericParams(params: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map([...params].filter(([, value]) => /^\d{1,39}$/.test(value)));
}
