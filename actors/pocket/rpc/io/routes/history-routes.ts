import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import { cutPage, type Position } from '../../core/cursor.ts';
import { paginate } from '../../core/paging.ts';
import { renderIndexed } from '../../core/render.ts';
import { blocksRequest, historyRequest, latestRequest } from '../../core/requests.ts';
import { accountTxsResponse, balancesResponse, blocksResponse, errorResponse } from '../../core/responses.ts';
import type { Database } from '../database.ts';
import { createHistoryQueries } from '../history-queries.ts';
import type { Queries } from '../queries.ts';

const FAILURES = { 400: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse, 504: errorResponse };

function about(summary: string, body: z.ZodType, answer: z.ZodType) {
  return { schema: { tags: ['query'], summary, body, response: { 200: answer, ...FAILURES } } };
}

/** Paginated routes for explorers. */
export function registerHistoryRoutes(
  app: FastifyInstance,
  database: Database,
  queries: Queries,
  validatorLimit: number,
): void {
  const history = createHistoryQueries(database, validatorLimit);

  const transactions = async (
    address: string | null,
    { page, per_page, cursor }: z.infer<typeof latestRequest> & { cursor?: Position | undefined },
  ) => {
    const totalTxs = await history.transactionCount(address);
    const { offset, total_pages } = paginate(page, per_page, totalTxs);
    const found = await history.transactions(address, { offset, limit: per_page + 1, cursor });
    const { items: rows, ...next } = cutPage(found, per_page);
    const fees = await history.fees(rows.map(({ height }) => height));
    return {
      txs: rows.map((row) => renderIndexed(row, fees.get(row.height)!)),
      total_txs: totalTxs,
      ...(address !== null && next),
      ...(await queries.prunedBelow()),
      page,
      total_pages,
    };
  };

  app.post<{ Body: z.infer<typeof blocksRequest> }>(
    '/v1/query/blocks',
    about('List block summaries with their signers. Extension of V1.', blocksRequest, blocksResponse),
    async ({ body: { page, per_page, sort } }) => {
      const { blocks_from, latest } = await queries.extent();
      const totalBlocks = Number(latest - blocks_from) + 1;
      const { offset, total_pages } = paginate(page, per_page, totalBlocks);
      const [first, others] = [BigInt(offset), BigInt(per_page - 1)];
      const [from, to] =
        sort === 'asc'
          ? [blocks_from + first, blocks_from + first + others]
          : [latest - first - others, latest - first];
      const blocks = await history.blocks(from < blocks_from ? blocks_from : from, to, sort);
      return { blocks, total_blocks: totalBlocks, ...(await queries.prunedBelow()), page, total_pages };
    },
  );
  app.post<{ Body: z.infer<typeof latestRequest> }>(
    '/v1/query/txs',
    about('List committed transactions, newest first. Extension of V1.', latestRequest, accountTxsResponse),
    ({ body }) => transactions(null, body),
  );
  app.post<{ Body: z.infer<typeof historyRequest> }>(
    '/v1/query/account_txs',
    about('List the transactions that an account sent or received, newest first.', historyRequest, accountTxsResponse),
    ({ body: { address, ...page } }) => transactions(address, page),
  );
  app.post<{ Body: z.infer<typeof historyRequest> }>(
    '/v1/query/balances',
    about(
      'List the balance history of an account: one entry per block that changed it. Extension of V1.',
      historyRequest,
      balancesResponse,
    ),
    async ({ body: { address, page, per_page, cursor } }) => {
      const totalBalances = await history.balanceCount(address);
      const { offset, total_pages } = paginate(page, per_page, totalBalances);
      const found = await history.balances(address, { offset, limit: per_page + 1, cursor });
      const { items: balances, ...next } = cutPage(found, per_page);
      return { balances, total_balances: totalBalances, ...next, ...(await queries.prunedBelow()), page, total_pages };
    },
  );
}
