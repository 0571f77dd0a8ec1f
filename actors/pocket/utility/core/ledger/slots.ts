import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { isEvidence } from '#chain/transactions/message-kinds.ts';
import { isReportOrProof, offenceOf } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { CheckpointRecord } from './checkpoints/record.ts';
import { getOffence, type PreparedTransaction } from './prepared-transaction.ts';
import type { RelayOverlay } from './relays/relay-overlay.ts';
import { requireSlashable } from './slashing.ts';
import type { StateView } from './state-view.ts';

/**
 * Claims, reports, proofs and evidence compete for slots. The chain accepts one claim per seat in a session, one report
 * per fisherman and seat, and one proof of each. It punishes a validator once for all heights up to an offence. Once a
 * slot is filled, other transactions for it can never be included.
 */

/** The slots that a block fills. */
export interface FilledSlots {
  /** See `claimSlotOf`. */
  readonly claims: readonly string[];
  readonly offences: readonly { readonly offender: string; readonly height: bigint }[];
}

/** The part of the state that shows which slots are filled. */
interface SlotView extends Pick<StateView, 'validators' | 'stakes'> {
  /** Null if no claim or proof was asked about. */
  readonly relays: RelayOverlay | null;
  /** Absent if no false checkpoint was asked about. */
  readonly checkpoints?: CheckpointRecord | undefined;
}

/** True for a claim, a report, a proof or evidence. */
export function hasSlot(prepared: PreparedTransaction): boolean {
  return prepared.claim !== null || getOffence(prepared) !== null;
}

/** Identifies the slot of a claim, a report or a proof. */
export function claimSlotOf({ claim, transaction }: PreparedTransaction): string {
  return `${transaction.message.type} ${claim}`;
}

export function slotsFilledBy(transactions: readonly PreparedTransaction[]): FilledSlots {
  const competing = transactions.filter(hasSlot);
  const offences = competing.map(getOffence).filter((one) => one !== null);
  return {
    claims: competing.filter(({ claim }) => claim !== null).map(claimSlotOf),
    offences: offences.map(({ address, height }) => ({ offender: toHex(address), height })),
  };
}

/** @throws CodedError CLAIM_EXISTS, REPORT_EXISTS, PROOF_NOT_NEEDED, EVIDENCE_* */
export function requireOpenSlot(prepared: PreparedTransaction, view: SlotView, version: number): void {
  const { message } = prepared.transaction;
  if (isEvidence(message)) {
    const { address } = offenceOf(message);
    const bond = view.stakes?.bonds.found.find(({ validator }) => equalBytes(validator, address));
    requireSlashable(view.validators.get(toHex(address)), bond, message, view.checkpoints ?? null, version);
  }
  const key = prepared.claim;
  if (key === null) return;
  const submitted = view.relays![isReportOrProof(message) ? 'reports' : 'claims'].get(key);
  if (submitted === undefined) return;
  if (message.type === 'utility.MessageClaim') {
    throw new CodedError('CLAIM_EXISTS', 'The servicer has already submitted its claim for this session.', { key });
  }
  if (message.type === 'utility.MessageReport') {
    throw new CodedError('REPORT_EXISTS', 'The fisherman has already reported on this servicer and session.', { key });
  }
  if (submitted.proved) throw new CodedError('PROOF_NOT_NEEDED', 'The claim or report is already proved.', { key });
}

/** True if the transaction can never be included because its slot is filled or gone. */
export function isSuperseded(prepared: PreparedTransaction, view: SlotView, version: number): boolean {
  try {
    requireOpenSlot(prepared, view, version);
    return false;
  } catch (error) {
    if (isInvalidData(error)) return true;
    throw error;
  }
}
