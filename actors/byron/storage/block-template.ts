import { leaderAt } from '#actors/byron/ledger/core/delegation.ts';
import type { ChainDb } from './chain-db.ts';
import type { Mempool } from './core/mempool.ts';
import type { BlockTemplate } from './protocol.ts';

/** Builds the block template for a slot, if the delegate may forge in it. */
export function buildBlockTemplate(chain: ChainDb, mempool: Mempool, slot: bigint, delegate: string): BlockTemplate {
  const { tip } = chain;
  const none = (standing: string): BlockTemplate => ({ standing, previous: new Uint8Array(), number: 0n, items: [] });
  if (tip === undefined) return none('empty');
  const draft = chain.draft(slot);
  const leader = leaderAt(draft.delegation, slot);
  if (leader.delegate !== delegate) return none('not_leader');
  if (slot < tip.slot || (slot === tip.slot && !tip.isBoundary)) return none('late');
  if (!chain.hasShareLeft(leader.issuer)) return none('window');
  const items = mempool.select(draft);
  return {
    standing: 'leader',
    previous: tip.hash,
    number: tip.number + 1n,
    items: items.map(({ kind, bytes }) => ({ kind, bytes })),
  };
}
