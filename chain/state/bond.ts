import { ADDRESS_BYTES } from '../encoding/address.ts';
import { formatAmount, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { MAX_VALUE_BYTES } from '../encoding/sizes.ts';
import { BondSchema } from '../gen/delegation_pb.ts';
import { mapOptions, type VoteOption } from './delegation/vote-option.ts';
import { readOption, writeOption } from './delegation/vote-option-codec.ts';

/**
 * A slash for evidence covers the validator's offences up to this many blocks after it: 14 hours at full speed. An
 * abandoned branch or a stolen key can supply evidence for every block, and would otherwise burn a stake in a minute.
 */
export const SLASH_COVER_BLOCKS = 100_000n;

/** A bond's part in one referendum: for each option, the shares whose owners chose it. */
export interface BondVote extends Readonly<Record<VoteOption, bigint>> {
  readonly id: bigint;
  /** The validator's own vote. */
  readonly option: VoteOption | null;
}

/**
 * What the state holds about a validator beside its actor, whose format is released. Its profile, vote or slash creates
 * it. It outlives the actor while a position remains.
 */
export interface Bond {
  /** 20 bytes. */
  readonly validator: Uint8Array;
  /** The uPOKT that are staked with it beside its own. Rewards and slashes change them, and not the shares. */
  readonly tokens: bigint;
  /** Invariant: the sum of the shares of its positions. */
  readonly shares: bigint;
  /** The number of delegators that have shares or entries with it. */
  readonly positions: number;
  /** The heights of its slashes for evidence, oldest first. */
  readonly slashes: readonly bigint[];
  /** By ascending ID. An ended vote stays until the bond is next written. */
  readonly votes: readonly BondVote[];
}

const BOND = defineFormat(BondSchema, 'bond', 'STATE', MAX_VALUE_BYTES);

/** The last height that the validator's latest slash covers, or null if it has none. */
export function coveredUntil(bond: Pick<Bond, 'slashes'> | undefined): bigint | null {
  const latest = bond?.slashes.at(-1);
  return latest === undefined ? null : latest + SLASH_COVER_BLOCKS;
}

export function emptyBond(validator: Uint8Array): Bond {
  return { validator, tokens: 0n, shares: 0n, positions: 0, slashes: [], votes: [] };
}

export function encodeBond({ validator, tokens, shares, positions, slashes, votes }: Bond): Uint8Array {
  return encodeCanonical(BondSchema, {
    validator,
    tokens: formatAmount(tokens),
    shares: formatAmount(shares),
    positions,
    slashes: slashes.map((height) => ({ height })),
    votes: votes.map((vote) => ({
      id: vote.id,
      option: vote.option === null ? 0 : writeOption(vote.option),
      ...mapOptions(vote, formatAmount),
    })),
  });
}

/** @throws STATE_*, AMOUNT_INVALID */
export function decodeBond(bytes: Uint8Array): Bond {
  const { validator, tokens, shares, positions, slashes, votes } = decodeCanonical(BOND, bytes);
  ensure(validator.length === ADDRESS_BYTES, 'STATE', 'validator', 'is not an address');
  return {
    validator,
    tokens: parseAmount(tokens),
    shares: parseAmount(shares),
    positions,
    slashes: slashes.map(({ height }) => height),
    votes: votes.map((vote) => ({
      id: vote.id,
      option: vote.option === 0 ? null : readOption(vote.option, 'STATE'),
      ...mapOptions(vote, parseAmount),
    })),
  };
}
