import { toHex } from '#chain/encoding/hex.ts';
import { CodedError, invariant } from '#runtime/errors.ts';
import { isProof } from '../ledger/block-space.ts';
import { getOffence, type PreparedTransaction } from '../ledger/prepared-transaction.ts';
import { claimSlotOf, type FilledSlots } from '../ledger/slots.ts';
import type { Entry } from './entry-store.ts';

/** A validator can sign evidence against itself for every height of the evidence age. One piece pauses it. */
const MAX_EVIDENCE_PER_OFFENDER = 16;

/**
 * The pending evidence, claims, reports and proofs. A full mempool must not block slashing or payment for relays, so
 * these have their own limits: one piece of evidence per offender and height, and one of each other kind per seat in a
 * session.
 */
export class SlotIndex {
  /** By hex offender, then by the height of the offence. */
  readonly #evidence = new Map<string, Map<bigint, Entry>>();
  readonly #claims = new Map<string, { readonly entry: Entry; readonly prepared: PreparedTransaction }>();
  #claimBytes = 0;

  get isEmpty(): boolean {
    return this.#claims.size === 0 && this.#evidence.size === 0;
  }

  get claimBytes(): number {
    return this.#claimBytes;
  }

  /** The proofs, and then the claims and reports. Only a missing proof is fined. */
  submissions(): Entry[] {
    const [proofs, rest]: [Entry[], Entry[]] = [[], []];
    for (const { entry, prepared } of this.#claims.values()) (isProof(prepared) ? proofs : rest).push(entry);
    return proofs.concat(rest);
  }

  evidence(): Entry[] {
    return [...this.#evidence.values()].flatMap((pieces) => [...pieces.values()]);
  }

  /** @throws CodedError SENDER_LIMIT */
  checkRoom(prepared: PreparedTransaction): void {
    const offence = getOffence(prepared);
    if (offence === null) {
      const hash = this.#claims.get(claimSlotOf(prepared))?.prepared.hashHex;
      if (hash === undefined) return;
      const message = `Transaction ${hash} is already pending for this claim. Retry only if it expires.`;
      throw new CodedError('SENDER_LIMIT', message, { hash });
    }
    const offender = toHex(offence.address);
    const pieces = this.#evidence.get(offender);
    if (pieces?.has(offence.height)) throw senderLimit(prepared.sender, 1);
    const limit = MAX_EVIDENCE_PER_OFFENDER;
    if ((pieces?.size ?? 0) < limit) return;
    const message = `${limit} pieces of evidence against ${offender} are already pending. Retry after they are committed.`;
    throw new CodedError('SENDER_LIMIT', message, { sender: offender, limit });
  }

  /** The caller has checked that its slot is free. */
  add(prepared: PreparedTransaction, entry: Entry): void {
    const offence = getOffence(prepared);
    if (offence === null) {
      const slot = claimSlotOf(prepared);
      invariant(!this.#claims.has(slot), 'a slot has one pending transaction');
      this.#claims.set(slot, { entry, prepared });
      this.#claimBytes += prepared.bytes.length;
    } else {
      const offender = toHex(offence.address);
      const pieces = this.#evidence.get(offender) ?? new Map<bigint, Entry>();
      invariant(!pieces.has(offence.height), 'an offence has one pending piece of evidence');
      this.#evidence.set(offender, pieces.set(offence.height, entry));
    }
  }

  remove(prepared: PreparedTransaction): void {
    const offence = getOffence(prepared);
    if (offence === null) {
      this.#claims.delete(claimSlotOf(prepared));
      this.#claimBytes -= prepared.bytes.length;
    } else {
      const offender = toHex(offence.address);
      const pieces = this.#evidence.get(offender)!;
      pieces.delete(offence.height);
      if (pieces.size === 0) this.#evidence.delete(offender);
    }
  }

  /** The entries that compete for these slots. */
  competingFor({ claims, offences }: FilledSlots): Entry[] {
    const entries = new Set(claims.flatMap((slot) => this.#claims.get(slot)?.entry ?? []));
    for (const { offender, height } of offences) {
      for (const [offence, entry] of this.#evidence.get(offender) ?? []) if (offence <= height) entries.add(entry);
    }
    return [...entries];
  }
}

export function senderLimit(sender: string, limit: number): CodedError {
  const message = `Too many pending transactions for ${sender} (limit ${limit}). Retry after some are committed.`;
  return new CodedError('SENDER_LIMIT', message, { sender, limit });
}
