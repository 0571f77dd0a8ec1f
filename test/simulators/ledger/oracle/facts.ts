import { createHash } from 'node:crypto';
import { REFERENDUM_OWNER } from '#actors/pocket/utility/testing/model/holders/book.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Observation, StateFacts, TransactionFacts, Truth, ValidatorFacts, Weights } from './observation.ts';

/** Readers of observations. They repeat helpers of the product on purpose. */

export { hex, sum } from '#actors/pocket/utility/testing/model/holders/book.ts';

export const VALIDATOR_TYPE = 4;
export const DOWNTIME_FLOOR = 500;

export function addressOfKey(publicKey: Uint8Array): string {
  return createHash('sha256').update(publicKey).digest('hex').slice(0, 40);
}

export function weightOf(weights: Weights, counts: (address: string) => boolean): bigint {
  let total = 0n;
  for (const [address, weight] of weights) if (counts(address)) total += weight;
  return total;
}

export function isSameWeights(a: Weights, b: Weights): boolean {
  return a.size === b.size && [...a].every(([address, weight]) => b.get(address) === weight);
}

export function param({ params }: StateFacts, name: string): bigint {
  return BigInt(params.get(name)!);
}

export function isActive({ isPaused, payoutHeight }: ValidatorFacts): boolean {
  return !isPaused && payoutHeight === null;
}

export function isHonestAndRunning({ hostile, dead }: Truth, address: string): boolean {
  return !hostile.has(address) && !dead.has(address);
}

export function isVersion5({ after }: Observation): boolean {
  return param(after, 'protocol_version') >= 5n;
}

export function isVersion6({ after }: Observation): boolean {
  return param(after, 'protocol_version') >= 6n;
}

/** The known faults of version 4 must not end a run that is there to test the upgrade. */
export function awaitsUpgrade({ height }: Observation, { upgradeHeight }: Truth): boolean {
  return upgradeHeight !== null && height < upgradeHeight;
}

/** The power that a staked validator has in the set, or would have. */
export function powerOf({ params, validators, epoch }: StateFacts, address: string): bigint {
  if (params.get('in_force.vote_weight') !== 'stake') return 1n;
  return validators.get(address)!.stake + (epoch?.delegated.get(address) ?? 0n);
}

export function balanceChange({ before, after }: Observation, address: string): bigint {
  return (after.accounts.get(address) ?? 0n) - (before.accounts.get(address) ?? 0n);
}

/** The transactions, each followed by the messages that it ran as a successful batch or execution of a referendum. */
export function stepsOf({ transactions }: Observation): TransactionFacts[] {
  return transactions.flatMap((one) => {
    const { message: outer, error } = one;
    const isBatch = outer.type === 'utility.MessageBatch';
    if (error !== null || !(isBatch || outer.type === 'utility.MessageReferendumExecute')) return one;
    return [
      one,
      ...outer.messages.map((message) => ({ ...one, message, signer: isBatch ? one.signer : REFERENDUM_OWNER })),
    ];
  });
}

/** The messages within a proposal or a batch, whether they ran or not. */
export function partsOf(message: Message): Message[] {
  if ('message' in message) return partsOf(message.message);
  return message.type === 'utility.MessageBatch' ? message.messages : [message];
}

/** True for a transfer, or a batch of nothing else. */
export function isPayment(message: Message): boolean {
  return message.type === 'utility.MessageBatch'
    ? message.messages.every(isPayment)
    : message.type === 'utility.MessageSend';
}
