import { readFile } from 'node:fs/promises';
import { extname } from 'node:path';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { BUILT } from '../../../../../runtime/built.ts';
import { CodedError, hasCode } from '../../../../../runtime/errors.ts';
import { HEIGHT_HEADER } from '../../../api/routes/route.ts';

/** The output of scripts/build/page.mjs. Each file also has a compressed `.gz` copy. */
const DIRECTORY = new URL('page/', BUILT);

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.wasm': 'application/wasm',
};
/** A plain file name. Any other path is rejected. */
const NAME = /^[\w-]+(?:\.[\w-]+)+$/;

/**
 * Blocks external resources and inline scripts. The light client's worker compiles WebAssembly
 * kernels, which requires `wasm-unsafe-eval`.
 */
const POLICY = [
  "default-src 'none'",
  "script-src 'self' 'wasm-unsafe-eval'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "worker-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

const HEADERS = {
  'content-security-policy': POLICY,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  vary: 'accept-encoding',
};

/** Serves the web page. Asset names contain a content hash, so browsers can cache them indefinitely. */
export function registerPageRoutes(app: FastifyInstance): void {
  const hidden = { schema: { hide: true } };
  app.get('/', hidden, (request, reply) => send(request, reply, 'index.html', 'no-cache'));
  app.get<{ Params: { name: string } }>('/assets/:name', hidden, (request, reply) =>
    send(request, reply, request.params.name, 'public, max-age=31536000, immutable'),
  );
}

/** @throws ROUTE_NOT_FOUND */
async function send(
  request: FastifyRequest,
  reply: FastifyReply,
  name: string,
  caching: string,
): Promise<FastifyReply> {
  const type = NAME.test(name) ? TYPES[extname(name)] : undefined;
  if (type === undefined) throw missing(name);
  const isCompressed = /\bgzip\b/.test(String(request.headers['accept-encoding']));
  const bytes = await readFile(new URL(isCompressed ? `${name}.gz` : name, DIRECTORY)).catch((error: unknown) => {
    throw hasCode(error, 'ENOENT') ? missing(name) : error;
  });
  if (isCompressed) reply.header('content-encoding', 'gzip');
  return reply
    .removeHeader(HEIGHT_HEADER)
    .headers({ ...HEADERS, 'cache-control': caching, 'content-type': type })
    .send(bytes);
}

function missing(name: string): CodedError {
  const hint = name === 'index.html' ? 'the page is not built: run `npm run build`' : 'reload the page';
  return new CodedError('ROUTE_NOT_FOUND', `the web page has no file ${name}: ${hint}`);
}
