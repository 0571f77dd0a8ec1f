import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { formatAmount, parseAmount } from '../../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../../encoding/canonical.ts';
import { MAX_VALUE_BYTES } from '../../encoding/sizes.ts';
import { DelegatorSchema } from '../../gen/delegation_pb.ts';
import { isAddressSet } from '../groups/group.ts';
import type { VoteOption } from './vote-option.ts';
import { readOption, writeOption } from './vote-option-codec.ts';

/** A vote writes the bond of each position. */
export const MAX_POSITIONS = 16;
/** Of one position, besides that of a full exit. Entries are never charged for, so their number bounds its size. */
export const MAX_ENTRIES = 7;
/** The encoded records to read or hash between two turns of an event loop. The largest make about a megabyte. */
export const DELEGATORS_PER_STEP = 256;

/** Tokens that have left a bond, and wait until evidence against their validator can no longer arrive. */
export interface UnbondingEntry {
  readonly amount: bigint;
  /** The part of the amount that a slash for evidence burns. */
  readonly atRisk: bigint;
  /** The number of slashes that the bond had before. The next one reaches this entry. */
  readonly slashes: number;
  /** It can be withdrawn in the blocks after this height. */
  readonly release: bigint;
}

/** What an account has with one validator. It has shares, entries or both. */
export interface Position {
  readonly validator: Uint8Array;
  readonly shares: bigint;
  /** Oldest first. */
  readonly entries: readonly UnbondingEntry[];
}

export interface Delegator {
  readonly address: Uint8Array;
  /** At least one, by ascending validator. */
  readonly positions: readonly Position[];
  /** By ascending ID of the referendum. An ended vote stays until the record is next written. */
  readonly votes: readonly { readonly id: bigint; readonly option: VoteOption }[];
}

const DELEGATOR = defineFormat(DelegatorSchema, 'delegator', 'STATE', MAX_VALUE_BYTES);

export function encodeDelegator({ address, positions, votes }: Delegator): Uint8Array {
  return encodeCanonical(DelegatorSchema, {
    address,
    positions: positions.map(({ validator, shares, entries }) => ({
      validator,
      shares: formatAmount(shares),
      entries: entries.map((entry) => ({
        ...entry,
        amount: formatAmount(entry.amount),
        atRisk: formatAmount(entry.atRisk),
      })),
    })),
    votes: votes.map(({ id, option }) => ({ id, option: writeOption(option) })),
  });
}

/** @throws STATE_*, AMOUNT_INVALID */
export function decodeDelegator(bytes: Uint8Array): Delegator {
  const { address, positions, votes } = decodeCanonical(DELEGATOR, bytes);
  ensure(address.length === ADDRESS_BYTES, 'STATE', 'address', 'is not an address');
  const isOrdered = positions.length > 0 && isAddressSet(positions.map(({ validator }) => validator));
  ensure(isOrdered, 'STATE', 'positions', 'must name one or more validators, in ascending order');
  return {
    address,
    positions: positions.map(({ validator, shares, entries }) => ({
      validator,
      shares: parseAmount(shares),
      entries: entries.map(({ amount, atRisk, slashes, release }) => ({
        amount: parseAmount(amount),
        atRisk: parseAmount(atRisk),
        slashes,
        release,
      })),
    })),
    votes: votes.map(({ id, option }) => ({ id, option: readOption(option, 'STATE') })),
  };
}
