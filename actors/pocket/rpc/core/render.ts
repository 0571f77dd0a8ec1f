import { beaconOf } from '../../chain/blocks/beacon.ts';
import { blockHash, type Header } from '../../chain/blocks/block.ts';
import { decodeQc, MESSAGE_VOTE } from '../../chain/consensus/consensus.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import type { CheckpointVote } from '../../chain/ibc/checkpoint-vote.ts';
import { ACTOR_TYPE_NAMES } from '../../chain/state/actor.ts';
import { actorOptionsJson, sharesJson } from '../../chain/state/actor-options.ts';
import type { ClaimId } from '../../chain/state/claim.ts';
import { measurementsJson, pricesJson, reportIdJson } from '../../chain/state/record-json.ts';
import type { Evidence, Statement } from '../../chain/transactions/evidence.ts';
import { transactionFee } from '../../chain/transactions/fees.ts';
import { isGovernanceMessage } from '../../chain/transactions/governance-messages.ts';
import type { Message, MessageEditStake, MessageStake } from '../../chain/transactions/messages.ts';
import { decodeTransaction } from '../../chain/transactions/transaction.ts';
import { renderGovernanceMessage } from './governance.ts';
import { renderIbcMessage } from './ibc/messages.ts';
import type {
  BlockResponse,
  MessageResponse,
  QuorumCertResponse,
  TransactionResponse,
  TxResponse,
} from './responses.ts';

/** Names of the steps as V1 prints them, by number. */
const STEPS = ['UNKNOWN', 'NEWROUND', 'PREPARE', 'PRECOMMIT', 'COMMIT', 'DECIDE'] as const;

/** An indexed transaction as read from the database. */
export interface IndexedTransaction {
  readonly height: bigint;
  readonly index: number;
  readonly hash: Uint8Array;
  readonly bytes: Uint8Array;
  readonly code: number;
  readonly error: string;
  /** The IBC IDs that it created, if any. */
  readonly created?: string[];
  readonly signer: Uint8Array;
  readonly recipient: Uint8Array;
  readonly messageType: string;
}

/** Message fees in uPOKT, by parameter name. */
export type Fees = ReadonlyMap<string, bigint>;

export function upokt(amount: bigint): { amount: string; denom: 'upokt' } {
  return { amount: amount.toString(), denom: 'upokt' };
}

/** A quorum certificate, decoded; null where there is none. */
function renderQc(bytes: Uint8Array | null): QuorumCertResponse | null {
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

export function renderBlock(header: Header, transactions: Uint8Array[], commitQc: Uint8Array | null): BlockResponse {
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

/** Renders a message with V1's field names, or with our own for message types that V1 lacks. */
function renderMessage(message: Message): MessageResponse {
  if (isGovernanceMessage(message)) return renderGovernanceMessage(message);
  switch (message.type) {
    case 'utility.MessageSend':
      return { from_addr: toHex(message.from), to_addr: toHex(message.to), ...upokt(message.amount) };
    case 'utility.MessageIbc':
    case 'utility.MessageTransfer':
    case 'utility.MessageVoucherSend':
      return renderIbcMessage(message);
    case 'utility.MessageStake':
      return { public_key: toHex(message.publicKey), output_address: toHex(message.output), ...renderStake(message) };
    case 'utility.MessageEditStake':
      return { address: toHex(message.address), ...renderStake(message) };
    case 'utility.MessageFalseCheckpoint':
      return renderFalseVote(message.vote);
    case 'utility.MessageDoubleSign':
      return renderEvidence(message);
    case 'utility.MessageDelegate':
    case 'utility.MessageUndelegate':
      return {
        application: toHex(message.application),
        gateway: toHex(message.gateway),
        signer: toHex(message.signer),
      };
    case 'utility.MessageClaim':
      return { ...renderPlace(message), root: toHex(message.root), signer: toHex(message.signer) };
    case 'utility.MessageProof':
      return { ...renderPlace(message), record: toHex(message.record), signer: toHex(message.signer) };
    case 'utility.MessageService':
      return { id: message.id, name: message.name, ...pricesJson(message), signer: toHex(message.signer) };
    case 'utility.MessageRevenueShare':
      return {
        servicer: toHex(message.servicer),
        revenue_shares: sharesJson(message.shares),
        signer: toHex(message.signer),
      };
    case 'utility.MessageReport':
      return { ...reportIdJson(message), ...measurementsJson(message), signer: toHex(message.signer) };
    case 'utility.MessageReportProof':
      return { ...reportIdJson(message), record: toHex(message.record), signer: toHex(message.signer) };
    default:
      return {
        actor_type: ACTOR_TYPE_NAMES[message.actorType] ?? '',
        address: toHex(message.address),
        signer: toHex(message.signer),
      };
  }
}

function renderPlace({ servicer, application, service, sessionHeight }: ClaimId) {
  return { servicer: toHex(servicer), application: toHex(application), service, session_height: sessionHeight };
}

function renderStake({ actorType, chains, serviceUrl, signer, amount, geoZone }: MessageStake | MessageEditStake) {
  const actor_type = ACTOR_TYPE_NAMES[actorType] ?? '';
  return {
    actor_type,
    chains,
    service_url: serviceUrl,
    signer: toHex(signer),
    ...upokt(amount),
    ...actorOptionsJson({ geoZone }),
  };
}

function renderFalseVote({ address, height, round, headerHash, signature }: CheckpointVote) {
  return { address: toHex(address), height, round, header_hash: toHex(headerHash), signature: toHex(signature) };
}

function renderEvidence({ address, first, second }: Evidence) {
  const { type, height, round, step } = first;
  const shown = ({ blockHash, justifyHash, signature }: Statement) => ({
    block: toHex(blockHash),
    justify_hash: toHex(justifyHash),
    signature: toHex(signature),
  });
  return {
    address: toHex(address),
    type: type === MESSAGE_VOTE ? 'VOTE' : 'PROPOSE',
    height,
    round,
    step: stepName(step),
    first: shown(first),
    second: shown(second),
  };
}

function stepName(step: number): string {
  return `HOTSTUFF_STEP_${STEPS[step] ?? STEPS[0]}`;
}

/**
 * Renders the contents of a transaction.
 * @param fees the fees at its height in uPOKT, by parameter name
 */
export function renderTransaction(
  bytes: Uint8Array,
  place: { hash: string; height: bigint; index: number },
  fees: Fees,
): TransactionResponse {
  const transaction = decodeTransaction(bytes);
  const { message } = transaction;
  const fee = transactionFee(message, bytes.length, fees);
  return {
    hash: place.hash,
    height: place.height,
    index: place.index,
    txMsg: {
      fee: upokt(fee),
      message: renderMessage(message),
      nonce: transaction.nonce,
      signature: { public_key: toHex(transaction.publicKey), signature: toHex(transaction.signature) },
      network_id: transaction.networkId,
      valid_until_height: transaction.validUntilHeight,
    },
  };
}

export function renderIndexed(row: IndexedTransaction, fees: Fees): TxResponse {
  return {
    height: row.height,
    index: row.index,
    result_code: row.code,
    signer_addr: toHex(row.signer),
    recipient_addr: toHex(row.recipient),
    message_type: row.messageType,
    error: row.error,
    ...(row.created && { created: row.created }),
    tx: renderTransaction(row.bytes, { hash: toHex(row.hash), height: row.height, index: row.index }, fees),
  };
}
