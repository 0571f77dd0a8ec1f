import * as z from 'zod';
import {
  coin,
  continued,
  effectsField,
  errorResponse,
  hashField,
  hex,
  historyRequest,
  integer,
  latestRequest,
  paged,
  pageFields,
  prunedBelow,
  searchedHeights,
  sortedListRequest,
} from '../fields.ts';
import { defineRoute } from '../route.ts';
import { cost } from './cost.ts';
import { effects } from './effects.ts';
import { txMessage } from './messages.ts';
import { paymentFields } from './payments.ts';

const transaction = z
  .object({
    hash: hex('SHA3-256 of the transaction.'),
    height: integer('Height, 0 while unconfirmed.'),
    index: z.int().describe('Index in the block.'),
    txMsg: z
      .object({
        fee: coin,
        message: txMessage,
        nonce: z.string(),
        signature: z.object({ public_key: hex('32 bytes.'), signature: hex('64 bytes.') }),
        network_id: z.string().describe('Extension of V1.'),
        valid_until_height: integer('Last height at which it can be committed. Extension of V1.'),
        memo: z.string().optional().describe('Text from the signer. Absent if there is none. Extension of V1.'),
        max_fee: coin
          .optional()
          .describe(
            'The most that the signer pays, state growth included. Absent if there is no limit. Extension of V1.',
          ),
        signs_text: z
          .boolean()
          .optional()
          .describe('Present and true if the signature is over the text of the transaction. Extension of V1.'),
      })
      .meta({ title: 'TxBody' })
      .describe('The decoded transaction.'),
  })
  .meta({ title: 'Transaction' });
export type DecodedTx = z.infer<typeof transaction>;

export const committedTx = z
  .object({
    height: integer('Height.'),
    index: z.int().describe('Index in the block.'),
    timestamp_ms: integer('Time of its block, in milliseconds since 1970. Extension of V1.'),
    result_code: z.int().describe('0 on success, otherwise the error code. A failed transaction still pays its fee.'),
    signer_addr: hex('Signer.'),
    recipient_addr: hex(
      'Recipient of a transfer, the delegator of a withdrawal, the offender named by evidence, or the group of a group message. Otherwise empty.',
    ),
    message_type: z.string().describe('Full protobuf name.'),
    error: z.string().describe('Error message. Empty on success. Extension of V1.'),
    created: z
      .array(z.string())
      .optional()
      .describe(
        'The IDs of the IBC clients, connections and channels that it created, or `channel/sequence` of the packet that it sent. A group message lists its events, such as `proposal-3`, `approval-3` and `execution-3`, and a new referendum its ID, such as `referendum-3`. Extension of V1.',
      ),
    ...paymentFields,
    cost: cost
      .optional()
      .describe(
        'All that the signer paid, apart from amounts, stakes and deposits. `txMsg.fee` is only its fixed part. Absent for a MessageService that this node executed before 0.6.0. Extension of V1.',
      ),
    effects: effects.optional().describe('Present if the request has `with_effects`. Extension of V1.'),
    tx: transaction,
  })
  .describe('A committed transaction.')
  .meta({ title: 'CommittedTx' });
export type CommittedTx = z.infer<typeof committedTx>;

const txNotFound = errorResponse.extend({ searched: searchedHeights }).describe('Error.').meta({ title: 'TxNotFound' });

export const getTx = defineRoute({
  operationId: 'getTx',
  method: 'POST',
  path: '/v1/query/tx',
  summary: 'Get a committed transaction by hash.',
  request: z.strictObject({ hash: hashField('Hash of the transaction.'), ...effectsField }),
  response: committedTx,
  errorResponses: { 404: txNotFound },
});

export const listBlockTxs = defineRoute({
  operationId: 'listBlockTxs',
  method: 'POST',
  path: '/v1/query/block_txs',
  summary: 'List the transactions of a block.',
  request: sortedListRequest,
  response: z
    .object({ transactions: z.array(committedTx), total_txs: z.int(), ...continued })
    .describe('Transactions of a block.'),
});

const history = z
  .object({
    txs: z.array(committedTx),
    total_txs: z.int().describe('Capped at 10000.'),
    pruned_below: prunedBelow,
    ...continued,
  })
  .describe('Committed transactions, newest first.')
  .meta({ title: 'TxHistory' });

export const listTxs = defineRoute({
  operationId: 'listTxs',
  method: 'POST',
  path: '/v1/query/txs',
  summary: 'List committed transactions, newest first. Extension of V1.',
  request: latestRequest,
  response: history,
});

export const listAccountTxs = defineRoute({
  operationId: 'listAccountTxs',
  method: 'POST',
  path: '/v1/query/account_txs',
  summary: 'List the transactions that an account sent or received, newest first.',
  request: historyRequest,
  response: history,
});

export const listUnconfirmedTxs = defineRoute({
  operationId: 'listUnconfirmedTxs',
  method: 'POST',
  path: '/v1/query/unconfirmed_txs',
  summary: 'List the transactions in the mempool, oldest first.',
  request: z.strictObject({
    ...pageFields,
    sort: z.literal('asc').default('asc').describe('The mempool is always listed in admission order.'),
  }),
  response: z
    .object({ transactions: z.array(transaction), total_txs: z.int(), ...paged })
    .describe('Transactions in the mempool.'),
});
