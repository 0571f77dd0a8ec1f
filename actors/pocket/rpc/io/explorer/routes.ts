import type { FastifyInstance } from 'fastify';
import {
  ACTIVITY_MINUTES,
  getActivity,
  getHolding,
  getValidatorStake,
  listGroupSummaries,
  listTopAccounts,
  listValidatorPerformance,
  listVotingPowers,
  TOP_ACCOUNTS,
} from '#api/routes/holders/explorer.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { unpackBalances } from '#chain/state/balance-list.ts';
import { cached } from '../../core/cached.ts';
import { repeatIfPruned } from '../../core/repeat-if-pruned.ts';
import type { ApiContext } from '../context.ts';
import type { Database } from '../database.ts';
import { register } from '../register.ts';
import { readHolding } from './holding.ts';
import { keepBatchedMs, keepBrieflyMs, keepMs } from './keep-times.ts';
import { readPerformance } from './performance.ts';
import { readActivity, readGroupSummaries, readValidatorStake, readVotingPowers } from './queries.ts';

/** Routes that summarize the whole chain, or an account. */
export function registerExplorerRoutes(
  app: FastifyInstance,
  { clock, database, persistence, queries }: ApiContext,
): void {
  const shared = <T>(read: () => Promise<T>): (() => Promise<T>) => cached(clock, keepMs, read);
  // Within the cache, which keeps failures too.
  const atTip =
    <T>(read: (database: Database, height: bigint) => Promise<T>) =>
    (): Promise<T> =>
      repeatIfPruned(async () => read(database, await queries.tip()));
  const topAccounts = cached(clock, keepBrieflyMs, async () => {
    const { height, balances } = await persistence.ask('topBalances', { count: TOP_ACCOUNTS });
    const accounts = unpackBalances(balances).map((one) => ({
      address: toHex(one.address),
      amount: String(one.amount),
    }));
    return { height, accounts };
  });
  const stake = cached(clock, keepBrieflyMs, atTip(readValidatorStake));
  const votingPowers = cached(clock, keepBrieflyMs, atTip(readVotingPowers));
  const activity = new Map(ACTIVITY_MINUTES.map((minutes) => [minutes, shared(() => readActivity(database, minutes))]));
  const performance = cached(clock, keepBatchedMs, atTip(readPerformance));
  register(app, listTopAccounts, topAccounts);
  register(app, listVotingPowers, votingPowers);
  register(app, getValidatorStake, stake);
  register(app, listValidatorPerformance, performance);
  register(app, getHolding, async ({ address, height }) =>
    readHolding(database, address, await queries.resolve(height)),
  );
  register(app, getActivity, async ({ minutes }) => ({ periods: await activity.get(minutes)!() }));
  register(app, listGroupSummaries, async (request) =>
    readGroupSummaries(database, { ...request, height: await queries.resolve(request.height) }),
  );
}
