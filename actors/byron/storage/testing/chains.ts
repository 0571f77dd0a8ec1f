import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { headerOf } from '#actors/byron/chain/block.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import {
  boundaryBlock,
  type Draft,
  type ForgedBlock,
  genesisText,
  K,
  mainBlock,
} from '#actors/byron/chain/testing/fixtures.ts';
import type { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { saveState } from '#actors/byron/ledger/core/state-json.ts';
import { systemClock } from '#runtime/clock.ts';
import { ChainDb, type ChainDbOptions } from '../chain-db.ts';
import type { TaggedHeader } from '../protocol.ts';

export const genesis = readGenesis(genesisText());
const SLOTS = BigInt(10 * K);

/** A block of a synthetic chain, with its position. */
export interface Grown extends ForgedBlock {
  readonly parent: Grown | undefined;
  readonly slot: bigint;
  readonly number: bigint;
}

export const FIRST: Grown = { ...boundaryBlock(genesis.hash, 0n, 0n), parent: undefined, slot: 0n, number: 0n };

/** Builds consecutive blocks after `parent`. @param gap slots to skip before the first, which creates a fork */
export function grow(parent: Grown, count: number, gap = 0, draft: Partial<Draft> = {}): Grown[] {
  const grown: Grown[] = [];
  let last = parent;
  for (let i = 0; i < count; i++) {
    const slot = last === FIRST && gap === 0 ? 0n : last.slot + 1n + BigInt(i === 0 ? gap : 0);
    const number = last.number + 1n;
    last = { ...mainBlock({ previous: last.hash, slot, number, ...draft }), parent: last, slot, number };
    grown.push(last);
  }
  return grown;
}

/** The boundary block of the epoch after a block. */
export function boundary(parent: Grown): Grown {
  const epoch = parent.slot / SLOTS + 1n;
  return { ...boundaryBlock(parent.hash, epoch, parent.number), parent, slot: epoch * SLOTS, number: parent.number };
}

/** The chain from the first block to this one. */
export function lineOf(end: Grown): Grown[] {
  const line: Grown[] = [];
  for (let one: Grown | undefined = end; one !== undefined; one = one.parent) line.push(one);
  return line.reverse();
}

export function bytesOf(blocks: readonly ForgedBlock[]): Uint8Array[] {
  return blocks.map(({ bytes }) => bytes);
}

export function headersOf(blocks: readonly ForgedBlock[]): TaggedHeader[] {
  return blocks.map(({ bytes }) => {
    const { isBoundary, bytes: header } = headerOf(bytes);
    return { kind: isBoundary ? 0 : 1, header };
  });
}

/** The ledger state, in a form that does not depend on the order of its outputs. */
export function stateOf({ state }: Pick<Ledger, 'state'>): unknown {
  return JSON.parse(saveState({ genesis, state }), (key, value) => (key === 'outputs' ? [...value].sort() : value));
}

/** The files of a database, relative to its directory. */
export function filesOf(directory: string): string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => statSync(join(directory, name)).isFile());
}

export function openChain(directory: string, options: Partial<ChainDbOptions> = {}): Promise<ChainDb> {
  const log = pino({ level: 'silent' });
  return ChainDb.open({
    directory,
    genesis,
    signatureShare: 0.22,
    clock: systemClock,
    log,
    blocksPerFile: 20,
    ...options,
  });
}
