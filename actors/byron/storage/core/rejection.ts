import { blob, embedded, head, record, text, uint } from '#actors/byron/chain/cbor-writer.ts';
import type { Certificate, Proposal, Vote } from '#actors/byron/chain/governance.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { encodeInput, LOVELACE_MAX, type Transaction, type Witness } from '#actors/byron/chain/transaction.ts';
import type { DelegationRule } from '#actors/byron/ledger/core/delegation.ts';
import type { PendingState } from '#actors/byron/ledger/core/pending-state.ts';
import {
  APPLICATION_NAME_MAX,
  type ProposalRule,
  SYSTEM_TAG_MAX,
  type VoteRule,
} from '#actors/byron/ledger/core/updates.ts';
import { utxoKey } from '#actors/byron/ledger/core/utxo.ts';
import type { CodedError } from '#runtime/errors.ts';
import type { Item } from './mempool-item.ts';
import { encodeVersion } from './update-state.ts';

/** The context of a rejection. */
interface RejectionContext {
  readonly draft: PendingState;
  readonly magic: number;
  readonly addressMagic: number | undefined;
  readonly epoch: bigint;
}

/** Encodes a rejection as Cardano nodes send it to wallets, which may parse it. @param error the ledger's error */
export function encodeRejectReason(item: Item, error: CodedError, at: RejectionContext): Uint8Array {
  return wrapReason(item.kind, reasonOf(item, error, at));
}

/** The rejection of an item that no block has room for. The format has none for certificates and votes. */
export function encodeOversizeReason({ kind, bytes }: Item, limit: number): Uint8Array {
  if (kind === 1 || kind === 3) return new Uint8Array();
  const [size, most] = [uint(bytes.length), uint(limit)];
  return wrapReason(
    kind,
    record(uint(0), kind === 0 ? record(uint(6), size, most) : record(uint(10), record(most, size))),
  );
}

function wrapReason(kind: number, reason: Uint8Array): Uint8Array {
  return record(record(uint(0), record(uint(kind), reason)));
}

function reasonOf(item: Item, error: CodedError, at: RejectionContext): Uint8Array {
  const { rule } = error.data;
  if (item.kind === 0) return transactionReason(item.transaction, item.id, error, at);
  if (item.kind === 1) return certificateReason(item.certificate, rule as DelegationRule, at);
  if (item.kind === 2) return record(uint(0), proposalReason(item.proposal, error, at.draft));
  return record(uint(1), voteReason(item.vote, rule as VoteRule, error));
}

function transactionReason(
  transaction: Transaction,
  id: Uint8Array,
  error: CodedError,
  at: RejectionContext,
): Uint8Array {
  const { inputs, witnesses, outputs, size, bytes } = transaction;
  const { draft, magic, addressMagic } = at;
  const { data } = error;
  const invalid = (...reason: Uint8Array[]): Uint8Array => record(uint(0), record(...reason));
  const spent = inputs.map(({ transaction: from, index }) => draft.outputs.get(utxoKey(from, index)));
  switch (error.code) {
    case 'BYRON_TX_INPUT':
      return record(
        uint(1),
        record(uint(0), encodeInput(inputs[spent.indexOf(undefined)] as Transaction['inputs'][0])),
      );
    case 'BYRON_TX_OUTPUT':
      return record(uint(1), record(uint(1)));
    case 'BYRON_TX_WITNESS':
      // Other nodes do not check an input without a witness, and ignore a witness without an input.
      return witnesses.length < inputs.length
        ? invalid(uint(4), encodeInput(inputs[witnesses.length] as Transaction['inputs'][0]))
        : invalid(uint(2), encodeWitness(witnesses[inputs.length] as Witness), uint(magic), blob(id));
    case 'BYRON_TX_SIGNATURE':
      return invalid(uint(2), encodeWitness(witnesses[data.witness as number] as Witness), uint(magic), blob(id));
    case 'BYRON_TX_KEY': {
      const witnessIndex = data.witness as number;
      return invalid(
        uint(3),
        encodeWitness(witnesses[witnessIndex] as Witness),
        spent[witnessIndex]?.address as Uint8Array,
      );
    }
    case 'BYRON_SIZE':
      return invalid(uint(6), uint(size), uint(draft.parameters.maxTxSize));
    case 'BYRON_TX_BALANCE': {
      const paid = data.outputs as bigint;
      return paid > LOVELACE_MAX
        ? invalid(uint(0), text('Output Balance'), record(uint(1), uint(paid)))
        : invalid(uint(0), text('Fee'), record(uint(3), uint(data.inputs as bigint), uint(paid)));
    }
    case 'BYRON_TX_FEE':
      return invalid(
        uint(1),
        bytes,
        uint(data.least as bigint),
        uint((data.inputs as bigint) - (data.outputs as bigint)),
      );
    case 'BYRON_TX_MAGIC': {
      const { address } = outputs[data.index as number] as Transaction['outputs'][0];
      return invalid(uint(5), encodeMagic(addressMagic), encodeMagic(address.magic));
    }
    default:
      return invalid(uint(data.index === undefined ? 8 : 7));
  }
}

