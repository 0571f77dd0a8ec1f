import type { LruMap } from '../../../wasm/lru.ts';
import type { Genesis } from '../chain/genesis.ts';
import { latin1 } from '../chain/hashes.ts';
import type { Tip } from '../ledger/core/succession.ts';
import type { BranchBlock, Branches } from './core/branches.ts';
import type { Fragment } from './core/fragment.ts';
import { hashOf } from './core/stored-block.ts';
import type { Immutable } from './io/immutable.ts';
import type { VolatileFiles } from './io/volatile-files.ts';
import type { Point } from './protocol.ts';

/** All stored blocks. Only chain.ts modifies this state. */
export interface Blocks {
  readonly genesis: Genesis;
  /** The immutable part of the chain. */
  readonly immutable: Immutable;
  /** The selected chain after the immutable tip. */
  readonly fragment: Fragment;
  /** All volatile blocks, selected or not. */
  readonly branches: Branches;
  readonly volatile: VolatileFiles;
  /**
   * The fork points of rolled-back blocks. A follower may still be on such a block after it is garbage-collected, because
   * the chain can grow by k blocks in an instant.
   */
  readonly forks: LruMap<string, Point>;
}

export function tipOf({ fragment, immutable }: Blocks): Tip | undefined {
  return fragment.last === undefined ? immutable.tip : endOf(fragment.last);
}

export function endOf({ hash, slot, number, isBoundary }: BranchBlock): Tip {
  return { hash: hashOf(hash), slot, number, isBoundary };
}

/** The previous hash of the first volatile block. */
export function baseOf({ immutable, genesis }: Blocks): string {
  return latin1(immutable.tip?.hash ?? genesis.hash);
}
