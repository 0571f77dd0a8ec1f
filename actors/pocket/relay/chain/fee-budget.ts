import { getAccount } from '#api/routes/holders/accounts.ts';
import { tokenName } from '#api/text/amounts.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { submissionFees } from '#chain/transactions/fees.ts';
import { type Caller, convertAnswer, PINNED } from './node-api.ts';

/**
 * uPOKT of an account.
 * @param height by default, the node's tip
 * @throws the errors of NodeApi
 */
export async function fetchBalance(api: Caller, address: string, height?: bigint): Promise<bigint> {
  const { coins } = await api.call(getAccount, { address, height }, PINNED);
  return convertAnswer('account', () => BigInt(coins[0]!.amount));
}

/**
 * Divides the balances of a process's keys among the claims or reports of one height. A missing proof is fined, so the
 * proofs of what is already under way come first, and something new is submitted only if its own proof is covered too.
 */
export class FeeBudget {
  readonly #fees: { submission: bigint; proof: bigint };
  readonly #fetchBalance: (address: string) => Promise<bigint>;
  /** Both by hex address. */
  readonly #reserved = new Map<string, bigint>();
  readonly #balances = new Map<string, bigint>();

  constructor(kind: 'claim' | 'report', params: Params, fetchBalance: (address: string) => Promise<bigint>) {
    this.#fees = submissionFees(kind, params);
    this.#fetchBalance = fetchBalance;
  }

  /** Keeps the fee of the proof of a committed claim or report. */
  reserveProof(address: string): void {
    this.#reserve(address, this.#fees.proof);
  }

  /** Keeps both fees of one that was submitted, and is not committed yet. */
  reservePending(address: string): void {
    this.#reserve(address, this.#fees.submission + this.#fees.proof);
  }

  /** Reserves both fees of a new one. @returns why it must wait, or null. @throws the errors of NodeApi */
  async admit(address: string): Promise<string | null> {
    const needed = (this.#reserved.get(address) ?? 0n) + this.#fees.submission + this.#fees.proof;
    const balance = needed === 0n ? 0n : (this.#balances.get(address) ?? (await this.#fetchBalance(address)));
    if (needed > 0n) this.#balances.set(address, balance);
    if (balance < needed)
      return `the balance of ${balance} u${tokenName()} does not cover the ${needed} u${tokenName()} of fees, proofs included`;
    this.reservePending(address);
    return null;
  }

  #reserve(address: string, amount: bigint): void {
    this.#reserved.set(address, (this.#reserved.get(address) ?? 0n) + amount);
  }
}
