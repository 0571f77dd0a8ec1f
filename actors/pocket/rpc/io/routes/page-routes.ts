import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { extname } from 'node:path';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { HEIGHT_HEADER } from '#api/routes/route.ts';
import { BUILT } from '#runtime/built.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { drawInitial, fillIndex } from '../../core/chain-identity.ts';
import type { ApiOptions } from '../context.ts';

/** The output of scripts/build/page.mjs. Each asset also has a compressed `.gz` copy. */
const DIRECTORY = new URL('page/', BUILT);

const TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.webp': 'image/webp',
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

const IMMUTABLE = 'public, max-age=31536000, immutable';

/** Serves the web page. Asset names contain a content hash, so browsers can cache them indefinitely. */
export function registerPageRoutes(app: FastifyInstance, { config: { chain = {} }, token, logo }: ApiOptions): void {
  const { name = token, links = [] } = chain;
  const image = logo === undefined ? Buffer.from(drawInitial(name)) : Buffer.from(logo.base64, 'base64');
  const imageName = `logo-${createHash('sha256').update(image).digest('hex').slice(0, 8)}.${logo?.format ?? 'svg'}`;
  const identity = { name, logo: `assets/${imageName}`, links };
  const hidden = { schema: { hide: true } };
  app.get('/', hidden, async (_request, reply) => {
    const template = String(await readBuilt('index.html'));
    return send(reply, fillIndex(template, identity), 'text/html; charset=utf-8', 'no-cache');
  });
  app.get<{ Params: { name: string } }>('/assets/:name', hidden, async ({ params, headers }, reply) => {
    const type = NAME.test(params.name) ? TYPES[extname(params.name)] : undefined;
    if (type === undefined) throw missing(params.name);
    if (params.name === imageName) return send(reply, image, type, IMMUTABLE);
    const isCompressed = /\bgzip\b/.test(String(headers['accept-encoding']));
    const bytes = await readBuilt(params.name, isCompressed ? '.gz' : '');
    if (isCompressed) reply.header('content-encoding', 'gzip');
    return send(reply, bytes, type, IMMUTABLE);
  });
}

/** @throws ROUTE_NOT_FOUND */
function readBuilt(name: string, suffix = ''): Promise<Buffer> {
  return readFile(new URL(name + suffix, DIRECTORY)).catch((error: unknown) => {
    throw hasCode(error, 'ENOENT') ? missing(name) : error;
  });
}

function send(reply: FastifyReply, body: string | Buffer, type: string, caching: string): FastifyReply {
  return reply
    .removeHeader(HEIGHT_HEADER)
    .headers({ ...HEADERS, 'cache-control': caching, 'content-type': type })
    .send(body);
}

function missing(name: string): CodedError {
  const hint = name === 'index.html' ? 'the page is not built: run `npm run build`' : 'reload the page';
  return new CodedError('ROUTE_NOT_FOUND', `the web page has no file ${name}: ${hint}`);
}
