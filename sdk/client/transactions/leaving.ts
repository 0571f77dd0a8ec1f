import type { RequestOptions } from '#api/client/connection.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { powerChangesOf, signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { Delegation } from '../queries/types.ts';

/** What the page and the command check so that a delegator can always leave. Fees come only from the balance. */

type Params = ReadonlyMap<string, string>;
type Position = Pick<Delegation, 'validator' | 'shares' | 'validatorStatus'>;

/** A delegation needs an undelegation and a withdrawal, and unbonding tokens only the withdrawal. */
const [BONDED, UNBONDING] = [2n, 1n];

export async function readPositions(
  client: QueryClient,
  delegator: string,
  options?: RequestOptions,
): Promise<Delegation[]> {
  const positions: Delegation[] = [];
  for await (const position of client.delegations({ ...options, delegator })) positions.push(position);
  return positions;
}

/** The uPOKT with which an account can undelegate and withdraw everything, once these messages have run. */
export function feesToLeave(
  delegator: string,
  delegations: readonly Delegation[],
  params: Params,
  planned: readonly Message[],
): bigint {
  const positions = delegations.filter((one) => one.delegator === delegator);
  const own = planned.filter((one) => toHex(signerOf(one) ?? new Uint8Array()) === delegator);
  return countStepsToLeave(positions, own) * BigInt(params.get('message_stake_delegation_fee') ?? 0);
}

/** @param planned messages that the holder of the positions signs */
export function countStepsToLeave(positions: readonly Position[], planned: readonly Message[]): bigint {
  const steps = new Map<string, bigint>(
    positions.map((one) => [one.validator, one.shares > 0n && one.validatorStatus !== 'retired' ? BONDED : UNBONDING]),
  );
  for (const message of planned) {
    for (const change of powerChangesOf(message).filter((one) => one.kind === 'delegation')) {
      if (change.amount === 'all') steps.set(toHex(change.from!), UNBONDING);
      if (change.to !== null) steps.set(toHex(change.to), BONDED);
    }
    if (message.type !== 'utility.MessageStakeWithdraw' || toHex(message.delegator) !== toHex(message.signer)) continue;
    if (steps.get(toHex(message.validator)) === UNBONDING) steps.delete(toHex(message.validator));
  }
  return [...steps.values()].reduce((sum, count) => sum + count, 0n);
}

export function minimumDelegationOf(params: Params): bigint {
  return BigInt(params.get('minimum_delegation') ?? 0);
}

/**
 * True if only `all` can take this much of a delegation. The ledger refuses a rest below the minimum, and the next
 * reward makes such a rest out of none.
 */
export function isNearlyAll(amount: bigint, value: bigint, params: Params): boolean {
  return amount === value || (amount < value && value - amount < minimumDelegationOf(params));
}
