/** The exports of `potoroo/client`, for Node.js and browsers. See docs/develop/client.md. */

export type { RequestOptions } from '#api/client/connection.ts';
export { Connection } from '#api/client/connection.ts';
export type { Transport, TransportRequest, TransportResponse } from '#api/client/transport.ts';
export type { ResponseSchema } from '#api/routes/route.ts';
export { fromHex, toHex } from '#chain/encoding/hex.ts';
export { parseGenesis } from '#chain/genesis/parse-genesis.ts';
export { type Trust, trustGenesis } from '#chain/proofs/state-proof.ts';
export type { KeyProof, Message } from '#chain/transactions/messages.ts';
export { type Notation, transactionText } from '#chain/transactions/signed-text.ts';
export { decodeSignBytes, type UnsignedTransaction } from '#chain/transactions/transaction.ts';
export { createMnemonic, type MnemonicOptions } from '#keys/mnemonic.ts';
export { CodedError, hasCode } from '#runtime/errors.ts';
export { addressToBech32, addressToHex } from './client/address.ts';
export type { Hex } from './client/arguments.ts';
export { Client, type ClientOptions, type SendOptions } from './client/client.ts';
export { historyCursor } from './client/queries/history-cursor.ts';
export type {
  BalanceChangesOptions,
  ClaimsOptions,
  DelegationsOptions,
  GroupsOptions,
  HistoryOptions,
  QueryOptions,
  ReferendaOptions,
  SubscribeOptions,
} from './client/queries/options.ts';
export type * from './client/queries/types.ts';
export type { RelayOptions, RelayRequest, RelayResponse } from './client/relay.ts';
export { allowanceFor } from './client/review/allowance.ts';
export { findHazards } from './client/review/find-hazards.ts';
export type * from './client/review/types.ts';
export {
  addressOfKey,
  type LocalSigner,
  type Signer,
  type SignRequest,
  signerFromKey,
  signerFromMnemonic,
} from './client/signer.ts';
export { signTransaction } from './client/signing/offline.ts';
export type { SignOptions } from './client/signing/online.ts';
export { proveKey } from './client/signing/prove-key.ts';
export type { HazardOptions } from './client/signing/refuse.ts';
export { type ReviewOptions, reviewMessage } from './client/signing/review-message.ts';
export * as messages from './client/transactions/messages.ts';
export type { CommitOptions, PendingTransaction, StoredTransaction } from './client/transactions/pending.ts';
export type { PrepareOptions } from './client/transactions/prepare.ts';
export type { ReadinessOptions } from './client/transactions/readiness.ts';
export { decodeTransaction, type SignedTransaction } from './client/transactions/sign.ts';
export {
  isSigned,
  parseTransactionFile,
  type TransactionFile,
  toTransactionFile,
} from './client/transactions/transaction-file.ts';
export type * from './client/verified/types.ts';
export { signerFromWallet, type Wallet, type WalletAccount, type WalletSigner } from './client/wallet.ts';
export type { ExtensionContext } from './extension/types.ts';
