import type { FastifyInstance } from 'fastify';
import { BINARY_TYPE } from '#api/routes/route.ts';
import { broadcastTxCommit, broadcastTxSync, broadcastTxsSync } from '#api/routes/transactions/broadcast.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { parsePlainTransaction } from '../../core/plain-requests.ts';
import { findListError, packHex } from '../../core/submit/encoding.ts';
import type { CommitSubmitter } from '../commit-submitter.ts';
import { registerJson, registerWithReply } from '../register.ts';
import type { Submitter } from '../submitter.ts';

/** The largest transaction in hex, and the JSON around it. */
const SUBMIT_BODY_BYTES = 2 * MAX_IBC_TRANSACTION_BYTES + 1_024;

/** Routes that submit transactions. A response with code 0 is sent only after the transaction is durable. */
export function registerClientRoutes(
  app: FastifyInstance,
  submitter: Submitter,
  waiter: CommitSubmitter,
  maxBodyBytes: number,
): void {
  const single = { bodyLimit: SUBMIT_BODY_BYTES };
  registerJson(app, broadcastTxSync, ({ raw_hex_bytes }) => submitter.submit(packHex([raw_hex_bytes])), single);
  registerWithReply(
    app,
    broadcastTxCommit,
    ({ raw_hex_bytes, wait_ms }, reply) => waiter.submit(packHex([raw_hex_bytes]), reply, wait_ms),
    { ...single, parsePlain: parsePlainTransaction },
  );
  // In a scope of its own, so that other routes refuse binary bodies.
  app.register((scope, _options, registered) => {
    scope.addContentTypeParser<Buffer>(BINARY_TYPE, { parseAs: 'buffer' }, (_request, body, done) =>
      done(findListError(body), body),
    );
    registerJson(
      scope,
      broadcastTxsSync,
      (body) => submitter.submitBatch(body instanceof Uint8Array ? body : packHex(body.raw_hex_bytes)),
      { bodyLimit: maxBodyBytes },
    );
    registered();
  });
}
