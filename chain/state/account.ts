import { ADDRESS_BYTES, parseAddress } from '../encoding/address.ts';
import { formatAmount, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { toHex } from '../encoding/hex.ts';
import { AccountSchema } from '../gen/state_pb.ts';

export interface Account {
  /** 20 bytes. */
  address: Uint8Array;
  /** uPOKT. */
  amount: bigint;
}

/** An address, an amount of 39 digits, and the framing. */
const MAX_VALUE_BYTES = 96;
const ACCOUNT = defineFormat(AccountSchema, 'account', 'STATE', MAX_VALUE_BYTES);

/** The value of an account or a pool in its trie. @throws STATE_MALFORMED, AMOUNT_INVALID */
export function encodeAccount(account: Account): Uint8Array {
  ensure(account.address.length === ADDRESS_BYTES, 'STATE', 'address', 'must be 20 bytes');
  return encodeCanonical(AccountSchema, { address: toHex(account.address), amount: formatAmount(account.amount) });
}

/** Reads what encodeAccount wrote. @throws STATE_*, ADDRESS_INVALID, AMOUNT_INVALID */
export function decodeAccount(bytes: Uint8Array): Account {
  const { address, amount } = decodeCanonical(ACCOUNT, bytes);
  return { address: parseAddress(address), amount: parseAmount(amount) };
}

/** Of accounts or pools, by hex address. */
export function amountsByAddress(accounts: readonly Account[]): Map<string, bigint> {
  const amounts = new Map<string, bigint>();
  for (const { address, amount } of accounts) amounts.set(toHex(address), amount);
  return amounts;
}

export function sumAmounts(items: readonly { readonly amount: bigint }[]): bigint {
  return items.reduce((sum, { amount }) => sum + amount, 0n);
}
