import * as z from 'zod';
import { addressField, hex, searchedHeights } from '../fields.ts';
import { defineRoute } from '../route.ts';
import { committedTx } from './transactions.ts';

/** Routes that submit transactions. Repeating a request is safe, because a node recognises the same bytes. */

/** Transactions per batch. With the largest allowed body, that leaves about 4 KB for each. */
export const MAX_BATCH = 1_000;

export const HEX = /^(?:[0-9a-fA-F]{2})+$/;
export const NOT_HEX = 'must be hex, two digits per byte';

/**
 * The server validates the items while it decodes them, and stops at the first error. An item schema would collect one
 * issue per item, and its regular expression would cost more than the decoding.
 */
const hexList = z
  .custom<string[]>((value) => Array.isArray(value) && value.length >= 1 && value.length <= MAX_BATCH, {
    error: `must be an array of 1 to ${MAX_BATCH} hex strings`,
    abort: true,
  })
  .meta({
    type: 'array',
    items: { type: 'string', pattern: HEX.source },
    minItems: 1,
    maxItems: MAX_BATCH,
    description: 'Canonical bytes of the transactions, hex, in admission order.',
  });

const hexTransaction = z.string().regex(HEX, NOT_HEX).describe('Canonical bytes of the transaction, hex.');

const submitResult = z
  .object({
    code: z
      .int()
      .describe(
        '0: accepted and durable. 35: already in the mempool. 95: already committed. Any other code: rejected.',
      ),
    hash: hex(
      'SHA3-256 of the transaction. If it was signed twice, code 35 comes with that of the version that the node has.',
    ),
    message: z.string().describe('Reason for the rejection. Empty if the code is 0.'),
    searched: searchedHeights
      .optional()
      .describe(
        'Only with code 202 (expired): the blocks that do not contain the transaction. If one does, the code is 95. Absent if the node could not search.',
      ),
  })
  .describe('Result of the submission.')
  .meta({ title: 'SubmitResult' });
export type SubmitResult = z.infer<typeof submitResult>;

export const broadcastTxSync = defineRoute({
  operationId: 'broadcastTxSync',
  method: 'POST',
  path: '/v1/client/broadcast_tx_sync',
  summary: 'Submit one transaction. After a 503 or 504, resubmit the same bytes.',
  request: z.strictObject({
    address: addressField(
      'Address of the sender. Accepted for V1 compatibility and ignored: the signature identifies the sender.',
    ).optional(),
    raw_hex_bytes: hexTransaction,
  }),
  response: submitResult,
  errors: [400, 413, 415, 503, 504],
});

export const broadcastTxCommit = defineRoute({
  operationId: 'broadcastTxCommit',
  method: 'POST',
  path: '/v1/client/broadcast_tx_commit',
  summary:
    'Submit one transaction and wait for its block. After a 503 or 504, resubmit the same bytes. Extension of V1.',
  request: z.strictObject({
    raw_hex_bytes: hexTransaction,
    wait_ms: z.int().min(0).optional().describe('Longest wait. Its default and limit is `rpc.max_commit_wait_ms`.'),
  }),
  response: submitResult
    .extend({
      committed: committedTx
        .optional()
        .describe(
          'The transaction in its block, where it may have failed. If it is absent and the code is 0, 35 or 95, the node has accepted the transaction and stopped waiting: look it up, or submit the same bytes again.',
        ),
    })
    .describe('Result of the submission and of the wait.'),
  errors: [400, 413, 415, 503, 504],
});

export const broadcastTxsSync = defineRoute({
  operationId: 'broadcastTxsSync',
  method: 'POST',
  path: '/v1/client/broadcast_txs_sync',
  summary: 'Submit up to 1000 transactions. After a 503 or 504, resubmit the same bytes. Extension of V1.',
  request: z.strictObject({ raw_hex_bytes: hexList }),
  binaryRequest: `1 to ${MAX_BATCH} transactions, each after its length as 4 big-endian bytes.`,
  response: z
    .object({ results: z.array(submitResult).describe('In the order of the request.') })
    .describe('Result for each transaction. Extension of V1.'),
  errors: [400, 413, 415, 503, 504],
});