function certificateReason({ epoch, issuer }: Certificate, rule: DelegationRule, at: RejectionContext): Uint8Array {
  const key = hex(hashKey(issuer));
  if (rule === 'signature') return record(uint(0));
  if (rule === 'once_an_epoch') return record(uint(1), uint(epoch), key);
  if (rule === 'once_a_slot') return record(uint(2), uint(at.draft.slot), key);
  return rule === 'issuer' ? record(uint(3), key) : record(uint(4), uint(at.epoch), uint(epoch));
}

function proposalReason(proposal: Proposal, { data }: CodedError, { updates, parameters }: PendingState): Uint8Array {
  const { version, changes, application, applicationVersion, bytes, proposer } = proposal;
  const software = record(text(application), uint(applicationVersion));
  const tooLarge = (most: bigint, size: bigint): Uint8Array => record(uint(most), uint(size));
  const next = { ...parameters, ...changes };
  // A name's length is checked before its characters.
  const misnamed = (name: string, longest: number, tooLong: number): Uint8Array =>
    record(uint(name.length > longest ? tooLong : 1 - tooLong), text(name));
  switch (data.rule as ProposalRule) {
    case 'protocol_twice':
      return record(uint(0), encodeVersion(version));
    case 'application_twice':
      return record(uint(1), software);
    case 'proposer':
      return record(uint(2), hex(hashKey(proposer)));
    case 'protocol':
      return record(uint(3), encodeVersion(version), encodeVersion(updates.version));
    case 'script':
      return record(uint(4), uint(parameters.scriptVersion), uint(next.scriptVersion));
    case 'signature':
      return record(uint(5));
    case 'application':
      // The format lists the current versions with their installers here, but the ledger does not keep those.
      return record(uint(6), head(5, 0), software);
    case 'block_size':
      return record(uint(7), tooLarge(parameters.maxBlockSize, next.maxBlockSize));
    case 'transaction_size':
      return record(uint(8), tooLarge(next.maxBlockSize, next.maxTxSize));
    case 'size':
      return record(uint(10), tooLarge(parameters.maxProposalSize, BigInt(bytes.length)));
    case 'application_name':
      return record(uint(11), record(uint(0), misnamed(application, APPLICATION_NAME_MAX, 0)));
    case 'system_name':
      return record(uint(12), misnamed(data.system as string, SYSTEM_TAG_MAX, 1));
    case 'nothing':
      return record(uint(13));
  }
}

function voteReason({ proposal, voter }: Vote, rule: VoteRule, { data }: CodedError): Uint8Array {
  if (rule === 'signature') return record(uint(0));
  if (rule === 'proposal') return record(uint(1), blob(proposal));
  if (rule === 'voter') return record(uint(2), hex(hashKey(voter)));
  return record(uint(3), hex(data.voter as string));
}

function encodeWitness({ type, key, signature }: Witness): Uint8Array {
  return record(uint(type), embedded(record(blob(key), blob(signature))));
}

function encodeMagic(magic: number | undefined): Uint8Array {
  return magic === undefined ? record(uint(0)) : record(uint(1), uint(magic));
}

/** Encodes a hash given in hex. */
function hex(name: string): Uint8Array {
  return blob(new Uint8Array(Buffer.from(name, 'hex')));
}
