import type { VoteOption } from '#chain/state/delegation/vote-option.ts';
import type { Tally } from '#chain/state/referenda/referendum.ts';

/**
 * A plain model of delegation and referenda, for the model ledger and the oracle of the ledger simulator. It runs no
 * code of the product. It keeps no totals or counts: a slash visits every entry, and a tally every position.
 * Addresses are in hex.
 */

export const REFERENDUM_OWNER = hex(Buffer.from('Group:Referendum')).padEnd(40, '0');
export const OPTIONS = ['yes', 'no', 'abstain'] as const;

export interface PlainEntry {
  readonly amount: bigint;
  readonly atRisk: bigint;
  readonly release: bigint;
  isSlashed: boolean;
}

export interface PlainPosition {
  readonly delegator: string;
  readonly validator: string;
  shares: bigint;
  entries: PlainEntry[];
}

interface PlainBond {
  tokens: bigint;
  readonly slashes: bigint[];
}

interface PlainProfile {
  readonly name: string;
  readonly website: string;
  commission: number;
  rise: { readonly commission: number; readonly height: bigint } | null;
}

export interface PlainReferendum {
  readonly submitter: string;
  readonly deposit: bigint;
  readonly title: string;
  /** As text. */
  readonly messages: readonly string[];
  readonly height: bigint;
  readonly blocks: bigint;
  readonly delayBlocks: bigint;
  readonly quorum: bigint;
  readonly threshold: bigint;
  readonly validatorVotes: Map<string, VoteOption>;
  readonly delegatorVotes: Map<string, VoteOption>;
  result: Tally | null;
}

/** Only data, so that `structuredClone` saves it. */
export interface Book {
  readonly profiles: Map<string, PlainProfile>;
  readonly bonds: Map<string, PlainBond>;
  positions: PlainPosition[];
  readonly referenda: Map<bigint, PlainReferendum>;
  lastId: bigint;
}

/** The book, and the rest of the ledger at one point of a block. */
export interface Holders {
  readonly book: Book;
  readonly height: bigint;
  readonly isVersion6: boolean;
  /** The last height of this block's epoch. */
  readonly epochEnd: bigint;
  readonly validators: ReadonlyMap<string, { stake: bigint; output: string; payoutHeight: bigint | null }>;
  /** The referenda whose messages have failed in this block. */
  readonly failed: ReadonlySet<bigint>;
  /** Its value when the block began. */
  param(name: string): bigint;
  /** Takes uPOKT out of the stake pool. @param to null burns them */
  release(to: string | null, amount: bigint): void;
}

/** What a message would do. */
export interface Plan {
  /** The code of every rule that it breaks. The ledger may report any of them. */
  readonly errors: readonly string[];
  /** What its signer pays into the stake pool. */
  readonly cost: bigint;
  apply(): void;
}

export function emptyBook(): Book {
  return { profiles: new Map(), bonds: new Map(), positions: [], referenda: new Map(), lastId: 0n };
}

export function planOf(broken: Readonly<Record<string, boolean>>, apply: () => void, cost = 0n): Plan {
  return { errors: Object.keys(broken).filter((code) => broken[code]), cost, apply };
}

/** Creates the bond if there is none. */
export function openBond({ bonds }: Book, validator: string): PlainBond {
  return bonds.getOrInsertComputed(validator, () => ({ tokens: 0n, slashes: [] }));
}

export function positionsWith({ positions }: Book, validator: string): PlainPosition[] {
  return positions.filter((one) => one.validator === validator);
}

export function tokensOf({ bonds }: Book, validator: string): bigint {
  return bonds.get(validator)?.tokens ?? 0n;
}

export function sharesOf(book: Book, validator: string, counts = (_delegator: string): boolean => true): bigint {
  return sum(positionsWith(book, validator).map(({ delegator, shares }) => (counts(delegator) ? shares : 0n)));
}

export function worthOf(book: Book, validator: string, shares: bigint): bigint {
  return shares === 0n ? 0n : (shares * tokensOf(book, validator)) / sharesOf(book, validator);
}

/** Its part of `state_bytes`. */
export function bytesOf({ profiles, bonds, positions }: Book): number {
  const delegators = new Set(positions.map(({ delegator }) => delegator));
  return 1_024 * profiles.size + 4_096 * bonds.size + 256 * delegators.size + 512 * positions.length;
}

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

export function sum(amounts: Iterable<bigint>): bigint {
  let total = 0n;
  for (const amount of amounts) total += amount;
  return total;
}
