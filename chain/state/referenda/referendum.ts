import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { formatAmount, parseAmount } from '../../encoding/amounts.ts';
import { encodeUint64 } from '../../encoding/bigint.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../../encoding/canonical.ts';
import { isValidMemo } from '../../encoding/memo.ts';
import { MAX_VALUE_BYTES } from '../../encoding/sizes.ts';
import { ReferendumRecordSchema, type Referendum as WireReferendum } from '../../gen/referendum_pb.ts';
import { mapOptions, type VoteOption } from '../delegation/vote-option.ts';

/** Signs what a referendum executes. It has the prefix of a group, so no key can sign for it. */
export const REFERENDUM_ADDRESS: Uint8Array = /* @__PURE__ */ new TextEncoder().encode('Group:Referendum\0\0\0\0');
/** The key of the `ReferendumIndex`. */
export const REFERENDUM_INDEX_KEY: Uint8Array = /* @__PURE__ */ new TextEncoder().encode('open');

/** Passed ones count until they are executed or expire. Every bond and delegator can hold a vote for each. */
export const MAX_OPEN_REFERENDA = 16;

/** When a referendum takes place. `referendumHeights` derives its deadlines. */
export interface ReferendumPeriod {
  /** Counted from 1. */
  readonly id: bigint;
  /** The block that submitted it. */
  readonly height: bigint;
  /** `referendum_blocks` and `referendum_delay_blocks` of that block. */
  readonly blocks: bigint;
  readonly delayBlocks: bigint;
}

/** The uPOKT behind each option, and all that could have voted. */
export type Tally = Readonly<Record<VoteOption | 'total', bigint>>;

export interface Referendum extends ReferendumPeriod {
  readonly kind: 'referendum';
  readonly submitter: Uint8Array;
  /** uPOKT. `ValidatorStakePool` holds it while `result` is null. */
  readonly deposit: bigint;
  readonly title: string;
  /** The full protobuf name and the canonical bytes of each. Empty for a poll. */
  readonly messages: readonly { readonly type: string; readonly value: Uint8Array }[];
  /** `referendum_quorum` and `referendum_threshold` of its block, in percent. */
  readonly quorum: number;
  readonly threshold: number;
  /** Null during the vote. Only a referendum that has passed stays in the state after it. */
  readonly result: Tally | null;
}

/** Lets a block find what is due without reading any referendum. The first submission creates it. */
export interface ReferendumIndex {
  readonly kind: 'index';
  readonly lastId: bigint;
  /** Invariant: exactly the referenda in the trie, by ascending ID. */
  readonly open: readonly ReferendumPeriod[];
}

/** A value of the trie `referendum`. */
export type ReferendumRecord = Referendum | ReferendumIndex;

export interface ReferendumHeights {
  /** The last block for a validator's vote. Delegators have the rest of the period to override it. */
  readonly validatorEnd: bigint;
  /** The last block for a delegator's vote. The tally ends this block. */
  readonly end: bigint;
  /** The first and the last block that can execute it. */
  readonly executable: bigint;
  readonly expiry: bigint;
}

const RECORD = defineFormat(ReferendumRecordSchema, 'referendum', 'STATE', MAX_VALUE_BYTES);

export function referendumHeights({ height, blocks, delayBlocks }: ReferendumPeriod): ReferendumHeights {
  const end = height + blocks;
  const validatorEnd = height + (3n * blocks) / 4n;
  return { validatorEnd, end, executable: end + delayBlocks + 1n, expiry: end + delayBlocks + blocks };
}

/** The deposit doubles with each open referendum, so that blocking them all is ruinous. */
export function requiredDeposit(referendumDeposit: bigint, open: number): bigint {
  return referendumDeposit << BigInt(open);
}

export function referendumKey(id: bigint): Uint8Array {
  return encodeUint64(id);
}

export function referendumRecordKey(record: ReferendumRecord): Uint8Array {
  return record.kind === 'index' ? REFERENDUM_INDEX_KEY : referendumKey(record.id);
}

export function encodeReferendumRecord(record: ReferendumRecord): Uint8Array {
  if (record.kind === 'index') {
    return encodeCanonical(ReferendumRecordSchema, { index: { lastId: record.lastId, open: [...record.open] } });
  }
  const { kind: _, deposit, messages, result, ...fields } = record;
  const referendum = {
    ...fields,
    deposit: formatAmount(deposit),
    messages: [...messages],
    ...(result && { result: { ...mapOptions(result, formatAmount), total: formatAmount(result.total) } }),
  };
  return encodeCanonical(ReferendumRecordSchema, { referendum });
}

/** @throws STATE_*, AMOUNT_INVALID */
export function decodeReferendumRecord(bytes: Uint8Array): ReferendumRecord {
  const { referendum, index } = decodeCanonical(RECORD, bytes);
  if (index && !referendum) return { kind: 'index', lastId: index.lastId, open: index.open.map(copyPeriod) };
  ensure(referendum !== undefined && !index, 'STATE', 'referendum', 'must be either a referendum or the index');
  return readReferendum(referendum);
}

function readReferendum(wire: WireReferendum): Referendum {
  const { submitter, title, quorum, threshold, result } = wire;
  ensure(submitter.length === ADDRESS_BYTES, 'STATE', 'submitter', 'is not an address');
  ensure(isValidMemo(title), 'STATE', 'title', 'is too long or has a control character');
  return {
    kind: 'referendum',
    ...copyPeriod(wire),
    submitter,
    deposit: parseAmount(wire.deposit),
    title,
    messages: wire.messages.map(({ type, value }) => ({ type, value })),
    quorum,
    threshold,
    result: result ? { ...mapOptions(result, parseAmount), total: parseAmount(result.total) } : null,
  };
}

function copyPeriod({ id, height, blocks, delayBlocks }: ReferendumPeriod): ReferendumPeriod {
  return { id, height, blocks, delayBlocks };
}
