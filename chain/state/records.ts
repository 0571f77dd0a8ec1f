import { type Bond, decodeBond, encodeBond } from './bond.ts';
import { type Delegator, decodeDelegator, encodeDelegator } from './delegation/delegator.ts';
import { decodeProfile, encodeProfile, type Profile } from './delegation/profile.ts';
import { decodeEpoch, EPOCH_KEY, type Epoch, encodeEpoch } from './epoch.ts';
import { decodeGroup, encodeGroup, type Group } from './groups/group.ts';
import { decodeProposal, encodeProposal, type Proposal, proposalKey } from './groups/proposal.ts';
import {
  decodeReferendumRecord,
  encodeReferendumRecord,
  type ReferendumRecord,
  referendumRecordKey,
} from './referenda/referendum.ts';
import { type Claim, claimKey, decodeClaim, encodeClaim } from './relays/claim.ts';
import { decodeReport, encodeReport, type Report, reportKey } from './relays/report.ts';
import { decodeReportCards, encodeReportCards, type ReportCards, reportCardsKey } from './relays/report-cards.ts';
import { decodeService, encodeService, type Service, serviceKey } from './relays/service.ts';

/**
 * Records are the state values that need no code of their own in persistence. The ledger, the database rows, snapshots,
 * rollback, `db check` and state proofs all handle them through RECORD_KINDS.
 */

/** The value of each record trie. */
export interface RecordTypes {
  bond: Bond;
  card: ReportCards;
  claim: Claim;
  delegator: Delegator;
  epoch: Epoch;
  group: Group;
  profile: Profile;
  proposal: Proposal;
  referendum: ReferendumRecord;
  report: Report;
  service: Service;
}
export type RecordTree = keyof RecordTypes;

export interface RecordKind<T> {
  encode(record: T): Uint8Array;
  /** @throws STATE_*, AMOUNT_INVALID */
  decode(bytes: Uint8Array): T;
  /** Its key in the trie. */
  key(record: T): Uint8Array;
  /** The height of the block that removes it, if that is known when it is written. */
  goneHeight?(record: T): bigint;
}

const settleHeightOf = ({ settleHeight }: Claim | Report): bigint => settleHeight;

export const RECORD_KINDS: { readonly [T in RecordTree]: RecordKind<RecordTypes[T]> } = {
  bond: { encode: encodeBond, decode: decodeBond, key: ({ validator }) => validator },
  card: { encode: encodeReportCards, decode: decodeReportCards, key: reportCardsKey },
  claim: { encode: encodeClaim, decode: decodeClaim, key: claimKey, goneHeight: settleHeightOf },
  delegator: { encode: encodeDelegator, decode: decodeDelegator, key: ({ address }) => address },
  epoch: { encode: encodeEpoch, decode: decodeEpoch, key: () => EPOCH_KEY },
  group: { encode: encodeGroup, decode: decodeGroup, key: ({ address }) => address },
  profile: { encode: encodeProfile, decode: decodeProfile, key: ({ validator }) => validator },
  proposal: { encode: encodeProposal, decode: decodeProposal, key: proposalKey },
  referendum: { encode: encodeReferendumRecord, decode: decodeReferendumRecord, key: referendumRecordKey },
  report: { encode: encodeReport, decode: decodeReport, key: reportKey, goneHeight: settleHeightOf },
  service: { encode: encodeService, decode: decodeService, key: ({ id }) => serviceKey(id) },
};

export const RECORD_TREES = Object.keys(RECORD_KINDS) as readonly RecordTree[];

export function isRecordTree(tree: string): tree is RecordTree {
  return Object.hasOwn(RECORD_KINDS, tree);
}

/**
 * The key of an encoded record, and the height that removes it (null if that is not known).
 * @throws STATE_*, AMOUNT_INVALID
 */
export function locateRecord<T extends RecordTree>(
  tree: T,
  value: Uint8Array,
): { key: Uint8Array; goneHeight: bigint | null } {
  const kind = RECORD_KINDS[tree];
  const record = kind.decode(value);
  return { key: kind.key(record), goneHeight: kind.goneHeight?.(record) ?? null };
}
