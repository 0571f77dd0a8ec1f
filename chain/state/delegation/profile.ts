import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../../encoding/canonical.ts';
import { isValidMemo } from '../../encoding/memo.ts';
import { MAX_VALUE_BYTES } from '../../encoding/sizes.ts';
import { ProfileSchema } from '../../gen/delegation_pb.ts';

/** 100 %, in basis points. */
export const MAX_COMMISSION = 10_000;
/** One percentage point at a time, so that delegators can leave before a commission has risen far. */
export const MAX_COMMISSION_RISE = 100;
/** With these, a profile fits its fixed size in `state_bytes`. */
const MAX_NAME_BYTES = 64;
const MAX_WEBSITE_BYTES = 128;

/** What a validator publishes. Nothing verifies the text, and names are not unique. */
interface ProfileFields {
  readonly name: string;
  readonly website: string;
  /** Its part of the delegators' rewards, in basis points. */
  readonly commission: number;
}

/** A validator accepts delegations once it has a profile. */
export interface Profile extends ProfileFields {
  readonly validator: Uint8Array;
  /** A rise, and the first block that it applies to. It stays in the record after that: use `commissionAt`. */
  readonly pending: { readonly commission: number; readonly height: bigint } | null;
}

const PROFILE = defineFormat(ProfileSchema, 'profile', 'STATE', MAX_VALUE_BYTES);

/** The commission in force in a block. */
export function commissionAt({ commission, pending }: Profile, height: bigint): number {
  return pending !== null && pending.height <= height ? pending.commission : commission;
}

/** How to fix a profile; null if it is valid. */
export function findProfileProblem({ name, website, commission }: ProfileFields): string | null {
  if (!isValidMemo(name) || new TextEncoder().encode(name).length > MAX_NAME_BYTES) {
    return `the name must be at most ${MAX_NAME_BYTES} bytes of UTF-8, without control characters`;
  }
  if (website.length > MAX_WEBSITE_BYTES || !/^(?:https:\/\/[!-~]+)?$/.test(website)) {
    return `the website must be empty, or an https:// address of at most ${MAX_WEBSITE_BYTES} ASCII characters without spaces`;
  }
  const isRate = Number.isInteger(commission) && commission >= 0 && commission <= MAX_COMMISSION;
  return isRate ? null : `the commission must be 0 to ${MAX_COMMISSION} basis points`;
}

export function encodeProfile({ validator, name, website, commission, pending }: Profile): Uint8Array {
  const rise = pending && { pendingCommission: pending.commission, pendingHeight: pending.height };
  return encodeCanonical(ProfileSchema, { validator, name, website, commission, ...rise });
}

/** @throws STATE_* */
export function decodeProfile(bytes: Uint8Array): Profile {
  const { validator, name, website, commission, pendingCommission, pendingHeight } = decodeCanonical(PROFILE, bytes);
  ensure(validator.length === ADDRESS_BYTES, 'STATE', 'validator', 'is not an address');
  const problem = findProfileProblem({ name, website, commission });
  ensure(problem === null, 'STATE', 'profile', problem ?? '');
  const pending = pendingHeight === 0n ? null : { commission: pendingCommission, height: pendingHeight };
  ensure(pendingCommission <= (pending ? MAX_COMMISSION : 0), 'STATE', 'pending_commission', 'is out of range');
  return { validator, name, website, commission, pending };
}
