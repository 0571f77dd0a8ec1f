import { createHash } from 'node:crypto';
import { fromHex } from '#chain/encoding/hex.ts';
import { type FullGenesis, genesisJson, NO_LISTS } from '#chain/genesis/genesis.ts';
import { encodeStateLines } from '#chain/genesis/state-file.ts';
import type { Account } from '#chain/state/account.ts';

/**
 * More accounts go into a state file, because commands, light clients and remote signers read the whole genesis file.
 * Changing this number changes the hash that a network file gives.
 */
const MAX_INLINE_ACCOUNTS = 10_000;
/** Bounds the memory for validating the lines of a state file. */
const ACCOUNTS_PER_PART = 10_000;

/** What a network file describes. Addresses are hex. */
export interface NewNetwork {
  /** Without accounts. */
  readonly genesis: FullGenesis;
  /** uPOKT by address. */
  readonly balances: ReadonlyMap<string, bigint>;
  /** The validator address of each founder, by name, in the order of the file. */
  readonly founders: ReadonlyMap<string, string>;
  /** The addresses of the keys that own a stake or govern, by name. */
  readonly keys: ReadonlyMap<string, string>;
}

export interface GenesisFiles {
  readonly text: string;
  /** Null if all accounts are in the genesis file. */
  readonly state: Buffer | null;
}

/** The result does not depend on the order of the balances. */
export function encodeNetwork({ genesis, balances }: Pick<NewNetwork, 'genesis' | 'balances'>): GenesisFiles {
  const addresses = [...balances.keys()].sort();
  const accountOf = (address: string): Account => ({ address: fromHex(address), amount: balances.get(address)! });
  if (addresses.length <= MAX_INLINE_ACCOUNTS)
    return { text: genesisJson({ ...genesis, accounts: addresses.map(accountOf) }), state: null };
  const parts: Buffer[] = [];
  for (let from = 0; from < addresses.length; from += ACCOUNTS_PER_PART) {
    const accounts = addresses.slice(from, from + ACCOUNTS_PER_PART).map(accountOf);
    parts.push(Buffer.from(encodeStateLines({ ...NO_LISTS, accounts })));
  }
  const state = Buffer.concat(parts);
  const stateFile = { sha256: createHash('sha256').update(state).digest('hex'), bytes: state.length };
  return { text: genesisJson({ ...genesis, stateFile }), state };
}

/** In uPOKT. The pools hold the stakes and the treasury. */
export function supplyOf({ genesis, balances }: NewNetwork): bigint {
  return [...genesis.pools.map(({ amount }) => amount), ...balances.values()].reduce((sum, amount) => sum + amount, 0n);
}
