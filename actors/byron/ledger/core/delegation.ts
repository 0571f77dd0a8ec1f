import type { Genesis } from '#actors/byron/chain/genesis.ts';
import type { Certificate } from '#actors/byron/chain/governance.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import type { CodedError } from '#runtime/errors.ts';
import { ledgerError } from './ledger-error.ts';

/** The delegation state, by key hash. Immutable: a block produces a new one. */
export interface Delegation {
  readonly active: readonly DelegationEntry[];
  readonly scheduled: readonly DelegationEntry[];
  /** Certificates in blocks, by issuer and epoch. Only one per pair is allowed. */
  readonly issued: readonly { readonly epoch: bigint; readonly issuer: string }[];
}

interface DelegationEntry {
  readonly issuer: string;
  readonly delegate: string;
  /** The slot in which it becomes active. */
  readonly since: bigint;
}

/** The `rule` field of a delegation error. */
export type DelegationRule = 'issuer' | 'epoch' | 'once_an_epoch' | 'once_a_slot' | 'signature';

/** Each genesis key starts as its own delegate. The genesis certificates then activate immediately. */
export function initialDelegation({ keys, certificates }: Genesis): Delegation {
  const scheduled = [...certificates].map(([issuer, { delegate }]) => ({
    issuer,
    delegate: hashKey(delegate),
    since: 0n,
  }));
  const active = keys.map((issuer) => ({ issuer, delegate: issuer, since: 0n }));
  return activateDelegations({ active, scheduled, issued: [] }, 0n, 0n);
}

/** The genesis key that a delegate signs for. */
export function issuerOf({ active }: Delegation, delegate: string): string | undefined {
  return active.find((delegationEntry) => delegationEntry.delegate === delegate)?.issuer;
}

/** The slot leader: round-robin over the genesis keys, sorted by hash. Blocks from other delegates are still valid. */
export function leaderAt({ active }: Delegation, slot: bigint): DelegationEntry {
  const keys = [...active].sort((a, b) => (a.issuer < b.issuer ? -1 : 1));
  return keys[Number(slot % BigInt(keys.length))] as DelegationEntry;
}

/** Activates the delegations that are due at a slot and prunes obsolete entries. */
export function activateDelegations(delegation: Delegation, slot: bigint, epoch: bigint): Delegation {
  if (delegation.scheduled.length === 0 && delegation.issued.length === 0) return delegation;
  const due = delegation.scheduled.some(({ since }) => since <= slot);
  const past = delegation.issued.some((one) => one.epoch < epoch);
  if (!due && !past) return delegation;
  let { active } = delegation;
  for (const delegationEntry of delegation.scheduled) {
    if (delegationEntry.since > slot) continue;
    const isBusy = active.some(({ delegate }) => delegate === delegationEntry.delegate);
    const isOlder = active.some(
      ({ issuer, since }) => issuer === delegationEntry.issuer && since >= delegationEntry.since,
    );
    if (isBusy || (isOlder && delegationEntry.since !== 0n)) continue;
    active = active.map((old) => (old.issuer === delegationEntry.issuer ? delegationEntry : old));
  }
  return {
    active,
    scheduled: delegation.scheduled.filter(({ since }) => since > slot),
    issued: delegation.issued.filter((one) => one.epoch >= epoch),
  };
}

/** A genesis certificate counts as its issuer's one certificate for that epoch. Returns the error for a second one. */
export function genesisCertificateConflict(
  { certificates }: Genesis,
  certificate: Certificate,
): CodedError | undefined {
  if (certificates.get(hashKey(certificate.issuer))?.epoch !== certificate.epoch) return undefined;
  return delegationError(certificate, 'once_an_epoch', "is for the same epoch as the issuer's genesis certificate");
}

function delegationError({ issuer: key, epoch }: Certificate, rule: DelegationRule, reason: string): CodedError {
  const issuer = hashKey(key);
  return ledgerError('BYRON_DELEGATION', `The delegation certificate of ${issuer} ${reason}.`, { rule, issuer, epoch });
}

/** @param since the slot in which this block's certificates become active */
export function scheduleDelegation(
  delegation: Delegation,
  certificate: Certificate,
  epoch: bigint,
  since: bigint,
  isSigned: boolean,
): Delegation {
  const issuer = hashKey(certificate.issuer);
  const refuse = (rule: DelegationRule, reason: string) => delegationError(certificate, rule, reason);
  if (!delegation.active.some((delegationEntry) => delegationEntry.issuer === issuer))
    throw refuse('issuer', 'was not issued by a genesis key');
  if (certificate.epoch !== epoch && certificate.epoch !== epoch + 1n)
    throw refuse('epoch', `is for epoch ${certificate.epoch}, which is neither the current epoch nor the next`);
  if (delegation.issued.some((one) => one.epoch === certificate.epoch && one.issuer === issuer))
    throw refuse('once_an_epoch', "is the issuer's second certificate for the epoch");
  if (
    delegation.scheduled.some((delegationEntry) => delegationEntry.issuer === issuer && delegationEntry.since === since)
  )
    throw refuse('once_a_slot', "is the issuer's second certificate in the slot");
  if (!isSigned) throw refuse('signature', 'has an invalid signature');
  return {
    ...delegation,
    scheduled: [...delegation.scheduled, { issuer, delegate: hashKey(certificate.delegate), since }],
    issued: [...delegation.issued, { epoch: certificate.epoch, issuer }],
  };
}
