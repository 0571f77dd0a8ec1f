import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import type { Epoch } from '#chain/state/epoch.ts';
import type { Funds } from './balances.ts';
import type { CheckpointRecord } from './checkpoints/record.ts';
import type { StakeOverlay } from './delegation/stake-overlay.ts';
import type { IbcOverlay } from './ibc/overlay.ts';
import type { ActorOverlay } from './overlays/actor-overlay.ts';
import type { GroupOverlay } from './overlays/group-view.ts';
import type { UndoLog } from './overlays/undo-log.ts';
import type { RecordedAccounts } from './recorded-accounts.ts';
import type { RelayOverlay } from './relays/relay-overlay.ts';
import type { LedgerRules } from './rules.ts';

/** The state during a block. Each step sees the writes of the steps before it. */
export interface BlockState {
  readonly rules: LedgerRules;
  readonly height: bigint;
  readonly timestamp_ms: bigint;
  /** An overlay that a paying message can write to must report to it. */
  readonly undoLog: UndoLog;
  /** The parameters that this block has changed so far. */
  readonly changedParams: Map<string, string>;
  readonly accounts: RecordedAccounts;
  readonly pools: Funds;
  readonly validators: ActorOverlay;
  readonly stakes: StakeOverlay;
  /** As the block began. Null before protocol version 5. */
  readonly epoch: Epoch | null;
  /** The hex addresses of the validators that the header proves present. Null at height 1. */
  readonly signers: ReadonlySet<string> | null;
  /** Null before relays begin. */
  readonly relays: RelayOverlay | null;
  readonly groups: GroupOverlay;
  /** Null in a block without IBC transactions. */
  readonly ibc: IbcOverlay | null;
  /** Null while the feature `ibc` is off. */
  readonly checkpoints: CheckpointRecord | null;
}

/** The actors of a type. The caller has checked that the type can be staked. */
export function actorsOfType({ validators, relays }: BlockState, type: number): ActorOverlay {
  return type === ACTOR_VALIDATOR ? validators : relays!.actors.get(type)!;
}

/** The actors of every type that can be staked. */
export function allActorOverlays({ validators, relays }: BlockState): ActorOverlay[] {
  return [validators, ...(relays?.actors.values() ?? [])];
}
