import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { afterIo, type Clock } from '#runtime/clock.ts';
import type { MessageOf } from '#runtime/messaging/protocol.ts';
import { BALANCE_COPY_BYTES } from '../../config.ts';
import { RecentBlocks } from '../../core/recent-blocks.ts';
import { BalanceCopy, type Balances } from '../../core/tip/balance-copy.ts';
import { BalanceReader } from '../../core/tip/balance-reader.ts';
import { ParamCache } from '../../core/tip/param-cache.ts';
import { RecentTransactions } from '../../core/tip/recent-transactions.ts';
import { TransferTemplate } from '../../core/tip/transfer-template.ts';

interface MemoryOptions {
  readonly tip: SharedTip;
  readonly networkId: string;
  readonly clock: Clock;
  readonly persistence: Peer<PersistenceProtocol>;
}

/** What queries know about the end of the chain without SQL. Each part gives exactly what SQL would, or nothing. */
export class TipMemory {
  readonly tip: SharedTip;
  readonly balances: BalanceReader;
  readonly copy: BalanceCopy;
  readonly blocks: RecentBlocks;
  readonly params: ParamCache;
  readonly transactions: RecentTransactions;
  readonly #template: TransferTemplate;

  constructor({ tip, networkId, clock, persistence }: MemoryOptions) {
    this.tip = tip;
    this.#template = new TransferTemplate(networkId);
    this.balances = new BalanceReader(tip, afterIo, async (accounts) =>
      persistence.ready ? (await persistence.ask('balances', { accounts })).tip : null,
    );
    const fetch = (first: number, count: number) => persistence.ask('balancePage', { first, count });
    this.copy = new BalanceCopy({ tip, clock, maxBytes: BALANCE_COPY_BYTES, fetch });
    this.blocks = new RecentBlocks(tip);
    this.params = new ParamCache(tip);
    this.transactions = new RecentTransactions(async (height) =>
      persistence.ready ? (await persistence.ask('results', { height })).results : null,
    );
  }

  /** True if a request's height is that of the tip, or 0. */
  isTip(height: bigint): boolean {
    return height === 0n || height === this.tip.height;
  }

  /** Null unless the height is that of the tip, or 0, and the copy is there. */
  copiedBalances(addresses: readonly string[], height: bigint): Balances | null {
    if (!this.isTip(height)) return null;
    const found = this.copy.read(addresses);
    return height === 0n || found?.height === height ? found : null;
  }

  /** The JSON of a recent plain transfer, or null if it needs a read. @param submitted its bytes */
  transferJson(hexHash: string, hash = fromHex(hexHash), submitted?: Uint8Array): string | null {
    const transfer = this.transactions.transfer(hash, submitted);
    const fees = transfer && this.params.knownFees(transfer.height);
    return transfer && fees ? this.#template.render(hexHash, transfer, fees) : null;
  }

  onCommit(block: MessageOf<PersistenceProtocol['emit']['committed']>): void {
    this.copy.onCommit(block);
    this.blocks.add(block);
    this.params.onCommit(block.height, block.params !== null);
    this.transactions.onCommit(block, block.resultsFrom);
  }

  /** Forgets everything, because the database may now hold another chain. */
  clear(): void {
    this.copy.clear();
    this.blocks.clear();
    this.params.clear();
    this.transactions.clear();
  }
}
