import { ADDRESS_BYTES } from '../encoding/address.ts';
import { formatAmount, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { MAX_VALUE_BYTES } from '../encoding/sizes.ts';
import { BondSchema } from '../gen/state_pb.ts';

/**
 * A slash for evidence covers the validator's offences up to this many blocks after it: 14 hours at full speed. An
 * abandoned branch or a stolen key can supply evidence for every block, and would otherwise burn a stake in a minute.
 */
export const SLASH_COVER_BLOCKS = 100_000n;

/** What the state holds about a validator beside its actor, whose format is released. Its first slash creates it. */
export interface Bond {
  /** 20 bytes. */
  readonly validator: Uint8Array;
  /** The uPOKT that are staked with it beside its own. No message adds any yet. */
  readonly tokens: bigint;
  /** The heights of its slashes for evidence, oldest first. */
  readonly slashes: readonly bigint[];
}

const BOND = defineFormat(BondSchema, 'bond', 'STATE', MAX_VALUE_BYTES);

/** The last height that the validator's latest slash covers, or null if it has none. */
export function coveredUntil(bond: Pick<Bond, 'slashes'> | undefined): bigint | null {
  const latest = bond?.slashes.at(-1);
  return latest === undefined ? null : latest + SLASH_COVER_BLOCKS;
}

export function encodeBond({ validator, tokens, slashes }: Bond): Uint8Array {
  const wire = { validator, tokens: formatAmount(tokens), slashes: slashes.map((height) => ({ height })) };
  return encodeCanonical(BondSchema, wire);
}

/** @throws STATE_*, AMOUNT_INVALID */
export function decodeBond(bytes: Uint8Array): Bond {
  const { validator, tokens, slashes } = decodeCanonical(BOND, bytes);
  ensure(validator.length === ADDRESS_BYTES, 'STATE', 'validator', 'is not an address');
  return { validator, tokens: parseAmount(tokens), slashes: slashes.map(({ height }) => height) };
}
