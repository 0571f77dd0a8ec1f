import type { FastifyInstance } from 'fastify';
import { broadcastTxSync, broadcastTxsSync } from '../../../api/routes/broadcast.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '../../../chain/encoding/sizes.ts';
import { JSON_TYPE } from '../error-responses.ts';
import { registerRaw } from '../register.ts';
import type { Submitter } from '../submitter.ts';

/** The largest transaction in hex, and the JSON around it. */
const SUBMIT_BODY_BYTES = 2 * MAX_IBC_TRANSACTION_BYTES + 1_024;

/** Routes that submit transactions. A response with code 0 is sent only after the transaction is durable. */
export function registerClientRoutes(app: FastifyInstance, submitter: Submitter, maxBodyBytes: number): void {
  registerRaw(
    app,
    broadcastTxSync,
    ({ raw_hex_bytes }, reply) => {
      reply.type(JSON_TYPE);
      return submitter.submitOne(raw_hex_bytes);
    },
    { bodyLimit: SUBMIT_BODY_BYTES },
  );
  registerRaw(
    app,
    broadcastTxsSync,
    ({ raw_hex_bytes }, reply) => {
      reply.type(JSON_TYPE);
      return submitter.submitBatch(raw_hex_bytes);
    },
    { bodyLimit: maxBodyBytes },
  );
}
