import { renameToken } from '#chain/encoding/token-name.ts';
import {
  RESULT_COMMITTED,
  RESULT_DUPLICATE,
  RESULT_MAX_FEE_EXCEEDED,
  RESULT_OK,
} from '#chain/transactions/submission-codes.ts';
import { type ErrorRecord, toErrorRecord } from '#runtime/errors.ts';

/**
 * The result code that clients see for each error. Codes below 200 come from the earlier implementation, and those from
 * 201 are Potoroo's. A code is never reused.
 */
export const RESULT_CODES: Readonly<Record<string, number>> = {
  TX_SIGNER_INVALID: 3,
  NOT_OWNER: 3,
  TX_SIGNATURE_INVALID: 10,
  TX_ADDRESS_EMPTY: 20,
  TX_ADDRESS_LENGTH: 21,
  TX_AMOUNT_INVALID: 23,
  TX_NONCE_EMPTY: 30,
  TX_PUBLIC_KEY_EMPTY: 31,
  TX_SIGNATURE_EMPTY: 32,
  TX_DUPLICATE: RESULT_DUPLICATE,
  INSUFFICIENT_FUNDS: 41,
  STAKE_BELOW_MINIMUM: 45,
  TX_CHAINS_INVALID: 48,
  TX_PUBLIC_KEY_LENGTH: 50,
  TX_CHAINS_TOO_MANY: 52,
  ACTOR_STATUS: 54,
  ACTOR_EXISTS: 60,
  ACTOR_PAUSED: 65,
  ACTOR_NOT_PAUSED: 67,
  UNPAUSE_TOO_EARLY: 68,
  TX_SERVICE_URL_INVALID: 70,
  ACTOR_UNKNOWN: 71,
  PARAM_UNKNOWN: 85,
  TX_COMMITTED: RESULT_COMMITTED,
  STAKE_LOWERED: 128,
  TX_ACTOR_TYPE: 130,
  TX_UNKNOWN_MESSAGE: 131,
  TX_WRONG_NETWORK: 201,
  TX_EXPIRED: 202,
  TX_TOO_FAR: 203,
  TX_TOO_LARGE: 204,
  TX_MALFORMED: 205,
  TX_NOT_CANONICAL: 206,
  TX_NONCE_INVALID: 207,
  TX_SIGNATURE_LENGTH: 208,
  TX_BINDING_INVALID: 209,
  TX_UNBOUND: 210,
  TX_RECIPIENT_POOL: 211,
  MEMPOOL_FULL: 212,
  SENDER_LIMIT: 213,
  LAST_VALIDATOR: 214,
  ACTORS_FULL: 215,
  TX_EVIDENCE_INVALID: 216,
  EVIDENCE_TERMS: 217,
  EVIDENCE_OFFENDER_UNKNOWN: 218,
  EVIDENCE_PUNISHED: 219,
  EVIDENCE_SIGNATURE_INVALID: 220,
  SERVICE_TAKEN: 231,
  SERVICE_TERMS: 232,
  GATEWAYS_TOO_MANY: 233,
  NOT_DELEGATED: 234,
  SESSION_UNKNOWN: 235,
  WINDOW_CLOSED: 236,
  NOT_IN_SESSION: 237,
  CLAIM_ROOT: 238,
  TX_CLAIM_INVALID: 238,
  CLAIM_EXISTS: 239,
  CLAIM_UNKNOWN: 240,
  PROOF_NOT_NEEDED: 241,
  PROOF_INVALID: 242,
  REPORT_INVALID: 243,
  TX_GEO_ZONE_INVALID: 270,
  TX_SHARES_INVALID: 271,
  FISHERMAN_NOT_LISTED: 272,
  REPORT_EXISTS: 273,
  REPORT_UNKNOWN: 274,
  SERVICES_FULL: 275,
  VALIDATOR_NOT_LISTED: 340,
  KEY_PROOF_INVALID: 430,
  EVIDENCE_NOT_FALSE: 280,
  EVIDENCE_EXPIRED: 281,
  PARAM_VALUE_INVALID: 250,
  PARAM_CONFLICT: 251,
  UPGRADE_VERSION_INVALID: 252,
  ACTIVATION_HEIGHT_INVALID: 253,
  FEATURE_INVALID: 254,
  DAO_FUNDS_INSUFFICIENT: 255,
  TX_IBC_INVALID: 260,
  IBC_UNKNOWN: 261,
  IBC_STATE: 262,
  IBC_UNSUPPORTED: 263,
  IBC_CLIENT_INVALID: 264,
  IBC_CLIENT_EXPIRED: 265,
  IBC_CLIENT_FROZEN: 266,
  IBC_HEIGHT_UNKNOWN: 267,
  IBC_HEADER_INVALID: 268,
  IBC_NOT_ENOUGH_TRUST: 269,
  IBC_PROOF_INVALID: 276,
  IBC_PACKET_INVALID: 277,
  IBC_TIMEOUT: 278,
  IBC_ACK_INVALID: 279,
  IBC_RATE_LIMITED: 282,
  TX_GROUP_INVALID: 300,
  GROUP_UNKNOWN: 301,
  GROUP_EXISTS: 302,
  NOT_MEMBER: 303,
  PROPOSALS_TOO_MANY: 304,
  PROPOSAL_UNKNOWN: 305,
  PROPOSAL_MISMATCH: 306,
  PROPOSAL_NOT_EXECUTABLE: 307,
  APPROVAL_EXISTS: 308,
  APPROVAL_MISSING: 309,
  TX_MEMO_INVALID: 330,
  MAX_FEE_EXCEEDED: RESULT_MAX_FEE_EXCEEDED,
  TX_TEXT_INVALID: 332,
  STATE_FULL: 420,
  VALIDATOR_SLASHED: 431,
  VALIDATOR_RETIRED: 432,
  TX_PROFILE_INVALID: 433,
  COMMISSION_RISE: 434,
  DELEGATION_CLOSED: 435,
  DELEGATION_TOO_SMALL: 436,
  DELEGATION_EXCEEDED: 437,
  DELEGATION_UNKNOWN: 438,
  DELEGATIONS_TOO_MANY: 439,
  UNBONDINGS_TOO_MANY: 440,
  NOTHING_TO_WITHDRAW: 441,
  TX_REFERENDUM_INVALID: 442,
  REFERENDA_FULL: 443,
  DEPOSIT_TOO_LOW: 444,
  REFERENDUM_UNKNOWN: 445,
  VOTING_CLOSED: 446,
  REFERENDUM_NOT_EXECUTABLE: 447,
  TX_BATCH_INVALID: 448,
  TX_RECIPIENT_REFERENDUM: 449,
  QUORUM_AT_RISK: 450,
};

