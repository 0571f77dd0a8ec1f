import { toHex } from '../encoding/hex.ts';
import { type Actor, isActive, NO_HEIGHT } from './actor.ts';
import type { Bond } from './bond.ts';
import { validatorsOfDelegator } from './delegation/outline.ts';
import type { Profile } from './delegation/profile.ts';
import type { Epoch } from './epoch.ts';
import type { RecordTypes } from './records.ts';
import {
  REFERENDUM_INDEX_KEY,
  type ReferendumRecord,
  referendumHeights,
  referendumKey,
} from './referenda/referendum.ts';

/** Which records of delegation and referenda a block reads. Their number does not depend on the number of delegators. */

type StakeTree = 'bond' | 'profile' | 'referendum';

/** What is known before the state is read. Keys are hex, and each is listed once. */
export interface StakeRequest {
  /** The proposer, and those that messages name. Selects their bonds and profiles. */
  readonly validators: readonly string[];
  /** Selects their records, and the bonds of their positions. */
  readonly delegators: readonly string[];
  readonly referenda: readonly string[];
  /** Selects every bond, if an active validator has missed at least this many blocks. */
  readonly allBondsFromMissed?: bigint | undefined;
  /** Adds what this block reads by itself. Null for the mempool. `missedLimit` is the limit of missed blocks. */
  readonly block: { readonly height: bigint; readonly missedLimit: bigint } | null;
}

/** The keys that were looked up in one trie, and the records that exist under them. */
interface Lookup<T> {
  readonly keys: readonly string[];
  readonly found: readonly T[];
}

export interface StakeRecords {
  readonly bonds: Lookup<Bond>;
  readonly profiles: Lookup<Profile>;
  /** Encoded. Decoded, the 10,000 that a block can name would fill a heap of 256 MB. */
  readonly delegators: Lookup<Uint8Array>;
  /** Always includes the index. */
  readonly referenda: Lookup<ReferendumRecord>;
}

/** The state that is read. */
interface StakeSource {
  /** All staked validators. */
  readonly actors: readonly Actor[];
  readonly epoch?: Epoch | undefined;
  delegator(hexKey: string): Uint8Array | undefined;
  record<T extends StakeTree>(tree: T, hexKey: string): RecordTypes[T] | null | undefined;
}

export function selectStakeRecords(source: StakeSource, request: StakeRequest): StakeRecords {
  const own = ownReads(source, request.block);
  const validators = [...request.validators, ...own.validators];
  const found = request.delegators.map((key) => source.delegator(key)).filter((encoded) => encoded !== undefined);
  const held = found.flatMap(validatorsOfDelegator);
  return {
    bonds: lookUp(source, 'bond', [...validators, ...held, ...own.bonds, ...quorumBonds(source, request)]),
    profiles: lookUp(source, 'profile', validators),
    delegators: { keys: request.delegators, found },
    referenda: lookUp(source, 'referendum', [toHex(REFERENDUM_INDEX_KEY), ...request.referenda, ...own.referenda]),
  };
}

/** Adds the delegators of the later pages, with their bonds, to the first. All are of one state. */
export function mergeStakeRecords(pages: readonly StakeRecords[]): StakeRecords {
  const bonds = new Map(pages.flatMap((page) => page.bonds.found).map((bond) => [toHex(bond.validator), bond]));
  return {
    ...pages[0]!,
    bonds: { keys: [...new Set(pages.flatMap((page) => page.bonds.keys))], found: [...bonds.values()] },
    delegators: {
      keys: pages.flatMap((page) => page.delegators.keys),
      found: pages.flatMap((page) => page.delegators.found),
    },
  };
}

function quorumBonds({ actors }: StakeSource, { allBondsFromMissed: missed }: StakeRequest): string[] {
  const isAnyAbsent = missed !== undefined && actors.some((actor) => actor.missedBlocks >= missed && isActive(actor));
  return isAnyAbsent ? actors.map(({ address }) => toHex(address)) : [];
}

/** A block may pay out a validator or slash it for downtime. A tally and the end of an epoch need every bond. */
function ownReads(
  source: StakeSource,
  block: StakeRequest['block'],
): Record<'validators' | 'bonds' | 'referenda', string[]> {
  if (block === null) return { validators: [], bonds: [], referenda: [] };
  const { height, missedLimit } = block;
  const index = source.record('referendum', toHex(REFERENDUM_INDEX_KEY));
  const tallied = index?.kind === 'index' ? index.open.filter((one) => referendumHeights(one).end === height) : [];
  // The block of an upgrade finds no epoch, and is the last of epoch 0.
  const endsEpoch = (source.epoch?.lastHeight ?? height) === height;
  const affected = source.actors.filter(
    ({ missedBlocks, unstakingHeight }) =>
      missedBlocks + 1n >= missedLimit || (unstakingHeight !== NO_HEIGHT && unstakingHeight <= height),
  );
  return {
    validators: affected.map(({ address }) => toHex(address)),
    bonds: endsEpoch || tallied.length > 0 ? source.actors.map(({ address }) => toHex(address)) : [],
    referenda: tallied.map(({ id }) => toHex(referendumKey(id))),
  };
}

function lookUp<T extends StakeTree>(source: StakeSource, tree: T, wanted: readonly string[]): Lookup<RecordTypes[T]> {
  const keys = [...new Set(wanted)];
  return { keys, found: keys.map((key) => source.record(tree, key) ?? null).filter((record) => record !== null) };
}
