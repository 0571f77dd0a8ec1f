import type { FastifyInstance } from 'fastify';
import {
  ACTIVITY_MINUTES,
  getActivity,
  listGroupSummaries,
  listTopAccounts,
  listVotingPowers,
} from '../../../api/routes/explorer.ts';
import { cached } from '../../core/cached.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';
import { readActivity, readGroupSummaries, readVotingPowers } from './queries.ts';
import { readTopAccounts } from './top-accounts.ts';

/** However many clients ask, the node spends at most 2 % of its time on a large summary. */
const KEEP_FACTOR = 50;
/** A failure or a small summary is slow mostly because the database stalled, and should not outlast that by much. */
const MAX_BRIEF_MS = 15_000;

const keepBrieflyMs = (tookMs: number): number => Math.min(KEEP_FACTOR * tookMs, MAX_BRIEF_MS);
const keepMs = (tookMs: number, hasFailed: boolean): number =>
  hasFailed ? keepBrieflyMs(tookMs) : KEEP_FACTOR * tookMs;

/** Routes that summarize the whole chain. */
export function registerExplorerRoutes(app: FastifyInstance, { clock, database, queries }: ApiContext): void {
  const shared = <T>(read: () => Promise<T>): (() => Promise<T>) => cached(clock, keepMs, read);
  const topAccounts = shared(() => readTopAccounts(database));
  const votingPowers = cached(clock, keepBrieflyMs, async () => readVotingPowers(database, await queries.tip()));
  const activity = new Map(ACTIVITY_MINUTES.map((minutes) => [minutes, shared(() => readActivity(database, minutes))]));
  register(app, listTopAccounts, topAccounts);
  register(app, listVotingPowers, votingPowers);
  register(app, getActivity, async ({ minutes }) => ({ periods: await activity.get(minutes)!() }));
  register(app, listGroupSummaries, async (request) =>
    readGroupSummaries(database, { ...request, height: await queries.resolve(request.height) }),
  );
}
