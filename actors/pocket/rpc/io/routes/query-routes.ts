import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { upokt } from '../../../chain/transactions/rows/row.ts';
import type { UtilityProtocol } from '../../../utility/protocol.ts';
import { paginate } from '../../core/paging.ts';
import type { RecentBlocks } from '../../core/recent-blocks.ts';
import { renderBlock, renderIndexed, renderTransaction } from '../../core/render.ts';
import {
  addressHeightRequest,
  blockRequest,
  hashesQuery,
  hashRequest,
  heightPageRequest,
  heightRequest,
  pageRequest,
  paramHeightRequest,
} from '../../core/requests.ts';
import {
  accountResponse,
  balanceResponse,
  blockResponse,
  blockTxsResponse,
  errorResponse,
  hashesResponse,
  heightResponse,
  paramResponse,
  paramsResponse,
  retentionResponse,
  supplyResponse,
  supportedChainsResponse,
  txResponse,
  unconfirmedTxsResponse,
} from '../../core/responses.ts';
import { JSON_TYPE } from '../error-responses.ts';
import type { Queries } from '../queries.ts';

const FAILURES = { 400: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse, 504: errorResponse };

export const HASHES_ROUTE = '/v1/query/tx_hashes';

/** Schema of a query route. */
export function about(summary: string, answer: z.ZodType, request: { body?: z.ZodType; querystring?: z.ZodType } = {}) {
  return { schema: { tags: ['query'], summary, ...request, response: { 200: answer, ...FAILURES } } };
}

/** Routes that read the chain and the mempool. */
export function registerQueryRoutes(
  app: FastifyInstance,
  queries: Queries,
  recent: RecentBlocks,
  utility: Peer<UtilityProtocol>,
): void {
  chainRoutes(app, queries, recent);
  stateRoutes(app, queries);
  mempoolRoute(app, queries, utility);
}

function chainRoutes(app: FastifyInstance, queries: Queries, recent: RecentBlocks): void {
  app.get('/v1/query/height', about('Get the latest committed height.', heightResponse), async () => ({
    height: await queries.tip(),
  }));
  app.get(
    '/v1/query/retention',
    about('Get the range of heights that this node has. Extension of V1.', retentionResponse),
    async () => {
      const { from_snapshot, ...extent } = await queries.extent();
      return { ...extent, ...(from_snapshot && { from_snapshot }) };
    },
  );
  app.get<{ Querystring: z.infer<typeof hashesQuery> }>(
    HASHES_ROUTE,
    about('List block, state and transaction hashes for a range of heights. Extension of V1.', hashesResponse, {
      querystring: hashesQuery,
    }),
    async ({ query: { from, to } }, reply) => {
      reply.type(JSON_TYPE);
      return recent.hashesJson(from, to) ?? queries.hashes(from, to);
    },
  );
  app.post<{ Body: z.infer<typeof blockRequest> }>(
    '/v1/query/block',
    about('Get a block by height or hash.', blockResponse, { body: blockRequest }),
    async ({ body: { height, hash } }) => {
      const block = hash === undefined ? await queries.block(height) : await queries.blockByHash(hash);
      return renderBlock(block.header, block.transactions, block.commitQc);
    },
  );
  app.post<{ Body: z.infer<typeof heightPageRequest> }>(
    '/v1/query/block_txs',
    about('List the transactions of a block.', blockTxsResponse, { body: heightPageRequest }),
    async ({ body }) => {
      const height = await queries.resolveBlock(body.height);
      const totalTxs = await queries.transactionCount(height);
      const { offset, total_pages } = paginate(body.page, body.per_page, totalTxs);
      const fees = await queries.fees(height);
      const rows = await queries.blockTransactions(height, { offset, limit: body.per_page, sort: body.sort });
      return {
        transactions: rows.map((row) => renderIndexed(row, fees)),
        total_txs: totalTxs,
        page: body.page,
        total_pages,
      };
    },
  );
  app.post<{ Body: z.infer<typeof hashRequest> }>(
    '/v1/query/tx',
    about('Get a committed transaction by hash.', txResponse, { body: hashRequest }),
    async (request) => {
      const row = await queries.transaction(request.body.hash);
      return renderIndexed(row, await queries.fees(row.height));
    },
  );
}

function stateRoutes(app: FastifyInstance, queries: Queries): void {
  app.get(
    '/v1/query/all_chain_params',
    about('List all governance parameters at the latest height.', paramsResponse),
    async () => {
      const rows = await queries.params();
      return rows.map((row) => ({ parameter_name: row.name, parameter_value: row.value }));
    },
  );
  app.post<{ Body: z.infer<typeof paramHeightRequest> }>(
    '/v1/query/param',
    about('Get a governance parameter at a height.', paramResponse, { body: paramHeightRequest }),
    async ({ body }) => {
      const { value, height } = await queries.param(body.param_name, body.height);
      return { parameter_name: body.param_name, parameter_value: value, height };
    },
  );
  app.post<{ Body: z.infer<typeof heightRequest> }>(
    '/v1/query/supported_chains',
    about('List the relay chains that have a servicer at a height.', supportedChainsResponse, { body: heightRequest }),
    async ({ body }) => ({ supported_chains: await queries.supportedChains(body.height) }),
  );
  app.post<{ Body: z.infer<typeof addressHeightRequest> }>(
    '/v1/query/account',
    about('Get an account at a height.', accountResponse, { body: addressHeightRequest }),
    async (request) => {
      const address = request.body.address;
      return { address, coins: [upokt(await queries.balance(address, request.body.height))] };
    },
  );
  app.post<{ Body: z.infer<typeof addressHeightRequest> }>(
    '/v1/query/balance',
    about('Get a balance at a height.', balanceResponse, { body: addressHeightRequest }),
    async (request) => ({
      balance: await queries.balance(request.body.address, request.body.height),
    }),
  );
  app.post<{ Body: z.infer<typeof heightRequest> }>(
    '/v1/query/supply',
    about('Get pool balances and total supply at a height.', supplyResponse, { body: heightRequest }),
    async (request) => {
      const { pools, accounts } = await queries.supply(request.body.height);
      const total = pools.reduce((sum, pool) => sum + BigInt(pool.amount), 0n);
      return {
        pools: pools.map((pool) => ({ address: pool.address, name: pool.name, ...upokt(BigInt(pool.amount)) })),
        total: upokt(total),
        accounts: upokt(accounts),
      };
    },
  );
}

function mempoolRoute(app: FastifyInstance, queries: Queries, utility: Peer<UtilityProtocol>): void {
  app.post<{ Body: z.infer<typeof pageRequest> }>(
    '/v1/query/unconfirmed_txs',
    about('List the transactions in the mempool, oldest first.', unconfirmedTxsResponse, { body: pageRequest }),
    async ({ body }) => {
      const { transactions, total } = await utility.ask('pending', { page: body.page, perPage: body.per_page });
      const { total_pages } = paginate(body.page, body.per_page, total);
      const fees = await queries.fees((await queries.tip()) + 1n);
      return {
        transactions: transactions.map((one) =>
          renderTransaction(one.bytes, { hash: one.hash, height: 0n, index: 0 }, fees),
        ),
        total_txs: total,
        page: body.page,
        total_pages,
      };
    },
  );
}
