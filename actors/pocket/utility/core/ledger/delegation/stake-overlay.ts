import type { ValueChange } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Bond, emptyBond } from '#chain/state/bond.ts';
import type { Delegator } from '#chain/state/delegation/delegator.ts';
import type { StakeRecords } from '#chain/state/stake-records.ts';
import { DelegatorOverlay } from '../overlays/delegator-overlay.ts';
import { ALL_KEYS } from '../overlays/overlay.ts';
import { RecordOverlay } from '../overlays/record-overlay.ts';
import { ReferendumOverlay } from '../overlays/referendum-overlay.ts';
import type { UndoLog } from '../overlays/undo-log.ts';

/** The bonds, profiles, delegators and referenda that a block has read, with its changes. */
export class StakeOverlay {
  readonly profiles: RecordOverlay<'profile'>;
  readonly referenda: ReferendumOverlay;
  readonly #bonds: RecordOverlay<'bond'>;
  readonly #delegators: DelegatorOverlay;

  /** @param read undefined before protocol version 5, where these tries are empty */
  constructor(read: StakeRecords | undefined, height: bigint, undoLog: UndoLog) {
    const keysOf = (part: keyof StakeRecords) => (read ? new Set(read[part].keys) : ALL_KEYS);
    this.#bonds = new RecordOverlay('bond', read?.bonds.found ?? [], keysOf('bonds'), undoLog);
    this.profiles = new RecordOverlay('profile', read?.profiles.found ?? [], keysOf('profiles'), undoLog);
    this.#delegators = new DelegatorOverlay(read?.delegators.found ?? [], keysOf('delegators'), undoLog);
    const referenda = new RecordOverlay('referendum', read?.referenda.found ?? [], keysOf('referenda'), undoLog);
    this.referenda = new ReferendumOverlay(referenda, height, undoLog);
  }

  hasBond(validator: Uint8Array): boolean {
    return this.#bonds.get(toHex(validator)) !== undefined;
  }

  /** An empty one if the validator has none. */
  bond(validator: Uint8Array): Bond {
    return this.#bonds.get(toHex(validator)) ?? emptyBond(validator);
  }

  /** Drops the counts of ended votes, so no block has to visit the records that hold them. */
  putBond(bond: Bond): void {
    this.#bonds.put({ ...bond, votes: this.referenda.stillVoting(bond.votes) });
  }

  /** Deletes the bond of a validator that was paid out, unless a position remains. */
  releaseBond(validator: Uint8Array): void {
    const bond = this.#bonds.get(toHex(validator));
    if (bond?.positions === 0) this.#bonds.remove(bond);
  }

  /** Without its ended votes. It has no positions if the account is no delegator. */
  delegator(address: Uint8Array): Delegator {
    const { positions = [], votes = [] } = this.#delegators.decode(address) ?? {};
    return { address, positions, votes: this.referenda.stillVoting(votes) };
  }

  putDelegator(delegator: Delegator): void {
    if (delegator.positions.length === 0) this.#delegators.remove(delegator);
    else this.#delegators.put(delegator);
  }

  changes(): ValueChange[] {
    return [this.#bonds, this.profiles, this.#delegators, this.referenda].flatMap((records) => records.changes());
  }
}
