import type { FastifyInstance } from 'fastify';
import { getBlock, listTxHashes } from '#api/routes/blocks.ts';
import { getHeight } from '#api/routes/height.ts';
import { getAccount, getAccountBalances, getAddress, getBalance, getSupply } from '#api/routes/holders/accounts.ts';
import { getRetention } from '#api/routes/node.ts';
import { getTx, listBlockTxs, listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { isAnyPoolAddress } from '#chain/state/pools.ts';
import { upokt } from '#chain/transactions/rows/row.ts';
import { numberRangeOf } from '../../core/cursor.ts';
import { paginate } from '../../core/paging.ts';
import { parsePlainAddress, parsePlainHash } from '../../core/plain-requests.ts';
import { renderBlock, renderTransaction } from '../../core/render.ts';
import { repeatIfPruned } from '../../core/repeat-if-pruned.ts';
import type { ApiContext } from '../context.ts';
import { JSON_TYPE } from '../error-responses.ts';
import type { TipMemory } from '../queries/tip-memory.ts';
import { register, registerJson, registerRaw } from '../register.ts';

/** Routes that read blocks, transactions and the mempool. */
export function registerChainRoutes(app: FastifyInstance, { queries, utility }: ApiContext, memory: TipMemory): void {
  register(app, getHeight, async () => ({ height: await queries.tip() }));
  register(app, getRetention, async () => {
    const { from_snapshot, ...extent } = await queries.extent();
    return { ...extent, ...(from_snapshot && { from_snapshot }) };
  });
  registerRaw(app, listTxHashes, ({ from, to }, reply) => {
    reply.type(JSON_TYPE);
    return memory.blocks.hashesJson(from, to) ?? queries.hashes(from, to);
  });
  register(app, getBlock, async ({ height, hash }) => {
    const block = hash === undefined ? await queries.block(height) : await queries.blockByHash(hash);
    return renderBlock(block.header, block.transactions, block.commitQc);
  });
  register(app, listBlockTxs, async (request) => {
    const height = await queries.resolveBlock(request.height);
    const total = await queries.transactionCount(height);
    const page = paginate(request, total);
    const fees = await queries.fees(height);
    const { low, high, sort, ...next } = numberRangeOf(request, 0n, BigInt(total - 1));
    const offset = sort === 'asc' ? Number(low) : total - 1 - Number(high);
    const rows = await queries.blockTransactions(height, { offset, limit: Number(high - low) + 1, sort });
    const priced = rows.map((row) => ({ ...row, fees }));
    const transactions = await queries.renderTransactions(priced, request.with_effects);
    return { transactions, total_txs: total, ...next, ...page };
  });
  register(
    app,
    getTx,
    async ({ hash, with_effects }) => {
      const row = await queries.transaction(hash);
      const fees = await queries.fees(row.height);
      return (await queries.renderTransactions([{ ...row, fees }], with_effects))[0]!;
    },
    {
      parsePlain: parsePlainHash,
      fromMemory: ({ hash, with_effects }) => (with_effects ? null : memory.transferJson(hash)),
    },
  );
  register(app, listUnconfirmedTxs, async (request) => {
    const { transactions, total } = await utility.ask('pending', { page: request.page, perPage: request.per_page });
    const page = paginate(request, total);
    const fees = await queries.fees((await queries.tip()) + 1n);
    const rendered = transactions.map(({ bytes, hash }) =>
      renderTransaction(bytes, { hash, height: 0n, index: 0 }, fees),
    );
    return { transactions: rendered, total_txs: total, ...page };
  });
}

export function registerAccountRoutes(
  app: FastifyInstance,
  { queries, addressPrefix }: ApiContext,
  memory: TipMemory,
): void {
  const registerBalance = (
    route: typeof getAccount | typeof getBalance,
    render: (address: string, amount: bigint) => string,
  ) =>
    registerJson(
      app,
      route,
      async ({ address, height }) => {
        const { amounts } = await repeatIfPruned(() => queries.balances([address], height));
        return render(address, amounts[0]!);
      },
      {
        parsePlain: parsePlainAddress,
        fromMemory({ address, height }) {
          const found = isAnyPoolAddress(address) ? null : memory.copiedBalances([address], height);
          return found && render(address, found.amounts[0]!);
        },
      },
    );
  registerBalance(getAccount, (address, amount) => JSON.stringify({ address, coins: [upokt(amount)] }));
  registerBalance(getBalance, (_, balance) => `{"balance":"${balance}"}`);
  register(app, getAccountBalances, async (request) => {
    const { height, amounts } = await queries.balances(request.addresses, request.height);
    return { height, balances: request.addresses.map((address, at) => ({ address, amount: String(amounts[at]) })) };
  });
  register(app, getSupply, async ({ height }) => {
    const { pools, accounts } = await queries.supply(height);
    return {
      pools: pools.map(({ address, name, amount }) => ({ address, name, ...upokt(BigInt(amount)) })),
      total: upokt(pools.reduce((sum, pool) => sum + BigInt(pool.amount), 0n)),
      accounts: upokt(accounts),
    };
  });
  register(app, getAddress, ({ address }) => ({ address, bech32: toBech32(address, addressPrefix) }));
}
