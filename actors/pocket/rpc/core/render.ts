import type { Block, QuorumCert } from '#api/routes/blocks.ts';
import type { CommittedTx, DecodedTx } from '#api/routes/transactions/transactions.ts';
import { beaconOf } from '#chain/blocks/beacon.ts';
import { blockHash, type Header } from '#chain/blocks/block.ts';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { stepName } from '#chain/consensus/step-name.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Charges } from '#chain/transactions/charges.ts';
import { transactionFee } from '#chain/transactions/fees.ts';
import { messageJson } from '#chain/transactions/message-codecs.ts';
import { upokt } from '#chain/transactions/rows/row.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import type { Serializable } from './json.ts';
import { renderCost, renderPayments } from './payments.ts';

/** An indexed transaction as read from the database. */
export interface IndexedTransaction {
  readonly height: bigint;
  readonly index: number;
  /** The time of its block. */
  readonly timestamp_ms: bigint;
  readonly hash: Uint8Array;
  readonly bytes: Uint8Array;
  readonly code: number;
  readonly error: string;
  /** The IDs that it created, if any. */
  readonly created?: string[];
  readonly signer: Uint8Array;
  readonly recipient: Uint8Array;
  readonly messageType: string;
  /** What the signer paid beside the fee. Absent if that was not recorded. */
  readonly charges?: Omit<Charges, 'fee'>;
}

/** Message fees in uPOKT, by parameter name. */
export type Fees = ReadonlyMap<string, bigint>;

/** A quorum certificate, decoded; null where there is none. */
function renderQc(bytes: Uint8Array | null): Serializable<QuorumCert> | null {
  if (bytes === null || bytes.length === 0) return null;
  const qc = decodeQc(bytes);
  return {
    height: qc.height,
    round: qc.round,
    step: stepName(qc.step),
    block: toHex(qc.blockHash),
    threshold_sig: {
      signatures: qc.signatures.map((one) => ({ signature: toHex(one.signature), address: toHex(one.address) })),
    },
    transactions: [],
  };
}

export function renderBlock(
  header: Header,
  transactions: Uint8Array[],
  commitQc: Uint8Array | null,
): Serializable<Block> {
  return {
    block: {
      block_header: {
        height: header.height,
        network_id: header.networkId,
        state_hash: toHex(header.stateHash),
        prev_state_hash: toHex(header.prevStateHash),
        proposer_addr: toHex(header.proposerAddress),
        quorum_cert: renderQc(header.quorumCertificate),
        timestamp: new Date(Number(header.timestamp_ms)).toISOString(),
        state_tree_hashes: Object.fromEntries(header.stateTreeHashes.map((tree) => [tree.name, toHex(tree.root)])),
        val_set_hash: toHex(header.valSetHash),
        next_val_set_hash: toHex(header.nextValSetHash),
        version: header.version,
        parent_hash: toHex(header.parentHash),
        body_root: toHex(header.bodyRoot),
        block_hash: toHex(blockHash(header)),
        ...(header.lateVotes && {
          late_voters: decodeQc(header.lateVotes).signatures.map(({ address }) => toHex(address)),
        }),
        ...(header.beacon && {
          beacon: toHex(beaconOf(header)),
          beacon_proof: toHex(header.beacon.proof),
          prev_beacon: toHex(header.beacon.previous),
        }),
      },
      transactions: transactions.map(toHex),
    },
    commit_cert: renderQc(commitQc),
  };
}

/**
 * Renders the contents of a transaction.
 * @param fees the fees at its height in uPOKT, by parameter name
 * @param transaction the decoded bytes, if the caller has them
 */
export function renderTransaction(
  bytes: Uint8Array,
  position: { hash: string; height: bigint; index: number },
  fees: Fees,
  transaction = decodeTransaction(bytes),
): Serializable<DecodedTx> {
  const { message, memo, maxFee, signsText } = transaction;
  const fee = transactionFee(message, bytes.length, fees);
  return {
    hash: position.hash,
    height: position.height,
    index: position.index,
    txMsg: {
      fee: upokt(fee),
      message: messageJson(message),
      nonce: transaction.nonce,
      signature: { public_key: toHex(transaction.publicKey), signature: toHex(transaction.signature) },
      network_id: transaction.networkId,
      valid_until_height: transaction.validUntilHeight,
      ...(memo !== undefined && { memo }),
      ...(maxFee !== undefined && { max_fee: upokt(maxFee) }),
      ...(signsText && { signs_text: true }),
    },
  };
}

export function renderIndexed(row: IndexedTransaction, fees: Fees): Serializable<CommittedTx> {
  const transaction = decodeTransaction(row.bytes);
  const fee = transactionFee(transaction.message, row.bytes.length, fees);
  return {
    height: row.height,
    index: row.index,
    timestamp_ms: row.timestamp_ms,
    result_code: row.code,
    signer_addr: toHex(row.signer),
    recipient_addr: toHex(row.recipient),
    message_type: row.messageType,
    error: row.error,
    ...(row.created && { created: row.created }),
    ...renderPayments(transaction.message, row),
    ...(row.charges && { cost: renderCost({ ...row.charges, fee }) }),
    tx: renderTransaction(
      row.bytes,
      { hash: toHex(row.hash), height: row.height, index: row.index },
      fees,
      transaction,
    ),
  };
}
