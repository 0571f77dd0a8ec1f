import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { ACTOR_SERVICER, type Actor, NO_HEIGHT } from '../../../actors/pocket/chain/state/actor.ts';
import type { Epoch, Weight } from '../../../actors/pocket/chain/state/epoch.ts';
import { signerOf } from '../../../actors/pocket/chain/transactions/message-codecs.ts';
import { effectiveMessage } from '../../../actors/pocket/chain/transactions/message-kinds.ts';
import type { Validators } from '../../../actors/pocket/persistence/core/validators.ts';
import { hexOf, memoize } from '../../simulation/memoize.ts';
import type {
  EpochFacts,
  Observation,
  StateFacts,
  TransactionFacts,
  ValidatorFacts,
  Weights,
} from '../oracle/observation.ts';
import type { Chain, Executed } from './chain.ts';

/** Copies a chain's values into the oracle's plain types. */

const validatorFacts = memoize(
  (actor: Actor): ValidatorFacts => ({
    stake: actor.stakedAmount,
    output: hexOf(actor.output),
    missedBlocks: Number(actor.missedBlocks),
    isPaused: actor.pausedHeight !== NO_HEIGHT,
    payoutHeight: actor.unstakingHeight === NO_HEIGHT ? null : actor.unstakingHeight,
  }),
);
const allValidatorFacts = memoize(
  (actors: ReadonlyMap<string, Actor>) =>
    new Map([...actors].map(([address, actor]) => [address, validatorFacts(actor)])),
);
const powersOf = memoize(
  ({ active }: Validators): Weights => new Map(active.list.map(({ address, power }) => [hexOf(address), power])),
);
const epochFacts = memoize(({ number, lastHeight, seed, leaders, nextLeaders, delegated }: Epoch): EpochFacts => {
  const weights = (list: readonly Weight[]): Weights => new Map(list.map((one) => [toHex(one.address), one.weight]));
  return {
    number,
    lastHeight,
    seed: toHex(seed),
    leaders: weights(leaders),
    nextLeaders: weights(nextLeaders),
    delegated: weights(delegated),
  };
});

export function stateFacts({
  params,
  accounts,
  pools,
  actors,
  validators,
  records,
  relays,
  beacon,
}: Chain): StateFacts {
  const servicers = [...relays.state.actors.values()].filter(({ type }) => type === ACTOR_SERVICER);
  return {
    params,
    accounts,
    pools,
    validators: allValidatorFacts(actors),
    set: powersOf(validators),
    epoch: validators.epoch === undefined ? null : epochFacts(validators.epoch),
    records,
    servicers: new Map(servicers.map(({ address, stakedAmount }) => [toHex(address), stakedAmount])),
    groups: new Set(relays.state.records.group.keys()),
    beacon: toHex(beacon),
  };
}

export function transactionFacts({ transactions, receipts }: Executed): TransactionFacts[] {
  return transactions.map(({ transaction, hashHex }, index) => {
    const { code, error: text } = receipts[index]!;
    const message =
      code === 0 && text.includes('execution-') ? effectiveMessage(transaction.message) : transaction.message;
    const signer = signerOf(message);
    return { hash: hashHex, message, signer: signer && toHex(signer), error: code === 0 ? null : text.split(':')[0]! };
  });
}

export function workOf({ view: { stakes }, changes }: Executed): Pick<Observation, 'read' | 'written'> {
  const writesTo = (name: string): number => changes.values.filter(({ tree }) => tree === name).length;
  return {
    read: { bonds: stakes?.bonds.keys.length ?? 0, delegators: stakes?.delegators.keys.length ?? 0 },
    written: { bonds: writesTo('bond'), delegators: writesTo('delegator') },
  };
}
