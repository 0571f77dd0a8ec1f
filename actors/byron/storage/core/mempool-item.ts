import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import {
  type Certificate,
  type Proposal,
  readCertificate,
  readProposal,
  readVote,
  type Vote,
} from '#actors/byron/chain/governance.ts';
import { digest } from '#actors/byron/chain/hashes.ts';
import { signedByIssuer, signedByProposer, signedByVoter, signedByWitness } from '#actors/byron/chain/signing.ts';
import { readTransaction, type Transaction } from '#actors/byron/chain/transaction.ts';
import type { PendingState } from '#actors/byron/ledger/core/pending-state.ts';
import type { Unsigned } from '#actors/byron/ledger/core/transactions.ts';
import { verifyPlain } from '#wasm/ed25519/plain.ts';
import type { SignedMessage } from '#wasm/ed25519/verify-format.ts';

interface Common {
  readonly id: Uint8Array;
  /** The bytes as they will appear in a block. */
  readonly bytes: Uint8Array;
}

/** A mempool item. The kind numbers are those of the wire protocol. */
export type Item =
  | (Common & { readonly kind: 0; readonly transaction: Transaction })
  | (Common & { readonly kind: 1; readonly certificate: Certificate })
  | (Common & { readonly kind: 2; readonly proposal: Proposal })
  | (Common & { readonly kind: 3; readonly vote: Vote });

/**
 * Decodes an item, which must be canonical: other nodes re-encode it, which would change the id of any other encoding.
 * @throws CodedError BYRON_MALFORMED
 */
export function decodeItem(kind: number, bytes: Uint8Array): Item {
  const reader = new CborReader(bytes, true);
  const item = readItem(kind, reader, bytes);
  reader.end();
  return item;
}

function readItem(kind: number, reader: CborReader, bytes: Uint8Array): Item {
  if (kind === 0) {
    const transaction = readTransaction(reader);
    return { kind, bytes, transaction, id: digest(transaction.bytes) };
  }
  const id = digest(bytes);
  if (kind === 1) return { kind, bytes, id, certificate: readCertificate(reader) };
  if (kind === 2) return { kind, bytes, id, proposal: readProposal(reader) };
  if (kind === 3) return { kind, bytes, id, vote: readVote(reader) };
  throw reader.fault('a known mempool item type (0 to 3)', 0);
}

/** Verifies a signature when the ledger asks about it, so a transaction with a spent input costs no verification. */
export function verifyOnDemand(item: Item, magic: number): Unsigned {
  const messages = new Map(signaturesOf(item, magic).map(([message, carrier]) => [carrier, message]));
  return { has: (carrier) => !verifyPlain(messages.get(carrier) as SignedMessage) };
}

/** The item's signatures, each with the object that carries it. */
function signaturesOf(item: Item, magic: number): [SignedMessage, object][] {
  if (item.kind === 0)
    return item.transaction.witnesses.map((witness) => [signedByWitness(witness, item.id, magic), witness]);
  if (item.kind === 1) return [[signedByIssuer(item.certificate, magic), item.certificate]];
  if (item.kind === 2) return [[signedByProposer(item.proposal, magic), item.proposal]];
  return [[signedByVoter(item.vote, magic), item.vote]];
}

/** @param unsigned the objects with invalid signatures @throws CodedError with the reason for the rejection */
export function addItem(draft: PendingState, item: Item, unsigned: Unsigned): void {
  if (item.kind === 0) draft.addTransaction(item.transaction, item.id, unsigned);
  else if (item.kind === 1) draft.addCertificate(item.certificate, !unsigned.has(item.certificate));
  else if (item.kind === 2) draft.addProposal(item.proposal, item.id, !unsigned.has(item.proposal));
  else draft.addVote(item.vote, !unsigned.has(item.vote));
}
