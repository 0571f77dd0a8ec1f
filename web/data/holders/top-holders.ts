import type { StakedActor } from '#api/routes/actors.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { getAccountBalances, MAX_BALANCE_ADDRESSES } from '#api/routes/holders/accounts.ts';
import { type Delegation, listDelegations } from '#api/routes/holders/delegations.ts';
import { listTopAccounts, TOP_ACCOUNTS } from '#api/routes/holders/explorer.ts';
import { api } from '../api.ts';
import { readValidators } from './validators.ts';

/** The most pages of delegations that one visit reads. */
const DELEGATION_REQUESTS = 25;

interface Holder {
  readonly address: string;
  readonly balance: bigint;
  readonly staked: bigint;
  readonly total: bigint;
}

/**
 * Ranks accounts by balance, validator stakes and delegations together, all at one height. It compares only the
 * accounts with the largest balances and those with the largest stakes.
 */
export async function readTopHolders(): Promise<{ height: number; holders: Holder[]; isComplete: boolean }> {
  const { height, accounts } = await api.call(listTopAccounts);
  const listed = await readValidators(height);
  const { delegations, isComplete } = await readDelegations(listed.validators, height);
  const stakes = new Map<string, bigint>();
  const add = (address: string, amount: string) => stakes.set(address, (stakes.get(address) ?? 0n) + BigInt(amount));
  for (const { output_addr, staked_amount } of listed.validators) add(output_addr, staked_amount);
  for (const { delegator, value } of delegations) add(delegator, value);

  const addresses = largestFirst([...stakes.keys()], (one) => stakes.get(one)!).slice(0, MAX_BALANCE_ADDRESSES);
  const { balances } = await api.call(getAccountBalances, { addresses, height });
  const candidates = new Map([...accounts, ...balances].map(({ address, amount }) => [address, BigInt(amount)]));
  const holders = [...candidates].map(([address, balance]) => {
    const staked = stakes.get(address) ?? 0n;
    return { address, balance, staked, total: balance + staked };
  });
  return {
    height,
    holders: largestFirst(holders, ({ total }) => total).slice(0, TOP_ACCOUNTS),
    isComplete: isComplete && listed.isComplete,
  };
}

async function readDelegations(validators: readonly StakedActor[], height: number) {
  const bondOf = ({ delegated_tokens = '0' }: StakedActor) => BigInt(delegated_tokens);
  const waiting = largestFirst(validators, bondOf).filter((one) => bondOf(one) > 0n);
  const delegations: Delegation[] = [];
  let cursor: string | undefined;
  for (let sent = 0; sent < DELEGATION_REQUESTS && waiting.length > 0; sent++) {
    const validator = waiting[0]!.address;
    const page = await api.call(listDelegations, { validator, height, cursor, per_page: MAX_PER_PAGE });
    delegations.push(...page.delegations);
    cursor = page.next_cursor;
    if (cursor === undefined) waiting.shift();
  }
  return { delegations, isComplete: waiting.length === 0 };
}

function largestFirst<T>(items: readonly T[], sizeOf: (item: T) => bigint): T[] {
  return items.toSorted((a, b) => Number(sizeOf(b) - sizeOf(a)));
}
