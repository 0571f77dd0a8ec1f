import {
  activeValidators,
  type ValidatorSet,
  type VoteWeight,
  validatorSet,
  validatorSetHash,
} from '../../chain/consensus/validators.ts';
import { compareBytes, toHex } from '../../chain/encoding/hex.ts';
import { type Genesis, maxValidators } from '../../chain/genesis/genesis.ts';
import { ACTOR_VALIDATOR, type Actor } from '../../chain/state/actor.ts';
import type { ChangeSet } from '../protocol.ts';

/** The network's rules for selecting the active validator set. */
export interface ValidatorRules {
  readonly weight: VoteWeight;
  /** The maximum size of the set. */
  readonly limit: number;
}

export function validatorRules(genesis: Genesis): ValidatorRules {
  return { weight: genesis.voteWeight, limit: maxValidators(genesis) };
}

/** The immutable validators of one state. A block that changes none of them reuses its parent's instance. */
export class Validators {
  readonly #rules: ValidatorRules;
  readonly #actors: ReadonlyMap<string, Actor>;
  /** The validator set of the next height. */
  readonly active: ValidatorSet;
  /** validatorSetHash of `active`. */
  readonly hash: Uint8Array;

  private constructor(rules: ValidatorRules, actors: ReadonlyMap<string, Actor>) {
    this.#rules = rules;
    this.#actors = actors;
    this.active = validatorSet(activeValidators(actors.values(), rules.weight, rules.limit));
    this.hash = validatorSetHash(this.active);
  }

  /** @throws VALIDATORS_INVALID if no active validator remains */
  static of(rules: ValidatorRules, actors: readonly Actor[]): Validators {
    const validators = actors.filter(({ type }) => type === ACTOR_VALIDATOR);
    return new Validators(rules, new Map(validators.map((actor) => [toHex(actor.address), actor])));
  }

  /** By ascending address, whatever their status. */
  get actors(): Actor[] {
    return [...this.#actors.values()].sort((a, b) => compareBytes(a.address, b.address));
  }

  /** @throws VALIDATORS_INVALID if no active validator remains */
  after({ actors, removedActors }: Pick<ChangeSet, 'actors' | 'removedActors'>): Validators {
    const changed = actors.filter(({ type }) => type === ACTOR_VALIDATOR);
    const removed = removedActors.filter(({ type }) => type === ACTOR_VALIDATOR);
    if (changed.length === 0 && removed.length === 0) return this;
    const next = new Map(this.#actors);
    for (const actor of changed) next.set(toHex(actor.address), actor);
    for (const { address } of removed) next.delete(toHex(address));
    return new Validators(this.#rules, next);
  }
}
