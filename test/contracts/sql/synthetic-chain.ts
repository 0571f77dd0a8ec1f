import type { ReceiptRow, Tip } from '#actors/pocket/persistence/protocol.ts';
import { draft, qcOf, type TestActor, testGenesis } from '#actors/pocket/persistence/testing/harness.ts';
import type { StageRows } from '#actors/pocket/persistence/testing/rows.ts';
import { bodyRoot, decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type BalanceChange, NO_TRANSACTION } from '#chain/state/balance-changes.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { encodeTransaction, signedPart } from '#chain/transactions/transaction.ts';
import { seededRandom } from '#runtime/random.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';

const BALANCE = 10n ** 15n;
const FEE = 10_000n;
const SIGNATURE = new Uint8Array(64).fill(1);
const FIRST_BLOCK_MS = Date.UTC(2026, 1, 1);
const BLOCK_MS = 10_000;
/** Account 0 receives a tenth of all transfers. Account 1 sends one in each of the first blocks, and no more. */
const [BUSY, QUIET] = [0, 1];
const QUIET_BLOCKS = 10n;
/** Of so many transactions, one fails, one has a memo, and one is a delegation. */
const RARE = 200;

interface Account {
  readonly publicKey: Uint8Array;
  readonly address: Uint8Array;
  readonly hex: string;
  amount: bigint;
}

/**
 * Blocks for the persistence actor, without the cost of signing and executing them. Their signatures are invalid, but
 * the balances are those that the ledger would compute. Every block also pays for relays.
 */
export class SyntheticChain {
  readonly genesis: string;
  readonly busy: string;
  readonly quiet: string;
  /** The number of transactions so far. */
  count = 0;
  readonly #accounts: Account[];
  readonly #random = seededRandom(49n);

  constructor(accounts: number) {
    this.#accounts = Array.from({ length: accounts }, (_, index) => {
      const publicKey = sha3_256(Buffer.from(String(index)));
      const address = addressOf(publicKey);
      return { publicKey, address, hex: toHex(address), amount: BALANCE };
    });
    const funded = this.#accounts.map(({ hex }) => ({ address: hex, amount: String(BALANCE) }));
    this.genesis = JSON.stringify({ ...JSON.parse(testGenesis()), max_block_bytes: 4_000_000, accounts: funded });
    this.busy = this.#accounts[BUSY]!.hex;
    this.quiet = this.#accounts[QUIET]!.hex;
  }

  /** Builds the next block. */
  block(parent: Pick<Tip, 'height' | 'blockHash'>, size: number): StageRows {
    const height = parent.height + 1n;
    const changed = new Set<Account>();
    const balanceChanges: BalanceChange[] = [];
    const add = (account: Account, amount: bigint, record?: Partial<BalanceChange> & Pick<BalanceChange, 'reason'>) => {
      account.amount += amount;
      changed.add(account);
      const plain = { index: NO_TRANSACTION, address: account.hex, amount, counterparty: '', detail: '', burned: 0n };
      if (record) balanceChanges.push({ ...plain, ...record });
    };
    const transactions: Uint8Array[] = [];
    const receipts: ReceiptRow[] = [];
    for (let index = 0; index < size; index++) {
      const number = this.count++;
      const from = index === 0 && height <= QUIET_BLOCKS ? this.#accounts[QUIET]! : this.#anyAccount();
      const to = number % 10 === 9 ? this.#accounts[BUSY]! : this.#anyAccount();
      const [isFailed, hasMemo, isDelegation] = [1, 2, 3].map((kind) => number % RARE === kind);
      const amount = BigInt(1 + this.#below(1_000_000));
      const message: Message = isDelegation
        ? { type: 'utility.MessageDelegate', application: from.address, gateway: to.address, signer: from.address }
        : { type: 'utility.MessageSend', from: from.address, to: to.address, amount };
      add(from, -FEE, isDelegation ? { index, reason: 'fee' } : undefined);
      if (!isFailed && !isDelegation) {
        add(from, -amount);
        add(to, amount);
      }
      const bytes = encodeTransaction({
        message,
        nonce: String(number),
        networkId: 'test',
        validUntilHeight: height,
        publicKey: from.publicKey,
        signature: SIGNATURE,
        ...(hasMemo && { memo: `customer ${number}` }),
      });
      transactions.push(bytes);
      receipts.push({
        hash: sha3_256(bytes),
        replayKey: sha3_256(signedPart(bytes)),
        validUntilHeight: height,
        code: isFailed ? 41 : 0,
        error: isFailed ? 'insufficient amount' : '',
        signer: from.address,
        recipient: to.address,
        messageType: message.type,
      });
    }
    const servicer = this.#anyAccount();
    add(servicer, 1_000n, { reason: 'relay_pay', counterparty: servicer.hex, detail: `000${height % 3n}` });
    const empty = draft(parent, { time: BigInt(timeOf(Number(height))) });
    return {
      header: encodeHeader({ ...decodeHeader(empty.header), bodyRoot: bodyRoot(transactions) }),
      transactions,
      receipts,
      changes: {
        ...empty.changes,
        accounts: [...changed].map(({ address, amount }) => ({ address, amount })),
        history: { balanceChanges, newAddresses: new Uint8Array() },
      },
    };
  }

  /** Commits blocks of `size` transactions each. */
  async extend(actor: TestActor, blocks: number, size: number): Promise<void> {
    for (let count = 0; count < blocks; count++) {
      const tip = await actor.ask.tip({});
      const { blockHash } = await actor.ask.stage(this.block(tip, size));
      await actor.ask.commit({ blockHash, commitQc: qcOf(blockHash, tip.height + 1n) });
    }
  }

  #below(limit: number): number {
    return Math.floor(this.#random.fraction() * limit);
  }

  #anyAccount(): Account {
    return this.#accounts[2 + this.#below(this.#accounts.length - 2)]!;
  }
}

/** The time of a block, in milliseconds since 1970. */
export function timeOf(height: number): number {
  return FIRST_BLOCK_MS + height * BLOCK_MS;
}
