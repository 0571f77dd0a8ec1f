import { hasRule, RULES_SINCE } from '#chain/governance/versions.ts';
import { DELEGATOR_BYTES, ENTRY_BYTES, POSITION_BYTES, stateSpaceOf } from '#chain/state/state-size.ts';
import { CodedError } from '#runtime/errors.ts';
import { describeFlaw } from '#sdk/client/review/stakes.ts';
import { minimumDelegationOf } from '#sdk/client/transactions/leaving.ts';
import { BATCH_TRANSFERS, countRequests } from '../generator/mix.ts';
import type { Mix } from '../record/run.ts';
import type { Network } from './network.ts';

const NEEDED_RULES = { batch: 'batches', delegation: 'delegation', vote: 'referenda' } as const;

/** The most that a run will ask of its accounts. */
export interface Demand {
  readonly mix: Mix;
  readonly mixSeed: number;
  readonly accounts: number;
  /** Of all steps together. */
  readonly requests: number;
  /** The referendum must stay open for this long. */
  readonly seconds: number;
  readonly referendum?: bigint | undefined;
}

/** In uPOKT. Invariant: an account cannot spend more than its `balance`, so no rise of a fee can raise the cost. */
export interface Budget {
  readonly accounts: number;
  /** What each account gets, and what it costs to send that. */
  readonly balance: bigint;
  readonly fundingFee: bigint;
  readonly maxFees: Readonly<Record<'transfer' | 'batch' | 'delegation' | 'vote', bigint>>;
  /** Null if the mix has neither delegations nor votes. */
  readonly delegation: { readonly validator: string; readonly amount: bigint } | null;
  readonly maxCost: bigint;
  /** The most that is delegated. It is no cost, but returns only after the unbonding period. */
  readonly maxLocked: bigint;
}

/** @throws MIX_IMPOSSIBLE, STATE_FULL */
export function planBudget(network: Network, { mix, mixSeed, accounts, requests }: Demand): Budget {
  for (const [kind, rule] of Object.entries(NEEDED_RULES)) {
    if (mix[kind as keyof Mix] && !hasRule(network.protocolVersion, rule))
      throw impossibleMix(`a ${kind} needs protocol version ${RULES_SINCE[rule]}, not ${network.protocolVersion}`);
  }
  const validator = mix.delegation || mix.vote ? chooseValidator(network) : null;
  const positionBytes = validator === null ? 0 : DELEGATOR_BYTES + POSITION_BYTES;
  const bytePrice = bytePriceAfter(network, accounts * (ENTRY_BYTES + positionBytes));
  const positionPrice = bytePrice * BigInt(positionBytes);
  const { transfer, delegation, vote } = feesOf(network.params);

  const counts = countRequests(mix, mixSeed, requests);
  const perAccount = (count: number): bigint => BigInt(Math.ceil(count / accounts));
  const transfers = perAccount(counts.transfer) + perAccount(counts.batch) * BigInt(BATCH_TRANSFERS);
  // A voter needs a delegation first.
  const delegations = perAccount(counts.delegation) + (mix.vote ? 1n : 0n);
  // A transfer moves 1 uPOKT, which may arrive in an account that is already too empty to return it.
  const loadCost = transfers * (transfer + 1n) + delegations * delegation + perAccount(counts.vote) * vote;
  // The load can make a first attempt fail. A delegator also undelegates, withdraws and then transfers again.
  const returnCost = 2n * transfer + 1n + (validator === null ? 0n : 3n * delegation + transfer);
  const cost = loadCost + positionPrice + returnCost;

  const amount = minimumDelegationOf(network.params);
  const fundingFee = transfer + bytePrice * BigInt(ENTRY_BYTES);
  return {
    accounts,
    balance: cost + delegations * amount,
    fundingFee,
    maxFees: { transfer, batch: transfer * BigInt(BATCH_TRANSFERS), delegation: delegation + positionPrice, vote },
    delegation: validator === null ? null : { validator, amount },
    maxCost: BigInt(accounts) * (cost + fundingFee),
    maxLocked: BigInt(accounts) * delegations * amount,
  };
}

export function feesOf(params: Network['params']): Record<'transfer' | 'delegation' | 'vote', bigint> {
  const feeOf = (name: string): bigint => BigInt(params.get(`message_${name}_fee`) ?? 0);
  return { transfer: feeOf('send'), delegation: feeOf('stake_delegation'), vote: feeOf('referendum') };
}

export function impossibleMix(problem: string, fix = 'Change --mix'): CodedError {
  return new CodedError('MIX_IMPOSSIBLE', `${problem}. ${fix}`);
}

function chooseValidator({ validators }: Network): string {
  const open = validators.filter((one) => one.commission !== undefined && one.unstakingHeight === null);
  const chosen = open.find((one) => one.slashedUntil === undefined && describeFlaw(one) === null);
  if (chosen !== undefined) return chosen.address;
  throw impossibleMix('no healthy validator takes delegations, which votes need too');
}

/** The run's own accounts can raise the price. */
function bytePriceAfter({ params, stateBytes }: Network, addedBytes: number): bigint {
  const space = stateSpaceOf(params, stateBytes + addedBytes);
  if (space?.freeBytes !== 0) return space?.bytePrice ?? 0n;
  throw new CodedError('STATE_FULL', 'the state has no room for so many new accounts. Lower --accounts');
}
