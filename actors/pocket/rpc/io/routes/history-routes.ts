import type { FastifyInstance } from 'fastify';
import { refusePool } from '#api/refuse-pool.ts';
import { listBlocks } from '#api/routes/blocks.ts';
import { listBalances } from '#api/routes/holders/accounts.ts';
import { listBalanceChanges } from '#api/routes/holders/balance-changes.ts';
import { listAccountTxs, listTxs } from '#api/routes/transactions/transactions.ts';
import { checkTypeFilter } from '#chain/transactions/message-codecs.ts';
import { CodedError } from '#runtime/errors.ts';
import { type CursorRequest, cursorRangeOf, cutPage, numberRangeOf } from '../../core/cursor.ts';
import { paginate } from '../../core/paging.ts';
import type { ApiContext } from '../context.ts';
import { prunedBelow } from '../queries/heights.ts';
import { createHistoryQueries } from '../queries/history.ts';
import { register } from '../register.ts';

/** Paginated routes for explorers. */
export function registerHistoryRoutes(app: FastifyInstance, { database, queries }: ApiContext): void {
  const history = createHistoryQueries(database);

  const transactions = async (
    address: string | null,
    request: CursorRequest & { with_effects?: boolean | undefined },
  ) => {
    const range = cursorRangeOf(request);
    const { items: found, total, ...pruned } = await history.transactions(address, range);
    const page = paginate(request, total);
    const { items: rows, ...next } = cutPage(found, range);
    return {
      txs: await queries.renderTransactions(rows, request.with_effects),
      total_txs: total,
      ...next,
      ...pruned,
      ...page,
    };
  };

  register(app, listBlocks, async (request) => {
    const { blocks_from, latest } = await queries.extent();
    const total = Number(latest - blocks_from) + 1;
    const page = paginate(request, total);
    const { low, high, sort, ...next } = numberRangeOf(request, blocks_from, latest);
    const blocks = await history.blocks(low, high, latest, sort);
    return { blocks, total_blocks: total, ...prunedBelow({ blocks_from }), ...next, ...page };
  });
  register(app, listTxs, (request) => transactions(null, request));
  register(app, listAccountTxs, (request) => transactions(request.address, request));
  register(app, listBalanceChanges, (request) => {
    checkTypeFilter(request.type);
    refusePool(request.address);
    return queries.balanceChanges(request);
  });
  register(app, listBalances, async (request) => {
    refusePool(request.address);
    if (request.reverse)
      throw new CodedError('INVALID_REQUEST', 'reverse: use /v1/query/balance_changes to read the oldest first');
    const range = cursorRangeOf(request);
    const { items: found, total, ...pruned } = await history.balances(request.address, range);
    const page = paginate(request, total);
    const { items: balances, ...next } = cutPage(found, range);
    return { balances, total_balances: total, ...next, ...pruned, ...page };
  });
}
