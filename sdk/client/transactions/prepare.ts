import type { RequestOptions } from '#api/client/connection.ts';
import { checkArgument } from '#api/client/errors.ts';
import { durationMs, offlineLifetime, VALID_BLOCKS, withinWindow } from '#api/client/lifetime.ts';
import { getHealth } from '#api/routes/node.ts';
import { min } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { transactionFee } from '#chain/transactions/fees.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { encodeWithBlankSignature, type UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { CodedError } from '#runtime/errors.ts';
import { refuseHeight } from '../queries/options.ts';
import type { QueryClient } from '../queries/query-client.ts';
import { checkMemos } from './check-memos.ts';
import { estimateGrowth } from './growth-estimate.ts';
import { RecentChain } from './recent-chain.ts';

/** A remembered height can be two seconds old. */
const SHORT_LIFETIME_MS = 5_000;
const NONCE_BYTES = 12;
/** The price of state growth rises by doubling, so the default maximum fee survives one step. */
const FEE_MARGIN = 2n;
const LARGEST_MAX_FEE = 2n ** 64n - 1n;

export interface PrepareOptions extends RequestOptions {
  /** The number of blocks until the transaction expires. Default: 100, or the network's window if that is less. */
  readonly validForBlocks?: number | undefined;
  /** True if a person must still sign it. The default lifetime is then at least eight minutes, within the window. */
  readonly signsLater?: boolean | undefined;
  /** The network to sign for. Default: that of the client, else that of the node. */
  readonly networkId?: string | undefined;
  /** Public text for the recipient: at most 256 bytes of UTF-8, no control characters, no mnemonic. It needs protocol version 4. */
  readonly memo?: string | undefined;
  /**
   * The most uPOKT to pay in fees, state growth included, or null for no limit.
   * Default: twice the current cost, from protocol version 4 on.
   */
  readonly maxFee?: bigint | null | undefined;
  /** True if a wallet will sign it as text. It implies `signsLater`, and needs protocol version 6. */
  readonly signsText?: boolean | undefined;
}

/**
 * Binds a message to a network, a last valid height, a random nonce and a maximum fee.
 * @param chain the source of the height and the prices
 * @throws TX_UNKNOWN_MESSAGE, and the errors of Connection
 */
export async function prepareTransaction(
  node: QueryClient,
  message: Message,
  options: PrepareOptions = {},
  chain: Pick<RecentChain, 'height' | 'health' | 'params'> = node,
): Promise<UnsignedTransaction> {
  const { validForBlocks: asked, memo = '', maxFee } = options;
  checkOptions(message, options);
  // First, because its response also names the network and the height.
  const health = await chain.health(options);
  const validForBlocks =
    asked ?? (options.signsLater || options.signsText ? offlineLifetime(health) : withinWindow(VALID_BLOCKS, health));
  // A short lifetime has no blocks to spare.
  const isShort = validForBlocks < VALID_BLOCKS || durationMs(validForBlocks, health) < SHORT_LIFETIME_MS;
  const height = await (isShort ? node : chain).height(options);
  const transaction = {
    message,
    nonce: randomNonce(),
    networkId: options.networkId ?? (await fetchNetworkId(node, options)),
    validUntilHeight: height + BigInt(validForBlocks),
    ...(memo !== '' && { memo }),
    ...(options.signsText && { signsText: true }),
  };
  if (options.signsText) await requireSignedText(node, options);
  // Both fields came with the protocol version that has a state size. It may have begun just now.
  const { stateSize } = health.stateSize === undefined && (memo !== '' || maxFee) ? await node.health(options) : health;
  if (stateSize === undefined) {
    if (memo === '' && !maxFee) return transaction;
    const field = memo === '' ? 'A maximum fee' : 'A memo';
    throw new CodedError(
      'TX_UNKNOWN_MESSAGE',
      `${field} needs protocol version 4, which this network does not have yet.`,
    );
  }
  if (maxFee === null || signerOf(message) === null) return transaction;
  if (maxFee !== undefined) return { ...transaction, maxFee };
  // The parameters would be those of that height.
  refuseHeight(options);
  return { ...transaction, maxFee: defaultMaxFee(transaction, await chain.params(options), stateSize.bytePrice) };
}

function checkOptions(message: Message, { validForBlocks, memo = '', maxFee }: PrepareOptions): void {
  checkArgument(
    validForBlocks === undefined || (Number.isSafeInteger(validForBlocks) && validForBlocks > 0),
    'validForBlocks',
    'a whole number above 0',
  );
  checkArgument(typeof memo === 'string', 'memo', 'a string');
  checkMemos(message, memo);
  checkArgument(
    (maxFee ?? null) === null || (typeof maxFee === 'bigint' && maxFee > 0n),
    'maxFee',
    'a bigint above 0, or null',
  );
}

/** It spares the holder a useless prompt. A node that omits its version decides at the submission. */
async function requireSignedText(node: QueryClient, options: RequestOptions): Promise<void> {
  const { protocol_version: version } = await node.call(getHealth, undefined, options);
  if (version === undefined || hasRule(version, 'signedText')) return;
  throw new CodedError(
    'TX_UNKNOWN_MESSAGE',
    'A wallet needs protocol version 6, which this network does not have yet.',
  );
}

function defaultMaxFee(
  transaction: UnsignedTransaction,
  params: ReadonlyMap<string, string>,
  bytePrice: bigint,
): bigint {
  // The field adds to the size, which some fees depend on.
  const fee = feeOf({ ...transaction, maxFee: LARGEST_MAX_FEE }, params);
  const cost = fee + bytePrice * BigInt(estimateGrowth(transaction.message));
  return min(FEE_MARGIN * cost, LARGEST_MAX_FEE) || 1n;
}

export function randomNonce(): string {
  return toHex(crypto.getRandomValues(new Uint8Array(NONCE_BYTES)));
}

/** The network ID, which every signature covers. */
export function fetchNetworkId(node: QueryClient, options?: RequestOptions): Promise<string> {
  return RecentChain.of(node).networkId(options);
}

/** The fee in uPOKT, without the price of state growth. The chain charges by the parameters at the commit. */
export function feeOf(transaction: UnsignedTransaction, params: ReadonlyMap<string, string>): bigint {
  const { length } = encodeWithBlankSignature(transaction);
  return transactionFee(transaction.message, length, numericParams(params));
}

export function numericParams(params: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map([...params].filter(([, value]) => /^\d{1,39}$/.test(value)));
}
