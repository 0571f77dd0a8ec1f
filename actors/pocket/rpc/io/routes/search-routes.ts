import type { FastifyInstance } from 'fastify';
import { search } from '#api/routes/search.ts';
import type { ApiContext } from '../context.ts';
import { findByHash } from '../queries/search.ts';
import { register } from '../register.ts';

export function registerSearchRoutes(app: FastifyInstance, { database }: ApiContext): void {
  register(app, search, (request) => findByHash(database, request));
}
