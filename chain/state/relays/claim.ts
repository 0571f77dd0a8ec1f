import { sha3_256 } from '#wasm/hash/hash.ts';
import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { formatAmount, parseAmount } from '../../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure, isUint64 } from '../../encoding/canonical.ts';
import { HASH_BYTES } from '../../encoding/sizes.ts';
import { SERVICE_ID } from '../../encoding/text.ts';
import { ClaimSchema } from '../../gen/state_pb.ts';

/** Hash, sum and count of the trie of a claim. */
export const CLAIM_ROOT_BYTES = HASH_BYTES + 16;

/** Identifies a claim. There is at most one claim for each such combination. */
export interface ClaimId {
  /** 20 bytes. */
  servicer: Uint8Array;
  /** 20 bytes. */
  application: Uint8Array;
  /** Id of the relay chain. */
  service: string;
  /** First block of the session. */
  sessionHeight: bigint;
}

/** An unsettled claim for the relays that a servicer has served an application in one session. */
export interface Claim extends ClaimId {
  /** Root of the sum trie of the relays, with the sum of their compute units and their number. */
  root: Uint8Array;
  /** uPOKT deducted from the application's stake. */
  amount: bigint;
  proved: boolean;
  /** The claim is settled at the end of this block. */
  settleHeight: bigint;
}

const CLAIM = defineFormat(ClaimSchema, 'claim', 'STATE', 512);

/** The identifying fields alone. */
export function claimIdOf({ servicer, application, service, sessionHeight }: ClaimId): ClaimId {
  return { servicer, application, service, sessionHeight };
}

/** The value of a claim in its trie. @throws STATE_MALFORMED, AMOUNT_INVALID */
export function encodeClaim(claim: Claim): Uint8Array {
  check(claim);
  return encodeCanonical(ClaimSchema, { ...claim, amount: formatAmount(claim.amount) });
}

/** Reads what encodeClaim wrote. @throws STATE_*, AMOUNT_INVALID */
export function decodeClaim(bytes: Uint8Array): Claim {
  const wire = decodeCanonical(CLAIM, bytes);
  const { servicer, application, service, sessionHeight, root, proved, settleHeight } = wire;
  const claim = {
    servicer,
    application,
    service,
    sessionHeight,
    root,
    amount: parseAmount(wire.amount),
    proved,
    settleHeight,
  };
  check(claim);
  return claim;
}

/** Its key there. */
export function claimKey(id: ClaimId): Uint8Array {
  return sha3_256(encodeCanonical(ClaimSchema, claimIdOf(id)));
}

/** The fields that the servicer submitted, encoded as input to the draw. */
export function claimedBytes({ servicer, application, service, sessionHeight, root }: ClaimId & Pick<Claim, 'root'>) {
  return encodeCanonical(ClaimSchema, { servicer, application, service, sessionHeight, root });
}

function check({ servicer, application, service, sessionHeight, root, settleHeight }: Claim): void {
  ensure(servicer.length === ADDRESS_BYTES, 'STATE', 'servicer', 'must be 20 bytes');
  ensure(application.length === ADDRESS_BYTES, 'STATE', 'application', 'must be 20 bytes');
  ensure(SERVICE_ID.test(service), 'STATE', 'service', 'must be four letters or digits');
  ensure(isUint64(sessionHeight), 'STATE', 'session_height', 'must be from 0 to 2^64 - 1');
  ensure(root.length === CLAIM_ROOT_BYTES, 'STATE', 'root', `must be ${CLAIM_ROOT_BYTES} bytes`);
  ensure(isUint64(settleHeight), 'STATE', 'settle_height', 'must be from 0 to 2^64 - 1');
}
