import {
  activeValidators,
  type ValidatorSet,
  type VoteWeight,
  validatorSet,
  validatorSetHash,
} from '../../chain/consensus/validators.ts';
import { compareBytes, toHex } from '../../chain/encoding/hex.ts';
import { type Genesis, maxValidators } from '../../chain/genesis/genesis.ts';
import type { Params } from '../../chain/governance/protocol-state.ts';
import { voteWeightInForce } from '../../chain/governance/voting-rules.ts';
import { ACTOR_VALIDATOR, type Actor } from '../../chain/state/actor.ts';
import { type Bond, decodeBond } from '../../chain/state/bond.ts';
import { decodeEpoch, type Epoch } from '../../chain/state/epoch.ts';
import type { ChangeSet, ValueChange } from '../protocol.ts';

/** The network's rules for selecting the active validator set. */
export interface ValidatorRules {
  /** The genesis file's. From protocol version 4, the state has the weight. */
  readonly weight: VoteWeight;
  /** The maximum size of the set. */
  readonly limit: number;
}

export function validatorRules(genesis: Genesis): ValidatorRules {
  return { weight: genesis.voteWeight, limit: maxValidators(genesis) };
}

/** The records about validators, from protocol version 5. */
interface ValidatorRecords {
  readonly epoch?: Epoch | undefined;
  /** By hex address. */
  readonly bonds: ReadonlyMap<string, Bond>;
}

/** The immutable validators of one state, with their records. A block that changes none reuses its parent's instance. */
export class Validators {
  readonly #rules: ValidatorRules;
  readonly #actors: ReadonlyMap<string, Actor>;
  readonly #records: ValidatorRecords;
  /** The validator set of the next height. */
  readonly active: ValidatorSet;
  /** validatorSetHash of `active`. */
  readonly hash: Uint8Array;

  private constructor(rules: ValidatorRules, actors: ReadonlyMap<string, Actor>, records: ValidatorRecords) {
    this.#rules = rules;
    this.#actors = actors;
    this.#records = records;
    this.active = validatorSet(activeValidators(actors.values(), rules.weight, rules.limit, records.epoch?.delegated));
    this.hash = validatorSetHash(this.active);
  }

  /** @param values those of the state; other tries are ignored @throws VALIDATORS_INVALID if no validator is active */
  static of(
    rules: ValidatorRules,
    actors: readonly Actor[],
    params: Params = new Map(),
    values: readonly ValueChange[] = [],
  ): Validators {
    const validators = actors.filter(({ type }) => type === ACTOR_VALIDATOR);
    return new Validators(
      { ...rules, weight: voteWeightInForce(params, rules.weight) },
      new Map(validators.map((actor) => [toHex(actor.address), actor])),
      recordsAfter({ bonds: new Map() }, values),
    );
  }

  /** The epoch of the next height. Undefined before protocol version 5. */
  get epoch(): Epoch | undefined {
    return this.#records.epoch;
  }

  get bonds(): Bond[] {
    return [...this.#records.bonds.values()];
  }

  get(address: Uint8Array): Actor | undefined {
    return this.#actors.get(toHex(address));
  }

  /** By ascending address, whatever their status. */
  get actors(): Actor[] {
    return [...this.#actors.values()].sort((a, b) => compareBytes(a.address, b.address));
  }

  /** The consecutive blocks that each member of `active` has missed, in its order. */
  get missedBlocks(): number[] {
    return this.active.list.map(({ address }) => Number(this.#actors.get(toHex(address))!.missedBlocks));
  }

  /** @param params those after the block @throws VALIDATORS_INVALID if no active validator remains */
  after(
    { actors, removedActors, values }: Pick<ChangeSet, 'actors' | 'removedActors' | 'values'>,
    params: Params,
  ): Validators {
    const weight = voteWeightInForce(params, this.#rules.weight);
    const changed = actors.filter(({ type }) => type === ACTOR_VALIDATOR);
    const removed = removedActors.filter(({ type }) => type === ACTOR_VALIDATOR);
    const records = recordsAfter(this.#records, values);
    const hasSameActors = changed.length === 0 && removed.length === 0;
    if (hasSameActors && weight === this.#rules.weight && records === this.#records) return this;
    const next = new Map(this.#actors);
    for (const actor of changed) next.set(toHex(actor.address), actor);
    for (const { address } of removed) next.delete(toHex(address));
    return new Validators({ ...this.#rules, weight }, next, records);
  }
}

/** Returns `records` itself if the values change none. */
function recordsAfter(records: ValidatorRecords, values: readonly ValueChange[]): ValidatorRecords {
  const epoch = values.find(({ tree }) => tree === 'epoch')?.value;
  const changed = values.filter(({ tree }) => tree === 'bond');
  if (!epoch && changed.length === 0) return records;
  const bonds = new Map(records.bonds);
  for (const { key, value } of changed) {
    if (value === null) bonds.delete(toHex(key));
    else bonds.set(toHex(key), decodeBond(value));
  }
  return { epoch: epoch ? decodeEpoch(epoch) : records.epoch, bonds };
}
