import { randomBytes } from 'node:crypto';
import { toHex } from '#chain/encoding/hex.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { type LoadAccount, loadAccounts } from './accounts.ts';

/**
 * Nodes differ by a few blocks. An expiry height that suits the highest node must not be too far ahead for the lowest.
 */
const WINDOW_MARGIN_BLOCKS = 50n;

export interface SignedTransaction {
  /** Hex. */
  readonly hash: string;
  readonly bytes: string;
}

/** An endless supply of small transfers that circulate among the accounts, so that none runs out of funds. */
export class TransactionSource {
  readonly #accounts: LoadAccount[];
  readonly #networkId: string;
  readonly #window: bigint;
  /** Makes the nonces unique to this run. */
  readonly #run = randomBytes(6).toString('hex');
  #count = 0;

  constructor(options: { seed: Uint8Array; networkId: string; txWindowBlocks: number }) {
    this.#accounts = loadAccounts(options.seed);
    this.#networkId = options.networkId;
    const window = BigInt(options.txWindowBlocks);
    this.#window = window > 2n * WINDOW_MARGIN_BLOCKS ? window - WINDOW_MARGIN_BLOCKS : (window + 1n) / 2n;
  }

  /**
   * @param height the latest known committed height
   * @param recipient replaces the next load account
   */
  next(height: bigint, recipient?: Uint8Array): SignedTransaction {
    const index = this.#count++;
    const from = this.#accounts[index % this.#accounts.length]!;
    const to = recipient ?? this.#accounts[(index + 1) % this.#accounts.length]!.address;
    const { bytes, hash } = signTransaction(
      {
        message: { type: 'utility.MessageSend', from: from.address, to, amount: 1n },
        nonce: `${this.#run}-${index}`,
        networkId: this.#networkId,
        validUntilHeight: height + this.#window,
      },
      from.seed,
    );
    return { hash: toHex(hash), bytes: toHex(bytes) };
  }
}
