import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import type { Tip } from '#actors/byron/ledger/core/header-envelope.ts';
import type { LruMap } from '#wasm/lru.ts';
import type { BlockTree, VolatileBlock } from './core/block-tree.ts';
import type { Fragment } from './core/fragment.ts';
import { hashOf } from './core/stored-block.ts';
import type { ImmutableDb } from './io/immutable-db.ts';
import type { VolatileDb } from './io/volatile-db.ts';
import type { Point } from './protocol.ts';

/** All stored blocks. Only chain-db.ts modifies this state. */
export interface ChainState {
  readonly genesis: Genesis;
  /** The immutable part of the chain. */
  readonly immutable: ImmutableDb;
  /** The selected chain after the immutable tip. */
  readonly fragment: Fragment;
  /** All volatile blocks, selected or not. */
  readonly branches: BlockTree;
  readonly volatile: VolatileDb;
  /**
   * The fork points of rolled-back blocks. A follower may still be on such a block after it is garbage-collected,
   * because the chain can grow by k blocks in an instant.
   */
  readonly forks: LruMap<string, Point>;
}

export function tipOf({ fragment, immutable }: ChainState): Tip | undefined {
  return fragment.last === undefined ? immutable.tip : endOf(fragment.last);
}

export function endOf({ hash, slot, number, isBoundary }: VolatileBlock): Tip {
  return { hash: hashOf(hash), slot, number, isBoundary };
}

/** The previous hash of the first volatile block. */
export function baseOf({ immutable, genesis }: ChainState): string {
  return latin1(immutable.tip?.hash ?? genesis.hash);
}
