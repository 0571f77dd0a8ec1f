import { record } from '#actors/byron/chain/cbor-writer.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import { addressOfKey, makeTransaction } from '#actors/byron/chain/make-transaction.ts';
import type { LedgerState } from '#actors/byron/ledger/core/ledger.ts';
import { parseUtxoKey } from '#actors/byron/ledger/core/utxo.ts';
import { CodedError } from '#runtime/errors.ts';
import { equalBytes } from '#wasm/bytes.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import type { Account } from './accounts.ts';

/** The fee for one input and two outputs, with a margin. */
const FEE = 200_000n;
/** A transfer that is not included after this many slots is resubmitted, because its node may have crashed. */
const TIMEOUT_SLOTS = 8n;

/** A transfer between two accounts, numbered from 1. */
export interface TransferRequest {
  readonly from: number;
  readonly to: number;
  readonly lovelace: bigint;
}

/** A transaction with its witnesses. */
export interface Transfer {
  readonly id: Uint8Array;
  readonly bytes: Uint8Array;
  /** The output that it spends. */
  readonly spent: string;
}

interface Pending extends Transfer {
  submitted: bigint;
}

/** Builds transfers and tracks them until they are in a block. */
export class Transfers {
  readonly #accounts: readonly Account[];
  readonly #genesis: Genesis;
  readonly #pending = new Map<string, Pending>();
  /**
   * Recently spent outputs, with the slot in which that was seen: a lagging node still shows them. They expire soon,
   * because the block may be rolled back.
   */
  readonly #justSpent = new Map<string, bigint>();
  #confirmed = 0;

  constructor(accounts: readonly Account[], genesis: Genesis) {
    this.#accounts = accounts;
    this.#genesis = genesis;
  }

  get accounts(): number {
    return this.#accounts.length;
  }

  get pending(): number {
    return this.#pending.size;
  }

  get confirmed(): number {
    return this.#confirmed;
  }

  /** Builds a transfer and reserves its input until it is dropped. @throws CodedError USAGE, BYRON_NO_MONEY */
  make({ from, to, lovelace }: TransferRequest, { outputs }: LedgerState, slot: bigint): Transfer {
    const { magic, addressMagic } = this.#genesis;
    const payer = this.#account(from);
    const own = addressOfKey(payer.key, addressMagic);
    const other = addressOfKey(this.#account(to).key, addressMagic);
    const spent = new Set([...this.#pending.values()].map((one) => one.spent));
    const candidates = [...outputs].filter(([, one]) => equalBytes(one.address, own) && one.lovelace >= lovelace + FEE);
    const input = candidates.find(([key]) => !spent.has(key) && !this.#justSpent.has(key));
    if (input === undefined) {
      const isSpending = candidates.length > 0;
      const advice = isSpending ? ' that is not being spent: wait for the next block' : ': use a smaller amount';
      const message = `account ${from} has no output of ${lovelace + FEE} lovelace${advice}`;
      throw new CodedError('BYRON_NO_MONEY', message, { from, isSpending });
    }
    const change = input[1].lovelace - lovelace - FEE;
    const spender = { key: payer.key, sign: (message: Uint8Array) => sign(payer.seed, message) };
    const parts = {
      inputs: [parseUtxoKey(input[0])],
      outputs: [{ address: other, lovelace }, ...(change > 0n ? [{ address: own, lovelace: change }] : [])],
      spenders: [spender],
    };
    const { bytes, hash, witnesses } = makeTransaction(parts, magic);
    const payment = { id: hash, bytes: record(bytes, witnesses), spent: input[0] };
    this.#pending.set(latin1(hash), { ...payment, submitted: slot });
    return payment;
  }

  /** A node accepted the transfer, and may have included it in a block before responding. */
  submitted({ id }: Transfer, slot: bigint): void {
    const pending = this.#pending.get(latin1(id));
    if (pending !== undefined) pending.submitted = slot;
  }

  /** No node accepted the transfer. */
  dropped({ id }: Transfer): void {
    this.#pending.delete(latin1(id));
  }

  /** A node has a new block, with these transactions. */
  included(ids: readonly Uint8Array[], slot: bigint): void {
    for (const [output, seen] of this.#justSpent) if (seen + TIMEOUT_SLOTS < slot) this.#justSpent.delete(output);
    for (const id of ids.map(latin1)) {
      const payment = this.#pending.get(id);
      if (payment === undefined) continue;
      this.#pending.delete(id);
      this.#justSpent.set(payment.spent, slot);
      this.#confirmed++;
    }
  }

  /** Transfers to resubmit. */
  overdue(slot: bigint): Transfer[] {
    return [...this.#pending.values()].filter(({ submitted }) => submitted + TIMEOUT_SLOTS < slot);
  }

  #account(number: number): Account {
    const account = this.#accounts[number - 1];
    if (account !== undefined) return account;
    throw new CodedError('USAGE', `there is no account ${number}: use a number from 1 to ${this.#accounts.length}`);
  }
}
