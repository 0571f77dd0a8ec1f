import { equalBytes, toHex } from '../encoding/hex.ts';
import { type Account, amountsByAddress } from '../state/account.ts';
import type { Bond } from '../state/bond.ts';
import type { Delegator, Position } from '../state/delegation/delegator.ts';
import { settleEntries, shareValue } from '../state/delegation/shares.ts';
import { POOL_VALIDATOR_STAKE } from '../state/pools.ts';
import type { FullGenesis, GenesisDelegation } from './genesis.ts';

/** What an export pays a delegator for one position, and what it burns, in uPOKT. */
export interface Withdrawal {
  readonly delegator: string;
  readonly paid: bigint;
  readonly burned: bigint;
}

/** Completes an export, whose delegators come in slices. It withdraws all entries, and all shares without a validator. */
export class ExportedDelegations {
  /** What the export adds to each account, by hex address. Like `pools`, it is complete after the last `withdraw`. */
  readonly payouts: Map<string, bigint>;
  readonly #pools: readonly Account[];
  readonly #bonds: Map<string, Bond>;
  readonly #staying: ReadonlySet<string>;
  #withdrawn = 0n;

  /** @param base from `exportGenesis` @param bonds those of the old chain */
  constructor(base: FullGenesis, bonds: readonly Bond[]) {
    this.payouts = amountsByAddress(base.accounts);
    this.#pools = base.pools;
    this.#bonds = new Map(bonds.map((bond) => [toHex(bond.validator), bond]));
    this.#staying = new Set(base.validators.map(({ address }) => toHex(address)));
  }

  get pools(): Account[] {
    return this.#pools.map(({ address, amount }) => ({
      address,
      amount: equalBytes(address, POOL_VALIDATOR_STAKE) ? amount - this.#withdrawn : amount,
    }));
  }

  /** Call it once for each delegator, by ascending address: the last one of a bond gets what rounding has left. */
  withdraw({ address, positions }: Delegator): Withdrawal[] {
    return positions
      .filter((position) => position.entries.length > 0 || !this.#isStaying(position))
      .map((position) => this.#pay(toHex(address), position));
  }

  /** The delegations that the new chain has. */
  kept({ address, positions }: Delegator): GenesisDelegation[] {
    return positions
      .filter((position) => position.shares > 0n && this.#isStaying(position))
      .map(({ validator, shares }) => ({ delegator: address, validator, shares }));
  }

  #isStaying({ validator }: Position): boolean {
    return this.#staying.has(toHex(validator));
  }

  #pay(delegator: string, position: Position): Withdrawal {
    const validator = toHex(position.validator);
    const bond = this.#bonds.get(validator)!;
    const shares = this.#isStaying(position) ? 0n : position.shares;
    const value = shareValue(bond, shares);
    this.#bonds.set(validator, { ...bond, tokens: bond.tokens - value, shares: bond.shares - shares });
    const { paid: unbonded, burned } = settleEntries(bond, position.entries);
    const paid = unbonded + value;
    this.payouts.set(delegator, (this.payouts.get(delegator) ?? 0n) + paid);
    this.#withdrawn += paid + burned;
    return { delegator, paid, burned };
  }
}
