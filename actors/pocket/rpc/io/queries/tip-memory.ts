import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { afterIo } from '../../../../../runtime/clock.ts';
import type { MessageOf } from '../../../../../runtime/messaging/protocol.ts';
import type { PersistenceProtocol } from '../../../persistence/protocol.ts';
import type { SharedTip } from '../../../persistence/shared-tip.ts';
import { RecentBlocks } from '../../core/recent-blocks.ts';
import { BalanceReader } from '../../core/tip/balance-reader.ts';
import { ParamCache } from '../../core/tip/param-cache.ts';
import { RecentTransactions } from '../../core/tip/recent-transactions.ts';

/** What queries know about the end of the chain without SQL. Each part gives exactly what SQL would, or nothing. */
export class TipMemory {
  readonly tip: SharedTip;
  readonly balances: BalanceReader;
  readonly blocks: RecentBlocks;
  readonly params: ParamCache;
  readonly transactions: RecentTransactions;

  constructor(tip: SharedTip, persistence: Peer<PersistenceProtocol>) {
    this.tip = tip;
    this.balances = new BalanceReader(tip, afterIo, async (accounts) =>
      persistence.ready ? (await persistence.ask('balances', { accounts })).tip : null,
    );
    this.blocks = new RecentBlocks(tip);
    this.params = new ParamCache(tip);
    this.transactions = new RecentTransactions(async (height) =>
      persistence.ready ? (await persistence.ask('results', { height })).results : null,
    );
  }

  onCommit(block: MessageOf<PersistenceProtocol['emit']['committed']>): void {
    this.blocks.add(block);
    this.params.onCommit(block.height, block.params !== null);
    this.transactions.onCommit(block, block.resultsFrom);
  }

  /** Forgets everything, because the database may now hold another chain. */
  clear(): void {
    this.blocks.clear();
    this.params.clear();
    this.transactions.clear();
  }
}
