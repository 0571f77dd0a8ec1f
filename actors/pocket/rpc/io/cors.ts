import cors from '@fastify/cors';
import type { FastifyInstance } from 'fastify';
import { HEIGHT_HEADER, NETWORK_HEADER, PARAMS_HEADER, SYNCING_HEADER } from '../../api/routes/route.ts';

const EXPOSED_HEADERS = [NETWORK_HEADER, HEIGHT_HEADER, SYNCING_HEADER, PARAMS_HEADER, 'retry-after'].join(', ');
/** By default, a browser repeats its preflight request after 5 s. */
const PREFLIGHT_AGE_S = 600;

export async function registerCors(app: FastifyInstance, origins: string[]): Promise<void> {
  if (origins.length === 0) return;
  const origin = origins.includes('*') ? '*' : origins;
  await app.register(cors, { origin, exposedHeaders: EXPOSED_HEADERS, maxAge: PREFLIGHT_AGE_S });
}

/** Adds what that plugin adds to the response of a GET or POST request from `origin`. */
export function addCorsHeaders(headers: Record<string, string>, origins: readonly string[], origin = ''): void {
  if (origins.length === 0) return;
  const allowed = origins.includes('*') ? '*' : origin;
  if (!origins.includes('*')) headers.vary = 'Origin';
  if (origins.includes(allowed)) headers['access-control-allow-origin'] = allowed;
  headers['access-control-expose-headers'] = EXPOSED_HEADERS;
}
