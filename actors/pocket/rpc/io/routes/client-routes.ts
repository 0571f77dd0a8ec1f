import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import { MAX_IBC_TRANSACTION_BYTES } from '../../../chain/encoding/sizes.ts';
import { broadcastBatchRequest, broadcastRequest } from '../../core/requests.ts';
import { errorResponse, submitBatchResponse, submitResponse } from '../../core/responses.ts';
import { JSON_TYPE } from '../error-responses.ts';
import type { Submitter } from '../submitter.ts';

export const SUBMIT_ROUTE = '/v1/client/broadcast_tx_sync';
export const SUBMIT_BATCH_ROUTE = '/v1/client/broadcast_txs_sync';

/** The largest transaction in hex, and the JSON around it. */
const SUBMIT_BODY_BYTES = 2 * MAX_IBC_TRANSACTION_BYTES + 1_024;

const FAILURES = { 400: errorResponse, 413: errorResponse, 415: errorResponse, 503: errorResponse, 504: errorResponse };

/** Routes that submit transactions. A response with code 0 is sent only after the transaction is durable. */
export function registerClientRoutes(app: FastifyInstance, submitter: Submitter, maxBodyBytes: number): void {
  app.post<{ Body: z.infer<typeof broadcastRequest> }>(
    SUBMIT_ROUTE,
    {
      bodyLimit: SUBMIT_BODY_BYTES,
      schema: {
        tags: ['client'],
        summary: 'Submit one transaction. After a 503 or 504, resubmit the same bytes.',
        body: broadcastRequest,
        response: { 200: submitResponse, ...FAILURES },
      },
    },
    (request, reply) => {
      reply.type(JSON_TYPE);
      return submitter.submitOne(request.body.raw_hex_bytes);
    },
  );
  app.post<{ Body: z.infer<typeof broadcastBatchRequest> }>(
    SUBMIT_BATCH_ROUTE,
    {
      bodyLimit: maxBodyBytes,
      schema: {
        tags: ['client'],
        summary: 'Submit up to 1000 transactions. After a 503 or 504, resubmit the same bytes. Extension of V1.',
        body: broadcastBatchRequest,
        response: { 200: submitBatchResponse, ...FAILURES },
      },
    },
    (request, reply) => {
      reply.type(JSON_TYPE);
      return submitter.submitBatch(request.body.raw_hex_bytes);
    },
  );
}
