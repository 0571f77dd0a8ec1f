import type { FastifyInstance } from 'fastify';
import { getCirculatingSupply, getTotalSupply } from '#api/routes/holders/accounts.ts';
import { toPokt } from '#api/text/amounts.ts';
import { countSupply } from '#api/text/supply.ts';
import { repeatIfPruned } from '../../core/repeat-if-pruned.ts';
import type { Queries } from '../queries/queries.ts';
import { registerRaw } from '../register.ts';

const ROUTES = [
  [getTotalSupply, 'total'],
  [getCirculatingSupply, 'circulating'],
] as const;
const LATEST = 0n;

/** The supply as listing sites read it: one number, and nothing else. */
export function registerSupplyRoutes(app: FastifyInstance, queries: Queries): void {
  for (const [route, figure] of ROUTES) {
    registerRaw(app, route, async (_request, reply) => {
      const { accounts, pools } = await repeatIfPruned(() => queries.supply(LATEST));
      return reply.type('text/plain; charset=utf-8').send(toPokt(countSupply(accounts, pools)[figure]));
    });
  }
}
