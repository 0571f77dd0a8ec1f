import { createReadStream, statSync } from 'node:fs';
import type { FastifyInstance } from 'fastify';
import { getGenesis, getGenesisState } from '#api/routes/node.ts';
import { HEIGHT_HEADER, SYNCING_HEADER } from '#api/routes/route.ts';
import { genesisStatePath } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { type PinnedText, readPinnedText } from '#runtime/io/files/pinned-text.ts';
import { Limiter } from '../../core/limiter.ts';
import { RPC_ERRORS } from '../../errors.ts';
import { registerRaw } from '../register.ts';

/** A state file can have gigabytes, and each new node downloads it once. */
const MAX_STATE_DOWNLOADS = 8;

/** The files from which a new node starts. */
export function registerGenesisRoutes(app: FastifyInstance, genesis: PinnedText): void {
  genesisRoute(app, genesis);
  stateRoute(app, genesisStatePath(genesis.file.name));
}

function genesisRoute(app: FastifyInstance, genesis: PinnedText): void {
  const etag = `"${genesis.sha256}"`;
  // Concurrent readers share one buffer, and it takes no memory once they are done.
  let shared: WeakRef<Buffer> | undefined;
  const read = (): Buffer => {
    const bytes = shared?.deref() ?? Buffer.from(readPinnedText(genesis));
    shared = new WeakRef(bytes);
    return bytes;
  };
  registerRaw(app, getGenesis, (_request, reply) => {
    const bytes = read();
    return reply
      .removeHeader(HEIGHT_HEADER)
      .removeHeader(SYNCING_HEADER)
      .headers({ etag, 'cache-control': 'public, max-age=3600', 'content-type': 'application/json; charset=utf-8' })
      .send(bytes);
  });
}

function stateRoute(app: FastifyInstance, file: string): void {
  const downloads = new Limiter(MAX_STATE_DOWNLOADS, 'downloads of the state file');
  registerRaw(app, getGenesisState, (_request, reply) => {
    const size = statSync(file, { throwIfNoEntry: false })?.size;
    if (size === undefined) throw new CodedError('STATE_FILE_NOT_FOUND', RPC_ERRORS.STATE_FILE_NOT_FOUND);
    reply.raw.on('close', downloads.acquire());
    return reply.headers({ 'content-length': size, 'content-type': 'application/jsonl' }).send(createReadStream(file));
  });
}
