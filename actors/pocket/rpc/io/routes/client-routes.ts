import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import type { Clock } from '../../../../../runtime/clock.ts';
import { CodedError } from '../../../../../runtime/errors.ts';
import type { Tracer } from '../../../../../runtime/tracing/span.ts';
import { joinByteList } from '../../../chain/encoding/byte-list.ts';
import { transactionTrace } from '../../../chain/transactions/trace.ts';
import type { SubmitResult, UtilityProtocol } from '../../../utility/protocol.ts';
import { submitResults } from '../../../utility/protocol.ts';
import { Limiter } from '../../core/limiter.ts';
import { broadcastBatchRequest, broadcastRequest } from '../../core/requests.ts';
import { errorResponse, submitBatchResponse, submitResponse } from '../../core/responses.ts';
import { RPC_ERRORS } from '../../errors.ts';
import type { RpcMetrics } from '../../metrics.ts';

interface ClientParts {
  readonly utility: Peer<UtilityProtocol>;
  readonly metrics: RpcMetrics;
  readonly maxSubmits: number;
  readonly maxBodyBytes: number;
  readonly clock: Clock;
  /** Present only if tracing is enabled. */
  readonly tracer: Tracer | undefined;
}

const FAILURES = { 400: errorResponse, 413: errorResponse, 415: errorResponse, 503: errorResponse, 504: errorResponse };

/** Routes that submit transactions. A response with code 0 is sent only after the transaction is durable. */
export function registerClientRoutes(app: FastifyInstance, parts: ClientParts): void {
  const gate = new Limiter(parts.maxSubmits, 'rpc.max_concurrent_submits');

  const submit = (transactions: Uint8Array[]): Promise<SubmitResult[]> =>
    gate.run(async () => {
      // A restarting actor is also not ready. The client handles both the same way.
      if (!parts.utility.ready) throw new CodedError('BACKPRESSURE', RPC_ERRORS.BACKPRESSURE);
      const sinceNs = parts.clock.monotonicNs();
      const results = submitResults(await parts.utility.ask('submit', { transactions: joinByteList(transactions) }));
      for (const { hash, code } of results) {
        parts.metrics.submitted.inc({ code: String(code) });
        const work = { name: 'submitted', sinceNs, isRoot: true, about: { code } };
        parts.tracer?.note({ trace: transactionTrace(hash), ...work });
      }
      return results;
    });

  app.post<{ Body: z.infer<typeof broadcastRequest> }>(
    '/v1/client/broadcast_tx_sync',
    {
      schema: {
        tags: ['client'],
        summary: 'Submit one transaction. After a 503 or 504, resubmit the same bytes.',
        body: broadcastRequest,
        response: { 200: submitResponse, ...FAILURES },
      },
    },
    async (request) => (await submit([Buffer.from(request.body.raw_hex_bytes, 'hex')]))[0],
  );
  app.post<{ Body: z.infer<typeof broadcastBatchRequest> }>(
    '/v1/client/broadcast_txs_sync',
    {
      bodyLimit: parts.maxBodyBytes,
      schema: {
        tags: ['client'],
        summary: 'Submit up to 1000 transactions. After a 503 or 504, resubmit the same bytes. Extension of V1.',
        body: broadcastBatchRequest,
        response: { 200: submitBatchResponse, ...FAILURES },
      },
    },
    async (request) => ({
      results: await submit(request.body.raw_hex_bytes.map((one) => Buffer.from(one, 'hex'))),
    }),
  );
}
