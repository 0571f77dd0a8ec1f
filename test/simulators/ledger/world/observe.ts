import type { Validators } from '#actors/pocket/persistence/core/validators.ts';
import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import type { DryRunReply } from '#actors/pocket/utility/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_SERVICER, type Actor, NO_HEIGHT } from '#chain/state/actor.ts';
import type { Epoch, Weight } from '#chain/state/epoch.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import { effectiveMessage } from '#chain/transactions/message-kinds.ts';
import { hexOf, memoize } from '../../kit/memoize.ts';
import type {
  EpochFacts,
  Forecast,
  Observation,
  StateFacts,
  SubmissionFacts,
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
  timestampMs,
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
    timestampMs,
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
    return { hash: hashHex, message, signer: signer && toHex(signer), error: errorCodeOf(code, text) };
  });
}

export function workOf({ view: { stakes }, changes }: Executed): Pick<Observation, 'read' | 'written'> {
  const writesTo = (name: string): number => changes.values.filter(({ tree }) => tree === name).length;
  return {
    read: { bonds: stakes?.bonds.keys.length ?? 0, delegators: stakes?.delegators.keys.length ?? 0 },
    written: { bonds: writesTo('bond'), delegators: writesTo('delegator') },
  };
}

/** The name of a result's error, or null for a success. */
export function errorCodeOf(code: number, text: string): string | null {
  return code === 0 ? null : text.split(':')[0]!;
}

export function submissionFacts({ hashHex, sender, transaction }: PreparedTransaction): SubmissionFacts {
  return { hash: hashHex, sender, message: transaction.message, validUntilHeight: transaction.validUntilHeight };
}

export function forecastFacts(reply: DryRunReply): Forecast {
  const { isAccepted, code, error, execution, charges, balanceBefore, balanceAfter } = reply;
  return {
    isAccepted,
    error: errorCodeOf(code, error) ?? (execution ? errorCodeOf(execution.code, execution.message) : null),
    spent: balanceBefore - balanceAfter,
    charges: charges.fee + charges.stateGrowth + charges.serviceFee,
  };
}
