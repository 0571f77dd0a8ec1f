import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { max, min } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { BalanceChange } from '#chain/state/balance-changes.ts';
import { PARTIES_BYTES, type PackedReceipts } from '#chain/transactions/receipts.ts';
import type { BlockResults, ExtraCharges } from '../../reader-protocol.ts';
import { MIN_KEEP_BLOCKS } from '../retention.ts';
import type { ExecutedBlock } from '../staging.ts';

/** Of bodies: about 20,000 transfers. The newest block is kept whatever its size. */
const MAX_BYTES = 6_000_000;
/** Clients look for a transaction soon after its commit. */
const MAX_BLOCKS = 100n;

/** The transactions of the latest committed blocks. It holds no block that pruning may have deleted. */
export class RecentResults {
  /** By ascending height. */
  readonly #blocks = new Map<bigint, BlockResults>();
  readonly #keptBlocks: bigint;
  #bytes = 0;

  /** @param proofHeights `database.proof_heights`, for which a running node is not pruned */
  constructor(proofHeights: number) {
    this.#keptBlocks = min(max(BigInt(proofHeights) - 1n, MIN_KEEP_BLOCKS), MAX_BLOCKS);
  }

  get lowestHeight(): bigint | undefined {
    return this.#blocks.keys().next().value;
  }

  get(height: bigint): BlockResults | null {
    return this.#blocks.get(height) ?? null;
  }

  /** The `exceptions` of the event `committed`. */
  exceptionsAt(height: bigint): number[] | undefined {
    const block = this.#blocks.get(height);
    return block && [...block.receipts.details, ...block.charges].map(({ index }) => index);
  }

  clear(): void {
    this.#blocks.clear();
    this.#bytes = 0;
  }

  add({ header, body, receipts, changes: { history } }: ExecutedBlock): void {
    // A proposal that an earlier release stored has no history, so its charges are unknown.
    if (body.length > 0 && history !== undefined) {
      this.#blocks.set(header.height, { body, receipts, charges: extraCharges(history.balanceChanges, receipts) });
      this.#bytes += body.length;
    }
    for (const [height, block] of this.#blocks) {
      const isRecent = height > header.height - this.#keptBlocks;
      if (isRecent && (this.#bytes <= MAX_BYTES || height === header.height)) break;
      this.#blocks.delete(height);
      this.#bytes -= block.body.length;
    }
  }
}

/** As the SQL function `amount_charged`. */
function extraCharges(changes: readonly BalanceChange[], { parties }: PackedReceipts): ExtraCharges[] {
  const charges = new Map<number, ExtraCharges>();
  for (const { index, address, amount, reason } of changes) {
    if (reason !== 'state_growth' && reason !== 'service_fee') continue;
    const signerAt = index * PARTIES_BYTES;
    if (address !== toHex(parties.subarray(signerAt, signerAt + ADDRESS_BYTES))) continue;
    const before = charges.get(index) ?? { index, stateGrowth: 0n, serviceFee: 0n };
    const field = reason === 'state_growth' ? 'stateGrowth' : 'serviceFee';
    charges.set(index, { ...before, [field]: before[field] - amount });
  }
  return [...charges.values()];
}
