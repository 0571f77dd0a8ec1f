import { ACTOR_VALIDATOR } from '../../chain/state/actor.ts';
import type { ActorBook } from './actor-book.ts';
import type { Balances } from './balances.ts';
import type { RelayBook } from './relays/relay-book.ts';
import type { LedgerRules } from './rules.ts';

/** The state during a block. Each step sees the writes of the steps before it. */
export interface BlockState {
  readonly rules: LedgerRules;
  readonly height: bigint;
  readonly accounts: Balances;
  readonly pools: Balances;
  readonly validators: ActorBook;
  /** Null before relays begin. */
  readonly relays: RelayBook | null;
}

/** The actors of a type. The caller has checked that the type can be staked. */
export function bookOf({ validators, relays }: BlockState, type: number): ActorBook {
  return type === ACTOR_VALIDATOR ? validators : relays!.actors.get(type)!;
}

/** The actors of every type that can be staked. */
export function booksOf({ validators, relays }: BlockState): ActorBook[] {
  return [validators, ...(relays?.actors.values() ?? [])];
}
