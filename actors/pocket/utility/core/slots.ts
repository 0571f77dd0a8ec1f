import { CodedError } from '../../../../runtime/errors.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { evidenceIn, type Prepared } from './prepared.ts';
import { requirePunishable } from './punishment.ts';
import type { RelayBook } from './relays/relay-book.ts';
import type { StateView } from './view.ts';

/**
 * Claims, proofs and evidence compete for slots: the chain accepts one claim and one proof per seat in a session, and punishes a
 * validator once for all heights up to an offence. Once a slot is filled, other transactions for it can never be included.
 */

/** The slots that a block fills. */
export interface FilledSlots {
  /** See `claimSlotOf`. */
  readonly claims: readonly string[];
  readonly offences: readonly { readonly offender: string; readonly height: bigint }[];
}

/** The part of the state that shows which slots are filled. */
interface SlotView extends Pick<StateView, 'validators'> {
  /** Null if no claim or proof was asked about. */
  readonly relays: RelayBook | null;
}

/** True for a claim, a proof or evidence. */
export function hasSlot(prepared: Prepared): boolean {
  return prepared.claim !== null || evidenceIn(prepared) !== null;
}

/** Identifies the slot of a claim or a proof. */
export function claimSlotOf({ claim, transaction }: Prepared): string {
  return `${transaction.message.type} ${claim}`;
}

export function slotsFilledBy(transactions: readonly Prepared[]): FilledSlots {
  const competing = transactions.filter(hasSlot);
  const evidence = competing.map(evidenceIn).filter((one) => one !== null);
  return {
    claims: competing.filter(({ claim }) => claim !== null).map(claimSlotOf),
    offences: evidence.map(({ address, first }) => ({ offender: toHex(address), height: first.height })),
  };
}

/** @throws CodedError CLAIM_EXISTS, PROOF_NOT_NEEDED, EVIDENCE_OFFENDER_UNKNOWN, EVIDENCE_PUNISHED */
export function requireOpenSlot(prepared: Prepared, view: SlotView): void {
  const evidence = evidenceIn(prepared);
  if (evidence !== null) requirePunishable(view.validators.get(toHex(evidence.address)), evidence);
  const key = prepared.claim;
  const claim = key === null ? undefined : view.relays!.claim(key);
  if (claim === undefined) return;
  if (prepared.transaction.message.type === 'utility.MessageClaim') {
    throw new CodedError('CLAIM_EXISTS', 'The servicer has already submitted its claim for this session.', { key });
  }
  if (claim.proved) throw new CodedError('PROOF_NOT_NEEDED', 'The claim is already proved.', { key });
}

/** True if the transaction can never be included because its slot is filled or gone. */
export function isSuperseded(prepared: Prepared, view: SlotView): boolean {
  try {
    requireOpenSlot(prepared, view);
    return false;
  } catch (error) {
    if (error instanceof CodedError) return true;
    throw error;
  }
}
