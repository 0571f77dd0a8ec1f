import {
  activeValidators,
  type ValidatorSet,
  type VoteWeight,
  validatorSet,
  validatorSetHash,
} from '#chain/consensus/validators.ts';
import { voteWeightInForce } from '#chain/consensus/voting-rules.ts';
import { compareBytes, toHex } from '#chain/encoding/hex.ts';
import { type Genesis, maxValidators } from '#chain/genesis/genesis.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { ACTOR_VALIDATOR, type Actor } from '#chain/state/actor.ts';
import { decodeEpoch, type Epoch } from '#chain/state/epoch.ts';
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

/** The immutable validators of one state, with their epoch. A block that changes none reuses its parent's instance. */
export class Validators {
  readonly #rules: ValidatorRules;
  readonly #actors: ReadonlyMap<string, Actor>;
  #sorted: readonly Actor[] | undefined;
  /** The epoch of the next height. Undefined before protocol version 5. */
  readonly epoch: Epoch | undefined;
  /** The validator set of the next height. */
  readonly active: ValidatorSet;
  /** validatorSetHash of `active`. */
  readonly hash: Uint8Array;

  private constructor(rules: ValidatorRules, actors: ReadonlyMap<string, Actor>, epoch: Epoch | undefined) {
    this.#rules = rules;
    this.#actors = actors;
    this.epoch = epoch;
    this.active = validatorSet(activeValidators(actors.values(), rules.weight, rules.limit, epoch?.delegated));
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
      findEpoch(values),
    );
  }

  get(address: Uint8Array): Actor | undefined {
    return this.#actors.get(toHex(address));
  }

  /** By ascending address, whatever their status. */
  get actors(): Actor[] {
    this.#sorted ??= [...this.#actors.values()].sort((a, b) => compareBytes(a.address, b.address));
    return [...this.#sorted];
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
    const epoch = findEpoch(values) ?? this.epoch;
    const hasSameActors = changed.length === 0 && removed.length === 0;
    if (hasSameActors && weight === this.#rules.weight && epoch === this.epoch) return this;
    const next = new Map(this.#actors);
    for (const actor of changed) next.set(toHex(actor.address), actor);
    for (const { address } of removed) next.delete(toHex(address));
    return new Validators({ ...this.#rules, weight }, next, epoch);
  }
}

function findEpoch(values: readonly ValueChange[]): Epoch | undefined {
  const value = values.find(({ tree }) => tree === 'epoch')?.value;
  return value ? decodeEpoch(value) : undefined;
}
