import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import { accountTxsAnswer, balancesAnswer, blocksAnswer, errorAnswer } from '../core/answers.ts';
import { pageOf } from '../core/paging.ts';
import { renderIndexed } from '../core/render.ts';
import { blocksRequest, historyRequest, latestRequest } from '../core/requests.ts';
import type { Database } from './database.ts';
import { histories } from './history.ts';
import type { Queries } from './queries.ts';

const FAILURES = { 400: errorAnswer, 404: errorAnswer, 503: errorAnswer, 504: errorAnswer };

function about(summary: string, body: z.ZodType, answer: z.ZodType) {
  return { schema: { tags: ['query'], summary, body, response: { 200: answer, ...FAILURES } } };
}

/** Paginated routes for explorers. */
export function historyRoutes(
  app: FastifyInstance,
  database: Database,
  queries: Queries,
  validatorLimit: number,
): void {
  const history = histories(database, validatorLimit);

  const transactions = async (address: string | null, { page, per_page }: z.infer<typeof latestRequest>) => {
    const total_txs = await history.transactionCount(address);
    const { offset, total_pages } = pageOf(page, per_page, total_txs);
    const rows = await history.transactions(address, { offset, limit: per_page });
    const fees = await history.fees(rows.map(({ height }) => height));
    return { txs: rows.map((row) => renderIndexed(row, fees.get(row.height)!)), total_txs, page, total_pages };
  };

  app.post<{ Body: z.infer<typeof blocksRequest> }>(
    '/v1/query/blocks',
    about('List block summaries with their signers. Extension of V1.', blocksRequest, blocksAnswer),
    async ({ body: { page, per_page, sort } }) => {
      const { blocks_from, latest } = await queries.extent();
      const total_blocks = Number(latest - blocks_from) + 1;
      const { offset, total_pages } = pageOf(page, per_page, total_blocks);
      const [first, others] = [BigInt(offset), BigInt(per_page - 1)];
      const [from, to] =
        sort === 'asc'
          ? [blocks_from + first, blocks_from + first + others]
          : [latest - first - others, latest - first];
      const blocks = await history.blocks(from < blocks_from ? blocks_from : from, to, sort);
      return { blocks, total_blocks, page, total_pages };
    },
  );
  app.post<{ Body: z.infer<typeof latestRequest> }>(
    '/v1/query/txs',
    about('List committed transactions, newest first. Extension of V1.', latestRequest, accountTxsAnswer),
    ({ body }) => transactions(null, body),
  );
  app.post<{ Body: z.infer<typeof historyRequest> }>(
    '/v1/query/account_txs',
    about('List the transactions that an account sent or received, newest first.', historyRequest, accountTxsAnswer),
    ({ body: { address, ...page } }) => transactions(address, page),
  );
  app.post<{ Body: z.infer<typeof historyRequest> }>(
    '/v1/query/balances',
    about(
      'List the balance history of an account: one entry per block that changed it. Extension of V1.',
      historyRequest,
      balancesAnswer,
    ),
    async ({ body: { address, page, per_page } }) => {
      const total_balances = await history.balanceCount(address);
      const { offset, total_pages } = pageOf(page, per_page, total_balances);
      const balances = await history.balances(address, { offset, limit: per_page });
      return { balances, total_balances, page, total_pages };
    },
  );
}
