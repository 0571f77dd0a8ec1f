import type { IncomingMessage } from 'node:http';
import cors from '@fastify/cors';
import type { FastifyInstance } from 'fastify';
import { HEIGHT_HEADER, NETWORK_HEADER, PARAMS_HEADER, SYNCING_HEADER } from '#api/routes/route.ts';

const EXPOSED_HEADERS = [NETWORK_HEADER, HEIGHT_HEADER, SYNCING_HEADER, PARAMS_HEADER, 'retry-after'].join(', ');
/** By default, a browser repeats its preflight request after 5 s. */
const PREFLIGHT_AGE_S = 600;

export async function registerCors(app: FastifyInstance, origins: string[]): Promise<void> {
  if (origins.length === 0) return;
  const origin = origins.includes('*') ? '*' : origins;
  await app.register(cors, { origin, exposedHeaders: EXPOSED_HEADERS, maxAge: PREFLIGHT_AGE_S });
}

/** Adds what that plugin adds to the response of a GET or POST request. @param headers names and values in turn */
export function addCorsHeaders(headers: string[], origins: readonly string[], request: IncomingMessage): void {
  if (origins.length === 0) return;
  const allowed = origins.includes('*') ? '*' : (request.headers.origin ?? '');
  if (!origins.includes('*')) headers.push('vary', 'Origin');
  if (origins.includes(allowed)) headers.push('access-control-allow-origin', allowed);
  headers.push('access-control-expose-headers', EXPOSED_HEADERS);
}