/**
 * The result code and message for a rejection. Other errors (a bug, a failed actor) are rethrown.
 * @param token replaces POKT in the message. It never changes on a chain, so all nodes store the same text.
 */
export function toResult(error: unknown, token: string): { code: number; message: string } {
  const record: ErrorRecord = toErrorRecord(error);
  const code = RESULT_CODES[record.code];
  if (code === undefined) throw error;
  return { code, message: `${record.code}: ${renameToken(record.message, token)}` };
}

/** Rejections that may not recur once there is room or the account has received funds. */
const TEMPORARY = new Set(
  ['TX_DUPLICATE', 'INSUFFICIENT_FUNDS', 'MEMPOOL_FULL', 'SENDER_LIMIT'].map((code) => RESULT_CODES[code]),
);

/** These depend on the height, the state or the release, which differ between honest nodes. */
const RELATIVE = [
  ...['TX_DUPLICATE', 'TX_COMMITTED', 'TX_EXPIRED', 'TX_TOO_FAR', 'TX_UNBOUND', 'TX_UNKNOWN_MESSAGE'],
  ...['TX_RECIPIENT_POOL', 'TX_CHAINS_TOO_MANY', 'TX_ACTOR_TYPE', 'TX_CLAIM_INVALID', 'TX_SERVICE_URL_INVALID'],
  ...['TX_BATCH_INVALID', 'TX_REFERENDUM_INVALID', 'TX_RECIPIENT_REFERENDUM', 'TX_TEXT_INVALID'],
];
const INVALID_EVERYWHERE = new Set(
  Object.keys(RESULT_CODES)
    .filter((name) => name.startsWith('TX_') && !RELATIVE.includes(name))
    .map((name) => RESULT_CODES[name]),
);

/** True if the transaction's bytes alone make it invalid, so that no honest node forwards it. */
export function isAlwaysInvalid(code: number): boolean {
  return INVALID_EVERYWHERE.has(code);
}

/** True if a transaction with this result can never be committed, or already is. */
export function isPermanentFailure(code: number): boolean {
  return code !== RESULT_OK && !TEMPORARY.has(code);
}
